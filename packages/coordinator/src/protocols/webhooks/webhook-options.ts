/** Reads the settings of the cluster's webhooks. */
import { TriadError } from "@triad/protocol";
import { keyOf } from "./signature.ts";

export interface WebhookOptions {
  readonly urls: readonly string[];
  /** Each of them signs a request. */
  readonly signingKeys: readonly Buffer[];
  /** The webhooks of a conversation are sent one after the other. */
  readonly isOrdered: boolean;
}

const invalid = (message: string): TriadError => new TriadError("TRIAD_CONFIG_INVALID", message);

/** @throws TriadError TRIAD_CONFIG_INVALID */
export function readWebhookOptions({
  TRIAD_WEBHOOKS: addresses = "",
  TRIAD_WEBHOOK_SECRET: secrets = "",
  TRIAD_WEBHOOK_ORDER: order = "",
}: Readonly<Record<string, string | undefined>>): WebhookOptions {
  if (!["", "none", "conversation"].includes(order))
    throw invalid("TRIAD_WEBHOOK_ORDER must be `conversation` or `none`.");
  const urls = addresses
    .split(",")
    .flatMap((address) => (address.trim() === "" ? [] : [parseUrl(address.trim())]));
  const signingKeys = urls.length === 0 ? [] : secrets.split(",").map(parseSecret);
  return { urls, signingKeys, isOrdered: order === "conversation" };
}

function parseUrl(address: string): string {
  const url = URL.parse(address);
  if (url?.protocol === "http:" || url?.protocol === "https:") return url.href;
  // The URL is left out of the error message, because it may hold a password.
  throw invalid("TRIAD_WEBHOOKS must be http:// or https:// addresses, separated by commas.");
}

function parseSecret(secret: string): Buffer {
  const key = keyOf(secret.trim());
  if (key !== undefined) return key;
  throw invalid("TRIAD_WEBHOOK_SECRET must be `whsec_` and 16 to 64 random bytes in base64.");
}
