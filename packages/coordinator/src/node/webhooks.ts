/**
 * Starts the delivery of webhooks once an address is configured, or if the state still has messages
 * for addresses that were removed. The webhook code is loaded only then.
 */
import { TriadError } from "@triad/protocol";
import type { Reads } from "../api/reads/reads.ts";
import type { Commands } from "../api/requests/commands.ts";
import type { Replica } from "../leader/replica.ts";
import { keys } from "../rules/state/records/keys.ts";
import { sha256 } from "../sha256.ts";
import type { Parts } from "./parts.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export async function startWebhooks(
  { store, clock, log, metrics, onFatal }: Parts,
  replica: Replica,
  api: { readonly reads: Reads; readonly commands: Commands },
  {
    TRIAD_WEBHOOKS: addresses = "",
    TRIAD_WEBHOOK_SECRET: secret = "",
    TRIAD_WEBHOOK_ORDER: order = "",
  }: Environment,
): Promise<() => void> {
  if (!["", "none", "conversation"].includes(order))
    throw new TriadError(
      "TRIAD_CONFIG_INVALID",
      "TRIAD_WEBHOOK_ORDER must be `conversation` or `none`.",
    );
  const urls = addresses
    .split(",")
    .flatMap((address) => (address.trim() === "" ? [] : [parseWebhookUrl(address.trim())]));
  const isNeeded = (): boolean =>
    urls.length > 0 ||
    store.outbox() !== undefined ||
    store.history.first(keys.webhooks, 1).size > 0;
  let isStopped = false;
  // Until the delivery starts, `stop` removes this listener. Afterwards it stops the delivery.
  let stop = replica.onApplied(({ events, restored }) => {
    if ((restored === true || events.some(({ kind }) => kind === "webhook")) && isNeeded())
      start().catch(onFatal);
  });
  async function start(): Promise<void> {
    stop();
    const { Webhooks } = await import("../protocols/webhooks/webhooks.ts");
    if (isStopped) return;
    const webhooks = new Webhooks(
      { ...api, replica, clock, sha256, log, metrics, state: store.history },
      { urls, secret, isOrdered: order === "conversation" },
    );
    stop = () => webhooks.stop();
  }
  if (isNeeded()) await start();
  return () => {
    isStopped = true;
    stop();
  };
}

function parseWebhookUrl(address: string): string {
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url?.protocol === "http:" || url?.protocol === "https:") return url.href;
  // The URL is left out of the error message, because it may hold a password.
  throw new TriadError(
    "TRIAD_CONFIG_INVALID",
    "TRIAD_WEBHOOKS must be http:// or https:// addresses, separated by commas.",
  );
}
