/** The simulated shell against bash. */
import { isUtf8 } from "node:buffer";
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import fc from "fast-check";
import { expect, test } from "vitest";
import { escapeBytes, restoreBytes } from "../../src/shell/escaped-bytes.ts";

test("commands do what bash did or are refused, and load only the files that they read", async () => {
  // In a process of its own, because just-bash replaces globals while it runs.
  const { stdout } = await promisify(execFile)(process.execPath, [
    join(import.meta.dirname, "bash-runner.ts"),
  ]);
  const { same, reads } = JSON.parse(stdout);
  expect(same).toBeGreaterThan(100);
  expect(reads).toBe(1);
});

test("any bytes survive their way through a text", () => {
  const piece = fc.oneof(
    fc.uint8Array({ maxLength: 4 }),
    fc
      .constantFrom("\ufeff", "\uef7f", "\uef80", "\uefff", "ü", "😀")
      .map((text) => Buffer.from(text)),
  );
  fc.assert(
    fc.property(fc.array(piece), (pieces) => {
      const escaped = escapeBytes(Buffer.concat(pieces));
      expect(isUtf8(escaped)).toBe(true);
      expect(restoreBytes(Buffer.from(new TextDecoder().decode(escaped)))).toEqual(
        Buffer.concat(pieces),
      );
    }),
  );
});
