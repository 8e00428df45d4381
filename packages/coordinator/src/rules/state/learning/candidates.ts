/**
 * Finds the agents that can take a step, and checks whether there are any. A task whose step no
 * agent can ever take must fail instead of waiting for ever.
 */

import type { Requirements, TaskError } from "@triad/protocol";
import { suggestAgent } from "@triad/protocol/internal";
import { checkChatAgent } from "../features/chats/chat-agents.ts";
import type { TaskRecord } from "../records/records.ts";
import { sortedKeys } from "../sorted-fields.ts";
import { getSkillIndex } from "../store/skill-index.ts";
import type { StateReader } from "../store/state-reader.ts";

/** Who asks for a step. Only an agent can reach an internal one, by a hand-off or a call. */
export type Asker = "user" | "agent";

/**
 * Who asks for the task's open step, or for its first one. The request names the agent that joins
 * an ensemble's answers. An operator's trial run of a step can reach the same agents as an agent
 * can.
 */
export function getAsker({ parent, background, step, isStaffTry }: TaskRecord): Asker {
  if ((step?.askedBy ?? background) !== undefined || isStaffTry) return "agent";
  return parent !== undefined || (step !== null && step.n > 1 && step.joins !== true)
    ? "agent"
    : "user";
}

/** The agents that declare all of these skills, and that the asker may reach. */
export function listCapableAgents(
  tx: StateReader,
  skills: readonly string[],
  asker: Asker,
): readonly string[] {
  const index = getSkillIndex(tx);
  return (asker === "agent" ? index : index.forUsers).listAgentsWith(skills);
}

/** The number of agents that declare all of the required skills. */
export function countCandidates(
  app: { readonly tx: StateReader },
  requires: Requirements,
  asker: Asker,
): number {
  return listCapableAgents(app.tx, listRequiredSkills(requires), asker).length;
}

/** Returns why the asker can't name this agent, or undefined if it can. */
export function checkReachable(tx: StateReader, agent: string, asker: Asker): string | undefined {
  const manifest = tx.agent(agent)?.manifest;
  // The built-in scoring agent, which has `scores`, is hidden from everybody.
  if (manifest === undefined || manifest.scores !== undefined)
    return `the team has no agent "${agent}"`;
  if (manifest.isChat) return describeChatAgent(agent);
  return manifest.internal === true && asker === "user"
    ? `agent "${agent}" is internal: only hand-offs and calls reach it`
    : undefined;
}

/** The end of the error for a hand-off or a call to a misspelt agent. It may be empty. */
export function suggestReachable(tx: StateReader, name: string): string {
  if (tx.agent(name) !== undefined) return "";
  const agents = tx.team()?.agents ?? [];
  return suggestAgent(
    name,
    agents.filter((agent) => checkReachable(tx, agent, "agent") === undefined),
  );
}

export const describeActor = (agent: string): string =>
  `"${agent}" is an actor, so it needs a key; use \`client.actor\` or \`turn.actor\``;

export const describeChatAgent = (agent: string): string =>
  `"${agent}" is a chat agent, and only \`client.runChat\` reaches it`;

/** Returns why a request without `to` finds no agent, if the team has only chat agents for it. */
export function checkRoutable(tx: StateReader): string | undefined {
  const [chatAgent] = getSkillIndex(tx).chatAgents;
  const hasOnlyThese = chatAgent !== undefined && listCapableAgents(tx, [], "user").length === 0;
  return hasOnlyThese ? describeChatAgent(chatAgent) : undefined;
}

export const ONLY_INTERNAL =
  "only internal agents have the required skills, and only hand-offs and calls reach them";

export function isOnlyForInternal(
  app: { readonly tx: StateReader },
  requires: Requirements,
): boolean {
  return (
    countCandidates(app, requires, "user") === 0 && countCandidates(app, requires, "agent") > 0
  );
}

/** The skills that an agent must have. A weight of 0 requires nothing. */
export function listRequiredSkills(requires: Requirements): readonly string[] {
  return sortedKeys(requires).filter((skill) => (requires[skill] ?? 0) > 0);
}

/**
 * Returns why the current team can never take a step of this task with these requirements, or
 * undefined if it can.
 */
export function checkRequirements(
  app: { readonly tx: StateReader },
  task: TaskRecord,
  requires: Requirements | null,
): TaskError | undefined {
  // A team of chat agents and internal ones has no candidate, but a task can name its agent.
  if (task.to !== undefined && requires === null && checkRoutable(app.tx) !== undefined)
    return undefined;
  const candidates = countCandidates(app, requires ?? {}, getAsker(task));
  if (candidates === 0) {
    const message = isOnlyForInternal(app, requires ?? {})
      ? ONLY_INTERNAL
      : "no agent of the team has all of the required skills";
    return { code: "TRIAD_NO_CANDIDATE", message };
  }
  if (task.strategy.kind === "ensemble" && candidates < task.strategy.agents) {
    return {
      code: "TRIAD_ENSEMBLE_TOO_SMALL",
      message: `${task.strategy.agents} agents are asked for and ${candidates} can answer`,
    };
  }
  return undefined;
}

/**
 * Returns why a task that was queued can't start with the agent in its `to`. A task that steers may
 * have got its `to` from the task before.
 */
export function checkNamedAgent(tx: StateReader, task: TaskRecord): TaskError | undefined {
  if (task.to === undefined) return undefined;
  if (task.isForChatAgent) {
    const problem = checkChatAgent(tx, task.to);
    return problem === undefined ? undefined : { code: "TRIAD_AGENT_UNKNOWN", message: problem };
  }
  const message =
    tx.agent(task.to) === undefined
      ? `agent "${task.to}" is no longer in the team`
      : checkReachable(tx, task.to, task.steers === true ? "agent" : getAsker(task));
  return message === undefined ? undefined : { code: "TRIAD_AGENT_UNKNOWN", message };
}
