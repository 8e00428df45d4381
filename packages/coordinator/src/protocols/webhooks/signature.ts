/** Signs webhooks by Standard Webhooks, version 1 with a shared secret. */
import { createHmac } from "node:crypto";

const PREFIX = "whsec_";

/**
 * The key of a secret such as `whsec_…`, or undefined if it has another form or fewer than 16
 * bytes.
 */
export function keyOf(secret: string): Buffer | undefined {
  if (!secret.startsWith(PREFIX)) return undefined;
  const key = Buffer.from(secret.slice(PREFIX.length), "base64");
  return key.length >= 16 && key.length <= 64 ? key : undefined;
}

/** With several keys, a receiver may know any of them. */
export function signedHeaders(
  keys: readonly Buffer[],
  id: string,
  atMs: number,
  body: string,
): Readonly<Record<string, string>> {
  const seconds = Math.floor(atMs / 1_000);
  const signatures = keys.map(
    (key) => `v1,${createHmac("sha256", key).update(`${id}.${seconds}.${body}`).digest("base64")}`,
  );
  return {
    "webhook-id": id,
    "webhook-timestamp": String(seconds),
    "webhook-signature": signatures.join(" "),
  };
}
