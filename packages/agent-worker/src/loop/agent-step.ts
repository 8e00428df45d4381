/**
 * Runs one step of an agent with instructions. Such a step is one round: one model call and the
 * tool calls that it asks for. So timeouts, attempts and the limit on effects apply to each round.
 * The agent continues by handing off to itself.
 */

import {
  encodeRound,
  findParts,
  kindOf,
  type MessagePart,
  markPrivateParts,
} from "@triad/protocol";
import { createRefusalResult } from "../authoring/guardrails.ts";
import type { LoopTurn } from "../authoring/loop-turn.ts";
import {
  createFinishResult,
  createHandoffResult,
  withExtras,
} from "../authoring/results/step-result.ts";
import type { StepResult } from "../authoring/turn.ts";
import { loadOwnTools, omitBrowserTools } from "./agent-tools.ts";
import { runInputGuardrails } from "./input-guardrails.ts";
import { type RoundResult, runRound } from "./round.ts";
import type { RoundContext } from "./round-context.ts";
import { createTriadMessage, restoreOwnMessage } from "./round-messages.ts";
import { describeLostMcpSessions } from "./server-notes.ts";
import { addTransfers } from "./transfers.ts";

export async function runAgentStep(context: RoundContext): Promise<StepResult> {
  const { turn, dispatch, agent, generation } = context;
  const commit = (round: RoundResult): StepResult =>
    toStepResult(round, context, generation.toolFacts.privateCalls);
  // Like a summary, a note takes a step, and does not count as a round.
  const commitNote = (part: MessagePart): StepResult =>
    commit({ messages: [createTriadMessage(agent.name, part)], next: { kind: "summary" } });

  const verdict = await runInputGuardrails(agent, turn as LoopTurn, dispatch, context.loadHistory);
  // A string is a guardrail's refusal. An object holds the message as a guardrail has rewritten it.
  if (typeof verdict === "string") return createRefusalResult(verdict);
  if (verdict !== undefined) return commitNote({ type: "checked", text: verdict.text });

  // Don't restore the task's message if this round has already called its model, because the replay
  // must find its records again. After an undo, the model is called anew.
  const hasCalledModel = dispatch.effects?.some(
    ({ outcome, ...effect }) =>
      kindOf(effect) === "model" && outcome.kind === "returned" && effect.again !== true,
  );
  const restored = hasCalledModel
    ? undefined
    : restoreOwnMessage(await context.loadHistory(), dispatch);
  if (restored !== undefined) return commit({ messages: restored, next: { kind: "summary" } });

  const tools = await loadOwnTools(agent, turn);
  const lostSessions = describeLostMcpSessions(context.getServers());
  if (lostSessions !== undefined) return commitNote({ type: "note", text: lostSessions });

  // `hasPage` says that a chat UI has sent the message, so tools can run in its browser.
  const usable = dispatch.hasPage === true ? tools : omitBrowserTools(tools);
  return commit(await runRound({ ...context, agent: addTransfers(context, tools) }, usable));
}

/** @param privateCalls the ids of the calls that have used the user's memory */
function toStepResult(
  { messages, next }: RoundResult,
  context: RoundContext,
  privateCalls: ReadonlySet<string>,
): StepResult {
  const { agent, user, userFacts } = context.dispatch;
  const hasMemory = user !== undefined && userFacts !== undefined;
  const round = encodeRound(hasMemory ? markPrivateParts(user, messages, privateCalls) : messages);
  switch (next.kind) {
    case "round":
    case "summary": {
      // An actor lives for ever, so it drops the events that a summary covers.
      const [summary] = context.dispatch.actor ? findParts(messages, "summary") : [];
      const extras = { round, goesOn: next.kind, ...(summary && { summarizedTo: summary.from }) };
      return withExtras(createHandoffResult({ to: agent }), extras);
    }
    case "handoff": {
      const isSkill = context.agent.handoffSkills?.has(next.to) === true;
      const receiver = isSkill ? { requires: { [next.to]: 1 } } : { to: next.to };
      return withExtras(createHandoffResult({ ...receiver, ...next.passed }), { round });
    }
    case "finish": {
      const result = createFinishResult({ output: next.output });
      return messages.length === 0 ? result : withExtras(result, { round });
    }
  }
}
