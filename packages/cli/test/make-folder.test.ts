import { mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { makeDataFolder, makeFolder } from "../src/files/make-folder.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "triad folder "));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

it("makeDataFolder says what to do if a folder can't be written", () => {
  writeFileSync(join(folder, "file"), "");
  expect(() => makeDataFolder(join(folder, "file", "data"))).toThrow(
    /^the data directory can't be written: .*file\/data'; choose another folder/,
  );
});

describe("makeFolder", () => {
  it("creates missing parent folders, and accepts an existing folder", () => {
    const deep = join(folder, "a", "b", "c");
    makeFolder(deep);
    makeFolder(deep);
    expect(statSync(deep).isDirectory()).toBe(true);
  });

  it("throws if the folder can't be created", () => {
    writeFileSync(join(folder, "file"), "");
    symlinkSync(join(folder, "nowhere"), join(folder, "dangling"));
    expect(() => makeFolder(join(folder, "file"))).toThrow("EEXIST");
    expect(() => makeFolder(join(folder, "file", "a"))).toThrow("ENOTDIR");
    expect(() => makeFolder(join(folder, "dangling", "a"))).toThrow("EEXIST");
    if (process.platform === "linux")
      expect(() => makeFolder("/proc/triad/data")).toThrow("ENOENT");
  });
});
