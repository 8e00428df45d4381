/**
 * The capability matrix holds how well each agent does at each skill, and the router chooses by it.
 * This reads an agent's rows. One that declares no skills has a single row for all its work,
 * so that it can be compared too.
 */
import type { SkillStatistics } from "@triad/protocol";
import { createStatistics } from "../../routing/statistics.ts";
import type { AgentRecord } from "../records/records.ts";

/**
 * The row of an agent without skills. No request can require it, and `failover` does not count it
 * as shared.
 */
export const OWN_JOB = "*";
/** The starting quality is below 1, so that ratings can raise it as well as lower it. */
const UNTRIED = createStatistics(0.8);

export function readMatrixRows({
  skills,
  ownJob = UNTRIED,
}: AgentRecord): Readonly<Record<string, SkillStatistics>> {
  return hasOwnJob(skills) ? { [OWN_JOB]: ownJob } : skills;
}

export const hasOwnJob = (skills: AgentRecord["skills"]): boolean =>
  Object.keys(skills).length === 0;
