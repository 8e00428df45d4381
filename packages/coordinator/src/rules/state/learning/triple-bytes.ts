/**
 * The size of the agents' state: prompt, profile, prototypes, lessons and rows of M, in bytes as
 * stored.
 */
import { utf8Length } from "@triad/protocol";
import type { StateReader } from "../store/state-reader.ts";
import { listTexts, readLessons } from "./lesson-store.ts";

/** A row of M has seven numbers (triple.ts, SkillStatistics) of at most eight bytes. */
const ROW_BYTES = 56;

export function countTripleBytes(state: StateReader): number {
  const tx = state;
  let bytes = 0;
  for (const name of tx.team()?.agents ?? []) {
    const agent = tx.agent(name);
    if (agent === undefined) continue;
    bytes +=
      utf8Length(agent.manifest.prompt.template) +
      agent.profile.length +
      ROW_BYTES * Object.keys(agent.skills).length;
    const texts = listTexts(readLessons(tx, name));
    for (const vector of [...agent.prototypes, ...texts]) bytes += vector.length;
  }
  return bytes;
}
