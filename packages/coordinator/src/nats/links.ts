/**
 * Opens a coordinator's two NATS connections: one for small, urgent messages and one for snapshots,
 * so that snapshot data in a socket buffer does not delay heartbeats.
 */
import { ServerSearch } from "@triad/protocol/nats";
import type { Logger } from "pino";
import type { CoordinatorOptions } from "../config.ts";
import type { LocalNats } from "./local-nats.ts";
import { linkOf, type NatsLink, openLink } from "./nats-link.ts";

export interface Links {
  readonly link: NatsLink;
  readonly snapshotLink: NatsLink;
  /**
   * Moves both connections to another nats-server if no leader is heard through the current one.
   * Call it regularly.
   */
  readonly seek: (hasLeader: boolean, nowMs: number) => void;
}

/** @param bus an in-process bus that replaces the nats-server */
export async function openLinks(
  { id, nats }: CoordinatorOptions,
  bus: LocalNats | undefined,
  log: Logger,
): Promise<Links> {
  if (bus !== undefined)
    return {
      link: linkOf(bus.connect(true)),
      snapshotLink: linkOf(bus.connect(true)),
      seek: () => undefined,
    };
  const search = new ServerSearch();
  const link = await openLink(
    nats,
    `triad-${id}`,
    (connected, unfit) =>
      unfit === undefined
        ? log.info({ connected }, "nats connection")
        : log.error({ code: unfit.code }, unfit.message),
    search,
  );
  const seek = (hasLeader: boolean, nowMs: number): void => {
    const left = search.turn(hasLeader, nowMs);
    if (left !== undefined)
      log.warn(
        { server: left },
        "no leader is heard through this nats-server; trying the others. Can the nats-servers reach each other's route port (6222)?",
      );
  };
  try {
    return {
      link,
      snapshotLink: await openLink(nats, `triad-${id}-snapshots`, () => undefined, search),
      seek,
    };
  } catch (error) {
    await link.close();
    throw error;
  }
}
