/** A command that finds its data directory in use removes none of the other process's files. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { identityOf } from "@triad/coordinator/process-identity";
import { expect, it, onTestFinished } from "vitest";
import { ClusterFiles } from "../src/cluster/cluster-files.ts";
import { type OneProcessOptions, startOneProcess } from "../src/cluster/one-process.ts";
import { type RestoreRequest, restoreCluster } from "../src/cluster/restored-cluster.ts";
import { acquireDataDirLock, isDataDirLocked } from "../src/cluster/up-lock.ts";
import { writeState } from "../src/supervisor/state-file.ts";

const IN_USE = { code: "TRIAD_CLUSTER_RUNNING" };

function createDataDir(): ClusterFiles {
  const files = new ClusterFiles(mkdtempSync(join(tmpdir(), "triad-in-use-")));
  onTestFinished(() => rmSync(files.dataDir, { recursive: true }));
  return files;
}

it("triad dev keeps the state file of a running cluster, and releases its own lock", async () => {
  const files = createDataDir();
  const supervisor = identityOf(process.pid)!;
  mkdirSync(dirname(files.stateFile));
  writeState(files.stateFile, { version: 1, supervisor, stopping: false, children: [] });

  await expect(startOneProcess({ files } as OneProcessOptions)).rejects.toMatchObject(IN_USE);
  expect([existsSync(files.stateFile), isDataDirLocked(files.lockFile)]).toEqual([true, false]);
});

it("a second restore keeps the work and the lock of the first", async () => {
  const files = createDataDir();
  const staging = join(files.dataDir, "restoring");
  using _lock = acquireDataDirLock(files.lockFile);
  mkdirSync(staging);

  await expect(restoreCluster(files, {} as RestoreRequest)).rejects.toMatchObject(IN_USE);
  expect([existsSync(staging), isDataDirLocked(files.lockFile)]).toEqual([true, true]);
});

it("the lock of release 1.1.0 counts for as long as its process runs", () => {
  const { lockFile } = createDataDir();
  const holderFile = join(lockFile, "holder.json");
  mkdirSync(lockFile, { recursive: true });
  writeFileSync(holderFile, JSON.stringify({ ...identityOf(process.ppid), nonce: "1" }));
  expect(isDataDirLocked(lockFile)).toBe(true);
  expect(() => acquireDataDirLock(lockFile)).toThrow(`process ${process.ppid} is already using`);

  writeFileSync(holderFile, JSON.stringify({ pid: process.ppid, start: "another boot:1" }));
  expect(isDataDirLocked(lockFile)).toBe(false);
  acquireDataDirLock(lockFile)[Symbol.dispose]();
});
