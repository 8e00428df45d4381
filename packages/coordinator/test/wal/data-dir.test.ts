import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, unlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type DataDir, openDataDir } from "../../src/log/disk/data-dir.ts";
import { lockDataDir } from "../../src/log/disk/data-dir-lock.ts";
import type { Identity } from "../../src/log/disk/identity.ts";
import { NodeDisk } from "../../src/log/disk/wal/wal-disk-node.ts";
import { readLog } from "../../src/log/disk/wal/wal-reader.ts";
import { CONF_STATE, entry } from "./wal-fixture.ts";

let folder: string;
beforeEach(() => {
  folder = join(mkdtempSync(join(tmpdir(), "triad data ")), "node");
});
afterEach(() => {
  rmSync(join(folder, ".."), { recursive: true, force: true });
});

const identity: Identity = { cluster: "blue", node: "7d1f", raftId: 2, confState: CONF_STATE };

function open(options: { cluster?: string; node?: string; bootstrap?: Identity } = {}): DataDir {
  return openDataDir({
    folder,
    disk: new NodeDisk(),
    cluster: options.cluster ?? "blue",
    ...(options.node !== undefined && { node: options.node }),
    bootstrap: options.bootstrap,
    segmentBytes: 64 * 1024,
    onFatal: (error) => {
      throw error;
    },
  });
}

function appendAll(dir: DataDir, count: number, bytes: number): Promise<void> {
  return new Promise((resolve, reject) => {
    for (let index = 1; index <= count; index++) {
      const done = (error: Error | null): void => {
        if (error !== null) reject(error);
        else if (index === count) resolve();
      };
      dir.log.append(
        { entries: [entry(index, 1, bytes)], hardState: { term: 1, vote: 2, commit: index - 1 } },
        done,
      );
    }
  });
}

describe("a data folder", () => {
  it("keeps its identity, and a log of several segments, over a restart", async () => {
    const first = open({ bootstrap: identity });
    await appendAll(first, 300, 1000);
    await first.close();
    const again = open();
    expect(again.identity).toEqual(identity);
    expect(again.log.lastIndex()).toBe(300);
    expect(again.log.initialState()).toEqual({
      hardState: { term: 1, vote: 2, commit: 299 },
      confState: CONF_STATE,
    });
    await again.close();
    expect([...readLog(join(folder, "log")).entries()]).toEqual(
      Array.from({ length: 300 }, (_, at) => entry(at + 1, 1, 1000)),
    );
    expect(
      readdirSync(join(folder, "log")).filter((name) => name.endsWith(".log")).length,
    ).toBeGreaterThan(1);
  });

  it("can't be opened by another cluster or another node", async () => {
    await open({ bootstrap: identity }).close();
    expect(() => open({ cluster: "green" })).toThrow(
      expect.objectContaining({
        code: "TRIAD_DATA_DIR_FOREIGN",
        message: expect.stringContaining("blue"),
      }),
    );
    expect(() => open({ node: "another" })).toThrow(
      expect.objectContaining({ code: "TRIAD_DATA_DIR_FOREIGN" }),
    );
    await open({ node: identity.node }).close();
  });

  it("is refused if it is empty without a bootstrap, or if its identity is lost", async () => {
    expect(() => open()).toThrow(expect.objectContaining({ code: "TRIAD_STORE_EMPTY" }));
    const dir = open({ bootstrap: identity });
    await appendAll(dir, 3, 10);
    await dir.close();
    unlinkSync(join(folder, "identity.json"));
    expect(() => open()).toThrow(expect.objectContaining({ code: "TRIAD_STORE_CORRUPT" }));
    expect(() => open({ bootstrap: identity })).toThrow(
      expect.objectContaining({ code: "TRIAD_STORE_CORRUPT" }),
    );
  });

  it("is refused if its log is lost, also with --bootstrap", async () => {
    await open({ bootstrap: identity }).close();
    rmSync(join(folder, "log"), { recursive: true });
    expect(() => open({ bootstrap: identity })).toThrow(
      expect.objectContaining({ code: "TRIAD_STORE_EMPTY" }),
    );
  });

  it("completes a bootstrap that was interrupted between log and identity", async () => {
    await open({ bootstrap: identity }).close();
    unlinkSync(join(folder, "identity.json"));
    await open({ bootstrap: identity }).close();
    expect(open().identity).toEqual(identity);
  });

  it("is refused if its identity is damaged", async () => {
    await open({ bootstrap: identity }).close();
    const file = join(folder, "identity.json");
    const { format } = JSON.parse(readFileSync(file, "utf8")) as { readonly format: number };
    writeFileSync(file, JSON.stringify({ format, cluster: "blue" }));
    expect(() => open()).toThrow(expect.objectContaining({ code: "TRIAD_STORE_CORRUPT" }));
  });

  it("is refused if it has another format, which the error names", async () => {
    await open({ bootstrap: identity }).close();
    const file = join(folder, "identity.json");
    writeFileSync(file, readFileSync(file, "utf8").replace(/"format": \d+/, '"format": 1'));
    expect(() => open()).toThrow(
      expect.objectContaining({
        code: "TRIAD_DATA_DIR_FOREIGN",
        message: expect.stringContaining("format 1") as string,
      }),
    );
  });
});

describe("the lock of a data folder", () => {
  const holders: ChildProcess[] = [];
  afterEach(async () => {
    for (const holder of holders.splice(0)) {
      if (holder.exitCode !== null || holder.signalCode !== null) continue;
      holder.kill("SIGKILL");
      await once(holder, "exit");
    }
  });

  async function hold(): Promise<ChildProcess> {
    const holder = spawn(
      process.execPath,
      [join(import.meta.dirname, "fixtures", "lock-holder.ts"), folder],
      {
        stdio: ["pipe", "pipe", "inherit"],
      },
    );
    holders.push(holder);
    await once(holder.stdout!, "data");
    return holder;
  }

  it("keeps a second process out, and names the first", async () => {
    const holder = await hold();
    expect(() => open({ bootstrap: identity })).toThrow(
      expect.objectContaining({
        code: "TRIAD_DATA_DIR_LOCKED",
        message: expect.stringContaining(`pid ${holder.pid}`),
      }),
    );
  });

  it("is removed if its process was killed", async () => {
    const holder = await hold();
    holder.kill("SIGKILL");
    await once(holder, "exit");
    const dir = open({ bootstrap: identity });
    expect(dir.crashed).toBe(true);
    expect(readdirSync(folder).filter((name) => name.startsWith("lock-"))).toHaveLength(1);
    await dir.close();
    const again = open({});
    expect(again.crashed).toBe(false);
    await again.close();
    expect(readdirSync(folder).filter((name) => name.startsWith("lock-"))).toHaveLength(0);
  });

  it("is ignored if its process id now belongs to another process", () => {
    lockDataDir(folder).release();
    writeFileSync(
      join(folder, "lock-1-1.json"),
      JSON.stringify({ pid: 1, startTime: "not when pid 1 began", boot: "" }),
    );
    lockDataDir(folder).release();
  });

  it("can be taken once in a process, and again after its release", () => {
    const lock = lockDataDir(folder);
    expect(() => lockDataDir(folder)).toThrow(
      expect.objectContaining({ code: "TRIAD_DATA_DIR_LOCKED" }),
    );
    lock.release();
    lockDataDir(folder).release();
  });

  it("is held by at most one of several processes that ask at the same time", async () => {
    const outcomes = await Promise.all(
      Array.from({ length: 4 }, async () => {
        const child = spawn(
          process.execPath,
          [join(import.meta.dirname, "fixtures", "lock-holder.ts"), folder],
          {
            stdio: ["pipe", "pipe", "ignore"],
          },
        );
        holders.push(child);
        return Promise.race([
          once(child.stdout!, "data").then(() => "held"),
          once(child, "exit").then(() => "refused"),
        ]);
      }),
    );
    expect(outcomes.filter((outcome) => outcome === "held").length).toBeLessThanOrEqual(1);
  });
});
