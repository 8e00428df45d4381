/** Starts the webhooks if addresses are set, or if the log still has messages for addresses that are not set any more. Their code is loaded only then. */
import { TriadError } from "@triad/protocol";
import type { Reads } from "../api/reads/reads.ts";
import type { Commands } from "../api/requests/commands.ts";
import type { Replica } from "../leader/replica.ts";
import { sha256 } from "../sha256.ts";
import type { Parts } from "./parts.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export async function startWebhooks(
  { store, clock, log }: Parts,
  replica: Replica,
  api: { readonly reads: Reads; readonly commands: Commands },
  { TRIAD_WEBHOOKS: addresses = "", TRIAD_WEBHOOK_SECRET: secret = "" }: Environment,
): Promise<() => void> {
  const urls = addresses.split(",").flatMap((word) => (word.trim() === "" ? [] : [addressOf(word.trim())]));
  if (urls.length === 0 && store.outbox() === undefined) return () => undefined;
  const { Webhooks } = await import("../protocols/webhooks/webhooks.ts");
  const webhooks = new Webhooks({ ...api, replica, clock, sha256, log, state: store.history }, { urls, secret });
  return () => webhooks.stop();
}

function addressOf(word: string): string {
  const url = URL.canParse(word) ? new URL(word) : undefined;
  if (url?.protocol === "http:" || url?.protocol === "https:") return url.href;
  // Not repeated, because it may hold a password.
  throw new TriadError("TRIAD_CONFIG_INVALID", "TRIAD_WEBHOOKS must be http:// or https:// addresses, separated by commas.");
}
