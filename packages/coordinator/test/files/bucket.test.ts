/** Files in a simulated bucket: what is confirmed can be read, and what is deleted is gone. */
import { buffer } from "node:stream/consumers";
import { limits } from "@triad/protocol";
import { eventually } from "@triad/testkit";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { bucketStore } from "../../src/log/files/bucket-store.ts";
import { FileKeeper, type Upload } from "../../src/log/files/file-keeper.ts";
import { readFileRecord } from "../../src/rules/state/features/files/files.ts";
import type { FileRecord } from "../../src/rules/state/records/file-records.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { finished, type MemoryState, openTask, pick, ready } from "../state/memory-state.ts";
import { failure, SimulatedBucket } from "./simulated-bucket.ts";

const LARGE = Buffer.alloc(6 * 2 ** 20, "large ");

let bucket: SimulatedBucket;
let env: Record<string, string>;
let state: MemoryState;
let files: FileKeeper;

function restart(): void {
  const store = bucketStore("s3://files/triad", env);
  files = new FileKeeper({
    self: "c1",
    state,
    store: () => store,
    write: async (command) => state.one(command, 2_000),
  });
}

beforeEach(async () => {
  bucket = new SimulatedBucket();
  env = await bucket.start();
  state = ready();
  restart();
});
afterEach(() => bucket.stop());

const add = async (bytes: Upload["bytes"]): Promise<string> =>
  (await files.add({ space: "", name: "file", bytes })).id;
const record = (id: string): FileRecord => readFileRecord(state, id) as FileRecord;
const read = async (id: string): Promise<Buffer> => buffer(await files.read(record(id)));

/** Opens a conversation of this name, with a file that has the name as its text. */
async function send(name: string): Promise<string> {
  const id = await add([Buffer.from(name)]);
  state.one(
    openTask(name, {
      conversation: name,
      files: [{ id, name }],
      assign: [pick(state, name, 1, "alice", "w1")],
    }),
    2_000,
  );
  state.one(finished(state, name), 2_000);
  return id;
}

const remove = (conversation: string): Promise<void> =>
  files.garbage.after(conversation, async () => {
    state.one({ type: "ForgetConversation", conversation }, 2_000);
    state.one({ type: "Tick" }, 2_000);
  });

function failOnce(failing: string, answer: SimulatedBucket["fault"]): void {
  bucket.fault = (action, ...rest) => {
    if (action !== failing) return undefined;
    bucket.fault = () => undefined;
    return answer(action, ...rest);
  };
}

/** Leaves its first part in the bucket, and its object as garbage. */
async function breakUpload(): Promise<void> {
  function* broken(): Generator<Uint8Array> {
    yield LARGE;
    throw new Error("the connection broke");
  }
  await expect(add(broken())).rejects.toMatchObject({ code: "TRIAD_FILE_UNAVAILABLE" });
  await files.garbage.sweep(0);
  expect(bucket.uploads.size).toBe(1);
}

describe("an upload", () => {
  it.each([
    ["CompleteMultipartUpload", 200, "InternalError"],
    ["UploadPart", 503, "SlowDown"],
  ])("is whole although %s has failed once with %i %s", async (action, status, code) => {
    failOnce(action, () => failure(status, code));
    expect((await read(await add([LARGE]))).equals(LARGE)).toBe(true);
  });

  it("fails if the bucket keeps reporting an error inside a 200, and an earlier copy stays", async () => {
    const id = await add([LARGE]);
    bucket.fault = (action) =>
      action === "CompleteMultipartUpload" ? failure(200, "InternalError") : undefined;
    await expect(add([LARGE])).rejects.toMatchObject({ code: "TRIAD_FILE_UNAVAILABLE" });
    expect((await read(id)).equals(LARGE)).toBe(true);
  });

  it("of known bytes keeps their object", async () => {
    const id = await send("ada");
    const { object } = record(id);
    await add([Buffer.from("ada")]);
    await files.garbage.sweep(0);
    expect([record(id).object, bucket.contents]).toEqual([object, ["ada"]]);
  });

  it.each([undefined, "eva"])(
    "of known bytes replaces an object that has become %s",
    async (text) => {
      const id = await send("ada");
      bucket.add(`triad/${record(id).object}`, text === undefined ? undefined : Buffer.from(text));
      await add([Buffer.from("ada")]);
      await files.garbage.sweep(0);
      expect([String(await read(id)), bucket.contents]).toEqual(["ada", ["ada"]]);
    },
  );
});

describe("a deletion", () => {
  it("removes every version: of a repeated request, from before versioning, behind a marker, and of a second upload", async () => {
    await send("early");
    bucket.isVersioned = true;
    failOnce("PutObject", (_action, _key, perform) => perform() && failure(500, "InternalError"));
    const id = await send("ada");
    await add([Buffer.from("ada")]);
    bucket.add(`triad/${record(id).object}`);
    expect(bucket.contents).toEqual(["early", "marker", "ada", "ada", "ada"]);
    await remove("ada");
    await remove("early");
    expect([bucket.contents, state.list(keys.allGarbage).size]).toEqual([[], 0]);
  });

  it("needs no more than the rights to get, put and delete", async () => {
    for (const action of [
      "ListBucket",
      "ListBucketMultipartUploads",
      "AbortMultipartUpload",
      "DeleteObjectVersion",
    ])
      bucket.denied.add(action);
    await send("ada");
    const lost = await send("bob");
    bucket.add(`triad/${record(lost).object}`);
    await remove("ada");
    await remove("bob");
    expect([bucket.contents, state.list(keys.allGarbage).size]).toEqual([[], 0]);
  });

  it.each([["DeleteObjectVersion"], ["GetObject", "DeleteObject"]])(
    "fails if %s is refused, and is tried again later",
    async (...refused) => {
      bucket.isVersioned = true;
      await send("ada");
      for (const action of refused) bucket.denied.add(action);
      await expect(remove("ada")).rejects.toMatchObject({ code: "TRIAD_FILE_UNAVAILABLE" });
      bucket.denied.clear();
      await files.garbage.sweep(0);
      expect([bucket.contents, files.garbage.stuck]).toEqual([["ada"], 1]);
      await files.garbage.sweep(30_000);
      expect([bucket.contents, files.garbage.stuck]).toEqual([[], 0]);
    },
  );

  it("does not wait for an upload that can't be aborted", async () => {
    bucket.denied.add("AbortMultipartUpload");
    await breakUpload();
    await expect(files.garbage.sweep(0)).rejects.toThrow();
    await send("ada");
    await remove("ada");
    expect([bucket.contents, files.garbage.stuck]).toEqual([[], 1]);
  });
});

describe("a sweep", () => {
  it("aborts the upload of a process that has crashed", async () => {
    await breakUpload();
    restart();
    await files.garbage.sweep(0);
    expect([bucket.uploads.size, state.list(keys.allGarbage).size]).toEqual([0, 0]);
  });

  it("goes on beside an object whose removal hangs", async () => {
    const ids = await Promise.all(
      Array.from({ length: 40 }, (_, n) => add([Buffer.from(`file ${n}`)])),
    );
    const first = ids.map((id) => record(id).object).sort()[0];
    const answer = Promise.withResolvers<void>();
    bucket.fault = (_action, key, perform) =>
      key === `triad/${first}` ? answer.promise.then(perform) : undefined;
    state.one({ type: "Tick" }, 2_000 + limits.UNUSED_FILE_MS);
    const sweep = files.garbage.sweep(0);
    await eventually("the others are gone", () => bucket.contents.length === 1);
    answer.resolve();
    await sweep;
    expect(bucket.contents).toEqual([]);
  });
});

it("keeps files while a backup has paused retention, unless somebody deletes them", async () => {
  const ids = [await send("ada"), await add([Buffer.from("unused")]), await send("bob")];
  const due = 2_000 + limits.RETENTION_MS_DEFAULT;
  state.one({ type: "PauseRetention" }, 2_000);
  for (let at = 2_000; at < due; at += limits.RETENTION_PAUSE_MS - 1)
    state.one({ type: "PauseRetention" }, at);
  state.one({ type: "Tick" }, due);
  await remove("bob");
  expect(ids.map((id) => readFileRecord(state, id) !== undefined)).toEqual([true, true, false]);
  state.one({ type: "Tick" }, due + limits.RETENTION_PAUSE_MS);
  expect(ids.map((id) => readFileRecord(state, id))).toEqual([undefined, undefined, undefined]);
});
