/**
 * Runs an agent with instructions as a member of an ensemble. The members share one step, and must
 * not see each other's rounds. So each member makes all its rounds in that step, keeps their
 * messages in memory, and commits only its answer.
 */

import { isDeepStrictEqual } from "node:util";
import {
  type ConversationMessage,
  type Dispatch,
  encodeRound,
  type FactsDelta,
  findNewestSummary,
} from "@triad/protocol";
import type { AgentDefinition } from "../authoring/definition.ts";
import { createRefusalResult } from "../authoring/guardrails.ts";
import type { LoopTurn } from "../authoring/loop-turn.ts";
import type { StepResult } from "../authoring/turn.ts";
import type { EffectJournal } from "../effects/journal/effect-journal.ts";
import { isReleasedMemberStep, runReleasedMemberStep } from "../stored/released-member.ts";
import { loadOwnTools, omitBrowserTools } from "./agent-tools.ts";
import { countOverflow, EVENT_SHARE } from "./fit.ts";
import { createEntry, type History } from "./history.ts";
import { runInputGuardrails } from "./input-guardrails.ts";
import { runRound } from "./round.ts";
import type { RoundContext } from "./round-context.ts";
import { restoreOwnMessage } from "./round-messages.ts";

export interface MemberPorts {
  readonly journal: Pick<EffectJournal, "stepRun">;
  /** Lets `turn.facts` show these changes, as a commit would. */
  applyFacts(changes: FactsDelta): void;
}

export async function runMemberStep(
  context: RoundContext,
  ports: MemberPorts,
): Promise<StepResult> {
  const { turn, dispatch, generation } = context;
  const refusal = await runInputGuardrails(
    context.agent,
    turn as LoopTurn,
    dispatch,
    context.loadHistory,
  );
  if (typeof refusal === "string") return createRefusalResult(refusal);

  // A member can't hand off.
  const agent: AgentDefinition = { ...context.agent, handoffs: [] };
  let tools = await loadOwnTools(agent, turn);
  if (isReleasedMemberStep(ports.journal.stepRun.replay?.matcher.left ?? []))
    return runReleasedMemberStep(turn, agent, context.team, tools);

  // Drop old events instead of summarizing them. A member can't commit a summary, so each message
  // would pay for a new one.
  let history = keepNewestEntries(
    await context.loadHistory(),
    dispatch.task,
    generation.contextTokens / 2,
  );
  const restored = restoreOwnMessage(history, dispatch);
  if (restored !== undefined) history = appendRound(history, restored, dispatch);
  let changedFacts: FactsDelta = {};
  let rounds = 0;
  for (let memberRound = 0; ; memberRound++) {
    const roundContext: RoundContext = {
      ...context,
      agent,
      memberRound,
      dispatch: { ...dispatch, rounds },
      generation: { ...generation, holdsText: true },
      loadHistory: async () => history,
    };
    const { messages, next } = await runRound(roundContext, omitBrowserTools(tools));
    if (next.kind === "finish") return turn.finish({ output: next.output });
    if (next.kind === "round") rounds++;
    history = appendRound(history, messages, dispatch);

    const { changed } = generation.toolFacts;
    if (!isDeepStrictEqual(changed, changedFacts)) {
      changedFacts = changed;
      ports.applyFacts(changed);
      tools = await loadOwnTools(agent, turn);
    }
  }
}

/**
 * Drops the oldest entries, but never the summary, the task's message, or the answers that the task
 * has to judge or merge.
 */
function keepNewestEntries(history: History, ownTask: string, tokensMax: number): History {
  const dropped = countOverflow(
    history.entries.map(({ seq, tokens }) => ({
      seq,
      tokens: Math.min(tokens, tokensMax * EVENT_SHARE),
    })),
    tokensMax,
  );
  const entries = history.entries.filter(
    ({ seq, task, type }, i) =>
      i >= dropped ||
      seq === history.summary?.seq ||
      (task === ownTask && (type === "opened" || type === "step")),
  );
  return { ...history, entries, isCut: history.isCut || dropped > 0 };
}

/** The history as it would be loaded after a commit of this round. */
function appendRound(
  history: History,
  messages: readonly ConversationMessage[],
  { task, step, agent }: Dispatch,
): History {
  const seq = (history.entries.at(-1)?.seq ?? 0) + 1;
  const text = encodeRound(messages);
  const entry = createEntry(
    { type: "round", seq, id: "", prev: "", at: 0, task, step, by: agent, text, facts: {} },
    text,
  );
  const entries = [...history.entries, entry];
  const summary = findNewestSummary([entry]);
  if (summary === undefined) return { ...history, entries };
  return { summary, entries: entries.filter((kept) => kept.seq >= summary.from), isCut: false };
}
