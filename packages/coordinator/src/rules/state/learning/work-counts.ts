/**
 * Counts what agents have done, for display: who hands off to whom, who calls whom, and how the
 * work at each skill has ended. The router reads none of these counts. Its own estimates can't
 * serve for display, because they begin with a guess and forget old results.
 */

import type { Assignment, Requirements } from "@triad/protocol";
import { keys } from "../records/keys.ts";
import type { SkillCounts, TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import { listRequiredSkills } from "./candidates.ts";

const RECEIVERS_MAX = 32;

/**
 * Call this once the router has chosen. If it had to choose the agent and found no free slot, the
 * hand-off is not counted.
 */
export function countHandOffs(app: Application, picks: readonly Assignment[]): void {
  for (const { task, from, to = picks.find((pick) => pick.task === task)?.agent } of app.handOffs)
    if (to !== undefined) countReceiver(app, from, "handedTo", to);
}

/**
 * Call this when a task gets its first agent. It counts only if another agent has called it, or has
 * started it in the background.
 */
export function countCall(app: Application, task: TaskRecord, to: string): void {
  if (!task.isStaffTry) countReceiver(app, findCallerAgent(app, task) ?? null, "called", to);
}

function findCallerAgent(
  { tx }: Application,
  { parent, background }: TaskRecord,
): string | null | undefined {
  if (parent !== undefined) return tx.task(parent.task)?.step?.members[parent.member]?.agent;
  return background?.kind === "started" ? background.callerAgent : undefined;
}

function countReceiver(
  { tx }: Application,
  from: string | null,
  field: "handedTo" | "called",
  to: string,
): void {
  const agent = from === null ? undefined : tx.agent(from);
  if (agent === undefined) return;
  const receivers = agent[field] ?? [];
  const count = receivers.find(([name]) => name === to)?.[1] ?? 0;
  const others = receivers.filter(([name]) => name !== to).slice(1 - RECEIVERS_MAX);
  tx.put(keys.agent(agent.manifest.name), { ...agent, [field]: [...others, [to, count + 1]] });
}

/** Adds a success, a failure or a rating to each of the agent's skills that the step required. */
export function countOutcome(
  { tx }: Application,
  name: string,
  requires: Requirements,
  added: Partial<Omit<SkillCounts, "skill">>,
): void {
  const required = listRequiredSkills(requires);
  const agent = required.length === 0 ? undefined : tx.agent(name);
  if (agent === undefined) return;
  const counts = new Map(agent.skillCounts?.map((row) => [row.skill, row]));
  for (const skill of required.toSorted()) {
    const { steps = 0, failures = 0, judged = 0, quality = 0 } = counts.get(skill) ?? {};
    counts.set(skill, {
      skill,
      steps: steps + (added.steps ?? 0),
      failures: failures + (added.failures ?? 0),
      judged: judged + (added.judged ?? 0),
      quality: quality + (added.quality ?? 0),
    });
  }
  const skillCounts = [...counts.values()].filter(({ skill }) =>
    Object.hasOwn(agent.skills, skill),
  );
  tx.put(keys.agent(name), { ...agent, skillCounts });
}
