/**
 * Secrets that a request gives to the tools of its task, such as a user's token.
 *
 * A coordinator encrypts them before they enter the log, and only a step's thread decrypts them.
 * The text is base64 of a nonce, the tag and the JSON, by AES-256-GCM. Its key is the SHA-256 of
 * the secret that coordinators and workers share.
 */
import { messageOf, TriadError } from "../errors.ts";
import type { Json } from "../text/json.ts";
import { optional, text } from "../wire/schema-parts.ts";

export type RuntimeContext = Readonly<Record<string, Json>>;

export const RUNTIME_CONTEXT_BYTES_MAX = 8_192;
export const CONTEXT_CIPHER = { name: "aes-256-gcm", nonceBytes: 12, tagBytes: 16 } as const;
export const sealedContext = optional(text(2 * RUNTIME_CONTEXT_BYTES_MAX));

const SECRET_LENGTH_MIN = 32;

/** @throws TriadError TRIAD_CONTEXT_KEY */
export function contextSecret(
  env: Readonly<Record<string, string | undefined>>,
  read: (file: string) => string,
): string {
  const { TRIAD_CONTEXT_KEY: given, TRIAD_CONTEXT_KEY_FILE: file } = env;
  let secret: string;
  try {
    secret = (given || (file ? read(file) : "")).trim();
  } catch (cause) {
    throw new TriadError(
      "TRIAD_CONTEXT_KEY",
      `TRIAD_CONTEXT_KEY_FILE can't be read: ${messageOf(cause)}`,
      undefined,
      { cause },
    );
  }
  if (secret.length >= SECRET_LENGTH_MIN) return secret;
  const advice = `give all coordinators and workers the same ${SECRET_LENGTH_MIN} or more random characters in TRIAD_CONTEXT_KEY or TRIAD_CONTEXT_KEY_FILE`;
  throw new TriadError("TRIAD_CONTEXT_KEY", `\`runtimeContext\` needs a key; ${advice}`);
}

/**
 * Returns the keys in a secret. For rotation, a secret may have one key in each line: the first key
 * encrypts, and all keys decrypt. Until 0.6.0, the whole text was the key. So the whole text still
 * decrypts, and it is the only key if any line is too short.
 */
export function splitContextKeys(secret: string): readonly string[] {
  const lines = secret
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "");
  const isList = lines.length > 1 && lines.every(({ length }) => length >= SECRET_LENGTH_MIN);
  return isList ? [...lines, secret] : [secret];
}
