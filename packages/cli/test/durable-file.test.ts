import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { writeFileAtomically } from "../src/files/durable-file.ts";

const MODULE = join(import.meta.dirname, "..", "src", "files", "durable-file.ts");

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "triad durable "));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe("writeFileAtomically", () => {
  it("keeps the old file if there is not enough space for the new one", () => {
    const file = join(folder, "a.json");
    writeFileAtomically(file, "before", { sync: true });
    // A limit on the file size simulates a full disk: the first write stores what fits, and the
    // next one fails.
    const text = `const { writeFileAtomically } = await import(${JSON.stringify(MODULE)}); writeFileAtomically(${JSON.stringify(file)}, "x".repeat(4096), { sync: false });`;
    const script = `trap '' XFSZ; ulimit -f 1; exec "$0" --input-type=module --eval "$1"`;
    const ran = spawnSync("bash", ["-c", script, process.execPath, text], {
      encoding: "utf8",
      env: { ...process.env, NODE_COMPILE_CACHE: "" },
    });
    expect(ran.status).toBe(1);
    expect(ran.stderr).toContain("EFBIG");
    expect(readFileSync(file, "utf8")).toBe("before");
    expect(readdirSync(folder)).toEqual(["a.json"]);
  });

  it("leaves no temporary file if it fails", () => {
    mkdirSync(join(folder, "b"));
    expect(() => writeFileAtomically(join(folder, "b"), "x", { sync: false })).toThrow();
    expect(readdirSync(folder)).toEqual(["b"]);
  });
});
