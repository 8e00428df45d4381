/**
 * Estimates how many bytes the state needs for the team's agents. An agent's state is called its
 * triple: prompt, context vector (`profile`) and capability matrix. The vectors by which messages
 * are routed to it (routing feedback) count too.
 */
import { utf8Length } from "@triad/protocol";
import type { StateReader } from "../store/state-reader.ts";
import { listTexts, readFeedback } from "./feedback-store.ts";

/** The matrix has a row for each skill: seven numbers (SkillStatistics) of at most eight bytes. */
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
    for (const vector of listTexts(readFeedback(tx, name))) bytes += vector.length;
  }
  return bytes;
}
