/** A command that finds its data directory in use removes none of the other process's files. */
import { existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ClusterFiles } from "../src/cluster/cluster-files.ts";
import { type OneProcessOptions, startOneProcess } from "../src/cluster/one-process.ts";
import { type RestoreRequest, restoreCluster } from "../src/cluster/restored-cluster.ts";
import { acquireDataDirLock } from "../src/cluster/up-lock.ts";
import { identityOf } from "../src/processes/process-identity.ts";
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
  expect([existsSync(files.stateFile), existsSync(files.lockFile)]).toEqual([true, false]);
});

it("a second restore keeps the work and the lock of the first", async () => {
  const files = createDataDir();
  const staging = join(files.dataDir, "restoring");
  using _lock = acquireDataDirLock(files.lockFile);
  mkdirSync(staging);

  await expect(restoreCluster(files, {} as RestoreRequest)).rejects.toMatchObject(IN_USE);
  expect([existsSync(staging), existsSync(files.lockFile)]).toEqual([true, true]);
});
