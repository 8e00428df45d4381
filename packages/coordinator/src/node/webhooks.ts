/**
 * Starts the delivery of webhooks once an address is configured, or if the state still has messages
 * for addresses that were removed. The webhook code is loaded only then.
 */
import type { Reads } from "../api/reads/reads.ts";
import type { Commands } from "../api/requests/commands.ts";
import type { Replica } from "../leader/replica.ts";
import { keys } from "../rules/state/records/keys.ts";
import { sha256 } from "../sha256.ts";
import type { Parts } from "./parts.ts";

export async function startWebhooks(
  { store, clock, log, metrics, onFatal, webhookOptions }: Parts,
  replica: Replica,
  api: { readonly reads: Reads; readonly commands: Commands },
): Promise<() => void> {
  const isNeeded = (): boolean =>
    webhookOptions.urls.length > 0 ||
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
      webhookOptions,
    );
    stop = () => webhooks.stop();
  }
  if (isNeeded()) await start();
  return () => {
    isStopped = true;
    stop();
  };
}
