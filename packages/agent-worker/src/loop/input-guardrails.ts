/**
 * Runs an agent's own input guardrails when it gets a task whose message was checked only for
 * another agent, as after a hand-off.
 */
import { type Dispatch, findParts } from "@triad/protocol";
import type { AgentDefinition } from "../authoring/definition.ts";
import { forbidRewrite, runGuardrails, type Verdict } from "../authoring/guardrails.ts";
import type { LoopTurn } from "../authoring/loop-turn.ts";
import type { History } from "./history.ts";
import { findOwnRounds } from "./own-rounds.ts";

const findRewrittenInput = ({ entries }: History, { task, agent }: Dispatch): string | undefined =>
  entries
    .flatMap((entry) =>
      entry.task === task && entry.by === agent ? findParts(entry.messages, "checked") : [],
    )
    .at(-1)?.text;

/** The task's message, as this agent reads it. */
export function getTaskInput(history: History, dispatch: Dispatch): string {
  const { summary } = history;
  return (
    findRewrittenInput(history, dispatch) ??
    (summary?.task === dispatch.task ? summary.request : undefined) ??
    dispatch.input
  );
}

/** Undefined if the message may pass as it is. */
export async function runInputGuardrails(
  { guardrails }: AgentDefinition,
  turn: LoopTurn,
  dispatch: Dispatch,
  loadHistory: () => Promise<History>,
): Promise<Verdict> {
  if (guardrails === undefined || turn.isCalled || dispatch.checkedFor === dispatch.agent)
    return undefined;
  const history = await loadHistory();
  const { covered, entries } = findOwnRounds(history, dispatch);
  if (covered + entries.length > 0 || findRewrittenInput(history, dispatch) !== undefined)
    return undefined;
  const verdict = await runGuardrails(guardrails, turn.input, (check, input) =>
    check(turn.forGuardrails({ input, files: turn.files })),
  );
  // A member of an ensemble can't store a rewritten message.
  return dispatch.ensemble ? forbidRewrite(verdict, "a member of an ensemble") : verdict;
}
