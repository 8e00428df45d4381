/** Stops a coordinator in an order that leaves no request unanswered. */
import type { Logger } from "pino";

interface Stoppable {
  stop(): unknown;
}
interface Closable {
  close(): unknown;
}

export interface BegunParts {
  readonly observer: Stoppable;
  readonly bodies: Stoppable;
  readonly members: Stoppable;
  readonly driver: Stoppable & { transferLeadership(): Promise<boolean> };
  readonly upkeep: Stoppable;
}

export interface RunningParts extends BegunParts {
  readonly log: Logger;
  readonly server: Closable;
  readonly natsApi: Stoppable & Closable;
  readonly replica: Stoppable;
  readonly stopHeartbeat: () => void;
  readonly stopWebhooks: () => void;
  readonly stopSweeping: () => void;
  readonly stopRemovingChats: () => void;
  readonly endTraces: () => Promise<void>;
  /** Closed last, in this order. */
  readonly files: readonly Closable[];
}

export async function stopAll({
  log,
  server,
  natsApi,
  replica,
  driver,
  bodies,
  members,
  observer,
  upkeep,
  ...rest
}: RunningParts): Promise<void> {
  // Comes first, while everything still answers. Running requests continue at the new leader.
  const handedOver = await driver.transferLeadership();
  if (handedOver) log.info("leadership was handed over");
  rest.stopHeartbeat();
  rest.stopWebhooks();
  rest.stopSweeping();
  rest.stopRemovingChats();
  members.stop();
  observer.stop();
  natsApi.close();
  await server.close();
  await natsApi.stop();
  await rest.endTraces();
  bodies.stop();
  replica.stop();
  await driver.stop();
  await upkeep.stop();
  for (const file of rest.files) await file.close();
}

/** Stops the parts that have started, because the HTTP server could not listen. */
export async function stopEarly(
  { observer, bodies, members, driver, upkeep }: BegunParts,
  error: unknown,
): Promise<never> {
  observer.stop();
  bodies.stop();
  members.stop();
  await driver.stop();
  await upkeep.stop();
  throw error;
}
