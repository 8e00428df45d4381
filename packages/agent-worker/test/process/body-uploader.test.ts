/** Storing a large output: a majority must confirm every chunk, whatever the coordinators do. */
import {
  type ChunkPut,
  type DiscoverReply,
  limits,
  type Message,
  pause,
  splitBody,
  subjectsOf,
  utf8Length,
} from "@triad/protocol";
import fc from "fast-check";
import pino from "pino";
import { describe, expect, test } from "vitest";
import { bodySource } from "../../src/process/cluster/body-source.ts";
import { NatsBodyUploader } from "../../src/process/cluster/body-uploader.ts";
import { CoordinatorDirectory } from "../../src/process/cluster/coordinator-directory.ts";
import { sha256 } from "../support/make.ts";
import { ManualClock } from "../support/manual-clock.ts";
import { MemoryBus } from "../support/memory-bus.ts";

const subjects = subjectsOf("c");
const IDS = ["c1", "c2", "c3"];
const found = (id: string): DiscoverReply => ({
  kind: "discovered",
  cluster: "c",
  id,
  leader: "",
  term: 1,
  http: "",
});

/** How a coordinator reacts to the n-th chunk that it receives. */
type Mood = (put: ChunkPut, n: number) => "stored" | "silent" | "noResponder" | "refused";

function bench(mood: (id: string) => Mood, known: readonly string[] = IDS, graceMs = 300_000) {
  const bus = new MemoryBus();
  const clock = new ManualClock();
  const directory = new CoordinatorDirectory(bus, "c", known.map(found));
  const disks = new Map(IDS.map((id) => [id, new Map<string, Uint8Array>()]));
  const sent = new Map(IDS.map((id) => [id, 0]));
  for (const id of IDS) {
    const judge = mood(id);
    bus.answer(subjects.chunk(id), (message: Message) => {
      const disk = disks.get(id);
      if (message.kind === "chunkGet") {
        const bytes = disk?.get(message.hash);
        if (bytes === undefined)
          return { kind: "refused", code: "TRIAD_BODY_UNAVAILABLE", message: "" };
        return { kind: "chunk", hash: message.hash, bytes };
      }
      if (message.kind !== "chunkPut") throw new Error(`a ${message.kind} was sent as a chunk`);
      const n = (sent.get(id) ?? 0) + 1;
      sent.set(id, n);
      const verdict = judge(message, n);
      if (verdict === "silent" || verdict === "noResponder") return verdict;
      if (verdict === "refused") return { kind: "refused", code: "TRIAD_OVERLOADED", message: "" };
      disk?.set(message.hash, message.bytes);
      return { kind: "chunkStored", hash: message.hash, voters: 3, graceMs };
    });
  }
  const uploader = new NatsBodyUploader({ bus, clock, directory, log: pino({ level: "silent" }) });
  const copies = (hash: string): number => IDS.filter((id) => disks.get(id)?.has(hash)).length;
  return { bus, clock, directory, uploader, disks, sent, copies };
}

const text = Array.from({ length: 60_000 }, (_, i) => `${i} grün`).join("\n");
const expected = splitBody(text, new TextEncoder().encode(text), sha256);
const live = (): AbortSignal => new AbortController().signal;

/** Waits for the outcome of an upload, and advances the clock as needed. */
async function run<T>(
  clock: ManualClock,
  upload: Promise<T>,
  withinMs = 600_000,
): Promise<T | "open"> {
  let result: T | "open" = "open";
  void upload.then((value) => {
    result = value;
  });
  for (let ms = 0; ms < withinMs && result === "open"; ms += 100) await clock.advance(100);
  return result;
}

describe("the upload of a large output", () => {
  test("returns a reference after a majority stored every chunk, and sends chunks to all coordinators", async () => {
    const { uploader, clock, copies } = bench(() => () => "stored");
    expect(await run(clock, uploader.upload(text, live()))).toEqual(expected.body);
    expect(expected.chunks.size).toBeGreaterThan(2);
    for (const hash of expected.chunks.keys()) expect(copies(hash)).toBe(3);
  });

  test("ends only after a majority stored every chunk, although coordinators refuse or don't answer", async () => {
    const moods = fc.array(
      fc.constantFrom(
        "stored" as const,
        "silent" as const,
        "noResponder" as const,
        "refused" as const,
      ),
      {
        maxLength: 12,
      },
    );
    await fc.assert(
      fc.asyncProperty(fc.tuple(moods, moods, moods), async (all) => {
        const { uploader, clock, copies } = bench(
          (id) => (_, n) => all[IDS.indexOf(id)]?.[n - 1] ?? "stored",
        );
        expect(await run(clock, uploader.upload(text, live()))).toEqual(expected.body);
        for (const hash of expected.chunks.keys()) expect(copies(hash)).toBeGreaterThanOrEqual(2);
      }),
      { numRuns: 40 },
    );
  });

  test("continues while only a minority stores chunks, and ends when its step is aborted", async () => {
    const { uploader, clock, bus } = bench(
      (id) => () => (id === "c1" ? "stored" : "noResponder"),
      ["c1"],
    );
    bus.answer("triad.discover", () => "noResponder");
    const controller = new AbortController();
    const upload = uploader.upload(text, controller.signal);
    const ended = expect(upload).rejects.toThrow();
    expect(
      await run(
        clock,
        Promise.race([upload.catch(() => "rejected"), new Promise<never>(() => undefined)]),
        20_000,
      ),
    ).toBe("open");
    controller.abort();
    await clock.advance(5_000);
    await ended;
  });

  test.each([
    [1_000, 2],
    [300_000, 1],
  ])(
    "with a grace period of %d ms sends a chunk that took a second %d times, and the others once",
    async (graceMs, times) => {
      const puts = new Map<string, number>();
      const { uploader, clock } = bench(
        (id) =>
          ({ hash }, n) => {
            if (id !== "c3") return n <= 20 ? "refused" : "stored";
            puts.set(hash, (puts.get(hash) ?? 0) + 1);
            return "stored";
          },
        IDS,
        graceMs,
      );
      expect(await run(clock, uploader.upload(text, live()))).toEqual(expected.body);
      expect([...expected.chunks.keys()].map((hash) => puts.get(hash))).toEqual(
        [...expected.chunks.keys()].map((_, i) => (i === 0 ? times : 1)),
      );
    },
  );

  test("ends although sending all chunks once takes more than half of their grace period", async () => {
    const { uploader, clock, bus } = bench(() => () => "stored", IDS, 2_000);
    const request = bus.request.bind(bus);
    bus.request = async (subject, message) => {
      await pause(clock, 400);
      return request(subject, message);
    };
    expect(await run(clock, uploader.upload(text, live()), 60_000)).toEqual(expected.body);
  });

  test("can be read back from any coordinators that have the chunks, and fails if no one has them", async () => {
    const { uploader, clock, bus, directory, disks } = bench(() => () => "stored");
    await run(clock, uploader.upload(text, live()));
    for (const [i, hash] of [...expected.chunks.keys()].entries())
      disks.get(IDS[i % 3] ?? "")?.delete(hash);
    const read = bodySource(bus, clock, directory);
    expect((await run(clock, read(expected.body))) === text).toBe(true);
    for (const disk of disks.values()) disk.clear();
    const failed = read(expected.body).catch((error: { code?: string }) => error.code);
    expect(await run(clock, failed, 60_000)).toBe("TRIAD_BODY_UNAVAILABLE");
  });

  test("replaces invalid Unicode as UTF-8 does", async () => {
    const { uploader, clock } = bench(() => () => "stored");
    const broken = `\ud800${"x".repeat(limits.INLINE_BODY_BYTES_MAX)}`;
    const body = await run(clock, uploader.upload(broken, live()));
    expect(body).toMatchObject({
      bytes: utf8Length(broken),
      head: expect.stringMatching(/^\ufffdx/),
    });
  });
});
