/**
 * Decrypts the `runtimeContext` of a task. protocol/src/tasks/runtime-context.ts has the format.
 */
import { createDecipheriv, hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { CONTEXT_CIPHER, contextSecret, type RuntimeContext, TriadError } from "@triad/protocol";

let key: Buffer | undefined;

/** @throws TriadError TRIAD_CONTEXT_KEY */
export function openContext(sealed: string): RuntimeContext {
  key ??= hash(
    "sha256",
    contextSecret(process.env, (file) => readFileSync(file, "utf8")),
    "buffer",
  );
  const { name, nonceBytes, tagBytes } = CONTEXT_CIPHER;
  const bytes = Buffer.from(sealed, "base64");
  try {
    const cipher = createDecipheriv(name, key, bytes.subarray(0, nonceBytes), {
      authTagLength: tagBytes,
    });
    cipher.setAuthTag(bytes.subarray(nonceBytes, nonceBytes + tagBytes));
    return JSON.parse(
      Buffer.concat([
        cipher.update(bytes.subarray(nonceBytes + tagBytes)),
        cipher.final(),
      ]).toString(),
    ) as RuntimeContext;
  } catch (cause) {
    const message =
      "the task's `runtimeContext` was encrypted with another key than this worker's TRIAD_CONTEXT_KEY; a retry can bring a new one";
    throw new TriadError("TRIAD_CONTEXT_KEY", message, undefined, { cause });
  }
}
