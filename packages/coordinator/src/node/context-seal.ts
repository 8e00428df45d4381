/**
 * Encrypts the `runtimeContext` of a request. protocol/src/tasks/runtime-context.ts has the format.
 */
import { createCipheriv, hash, randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { CONTEXT_CIPHER, contextSecret, type RuntimeContext } from "@triad/protocol";

export type ContextSealer = (context: RuntimeContext) => string;

/**
 * The sealer throws TriadError TRIAD_CONTEXT_KEY.
 * @param keyFile replaces TRIAD_CONTEXT_KEY_FILE
 */
export function createContextSealer(keyFile: string | undefined): ContextSealer {
  const env = keyFile === undefined ? process.env : { TRIAD_CONTEXT_KEY_FILE: keyFile };
  let key: Buffer | undefined;
  return (context) => {
    key ??= hash(
      "sha256",
      contextSecret(env, (file) => readFileSync(file, "utf8")),
      "buffer",
    );
    const nonce = randomBytes(CONTEXT_CIPHER.nonceBytes);
    const cipher = createCipheriv(CONTEXT_CIPHER.name, key, nonce);
    const sealed = [cipher.update(JSON.stringify(context)), cipher.final()];
    return Buffer.concat([nonce, cipher.getAuthTag(), ...sealed]).toString("base64");
  };
}
