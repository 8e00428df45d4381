/**
 * Decrypts the `runtimeContext` of a task. protocol/src/tasks/runtime-context.ts has the format.
 */

import { createDecipheriv, hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { CONTEXT_CIPHER, contextSecret, type RuntimeContext, TriadError } from "@triad/protocol";
import { splitContextKeys } from "@triad/protocol/internal";

let keys: readonly Buffer[] = [];

/** @throws TriadError TRIAD_CONTEXT_KEY */
export function openContext(sealed: string): RuntimeContext {
  const bytes = Buffer.from(sealed, "base64");
  let text = decrypt(bytes);
  if (text === undefined) {
    // The operator may have added a key to the file.
    const secret = contextSecret(process.env, (file) => readFileSync(file, "utf8"));
    keys = splitContextKeys(secret).map((key) => hash("sha256", key, "buffer"));
    text = decrypt(bytes);
  }
  if (text !== undefined) return JSON.parse(text) as RuntimeContext;
  const message =
    "the task's `runtimeContext` was encrypted with another key than this worker's TRIAD_CONTEXT_KEY; add that key as a line of its own. A retry can also bring a new context";
  throw new TriadError("TRIAD_CONTEXT_KEY", message);
}

/** Undefined if no key fits. */
function decrypt(bytes: Buffer): string | undefined {
  const { name, nonceBytes, tagBytes } = CONTEXT_CIPHER;
  for (const key of keys) {
    try {
      const cipher = createDecipheriv(name, key, bytes.subarray(0, nonceBytes), {
        authTagLength: tagBytes,
      });
      cipher.setAuthTag(bytes.subarray(nonceBytes, nonceBytes + tagBytes));
      return Buffer.concat([
        cipher.update(bytes.subarray(nonceBytes + tagBytes)),
        cipher.final(),
      ]).toString();
    } catch {
      // The tag does not fit, so another key has encrypted it.
    }
  }
  return undefined;
}
