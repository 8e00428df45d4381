/** Counts who hands off to whom, for the graph of the team. */

import { keys } from "../records/keys.ts";
import type { Application } from "../store/application.ts";

const RECEIVERS_MAX = 32;

/**
 * @param to undefined if the router must choose, and finds no free place now. Such a hand-off is
 *   not counted.
 */
export function countHandOff(
  { tx, rehearsal }: Application,
  from: string | null,
  to: string | undefined,
): void {
  const agent = rehearsal || from === null ? undefined : tx.agent(from);
  if (agent === undefined || to === undefined) return;
  const { handedTo = [] } = agent;
  const count = handedTo.find(([name]) => name === to)?.[1] ?? 0;
  const others = handedTo.filter(([name]) => name !== to).slice(1 - RECEIVERS_MAX);
  tx.put(keys.agent(agent.manifest.name), { ...agent, handedTo: [...others, [to, count + 1]] });
}
