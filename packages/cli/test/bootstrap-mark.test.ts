import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { markWhenReady } from "../src/cluster/bootstrap-mark.ts";
import { ClusterFiles, mintIdentity } from "../src/cluster/cluster-files.ts";
import { eventually } from "./eventually.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "triad mark "));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

it("a cluster is marked as bootstrapped when all coordinators are ready, with retries if the disk is full", async () => {
  const dataDir = join(folder, "data");
  writeFileSync(dataDir, ""); // a file in the folder's place makes writes fail, like a full disk
  const files = new ClusterFiles(dataDir);
  const lines: string[] = [];
  let looks = 0;
  const ready = async (): Promise<boolean> => {
    expect(files.bootstrapped).toBe(false);
    return ++looks > 1;
  };
  const marking = markWhenReady(files, {
    ready,
    log: (line) => lines.push(line),
    signal: new AbortController().signal,
  });
  await eventually("it was tried, and tried again", () => looks > 3);
  expect(lines).toEqual([expect.stringContaining("retrying")]);
  rmSync(dataDir);
  files.writeIdentity(mintIdentity(["http://127.0.0.1:1"]));
  await marking;
  expect(files.bootstrapped).toBe(true);
  expect(lines).toEqual([
    expect.stringContaining("retrying"),
    expect.stringContaining("is bootstrapped"),
  ]);
});
