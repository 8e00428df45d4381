/**
 * Runs an agent's own guardrails when it gets a task whose message was checked for another agent.
 */
import { type Dispatch, partsIn } from "@triad/protocol";
import { refusalOnly, type Verdict, verdictOf } from "../authoring/guardrails.ts";
import type { LoopTurn } from "../authoring/loop-turn.ts";
import type { History } from "./history.ts";
import { ownRounds } from "./own-rounds.ts";
import type { RoundPorts } from "./round-ports.ts";

const rewritten = ({ entries }: History, { task, agent }: Dispatch): string | undefined =>
  entries
    .flatMap((entry) =>
      entry.task === task && entry.by === agent ? partsIn(entry.messages, "checked") : [],
    )
    .at(-1)?.text;

/** The task's message, as this agent reads it. */
export function requestOf(history: History, dispatch: Dispatch): string {
  const { summary } = history;
  return (
    rewritten(history, dispatch) ??
    (summary?.task === dispatch.task ? summary.request : undefined) ??
    dispatch.input
  );
}

/** Undefined if the message may pass as it is. */
export async function ownVerdict(
  ports: Pick<RoundPorts, "turn" | "definition" | "dispatch" | "history">,
): Promise<Verdict> {
  const { definition, dispatch } = ports;
  const turn = ports.turn as LoopTurn;
  if (
    definition.guardrails === undefined ||
    turn.isCalled ||
    dispatch.checkedFor === dispatch.agent
  )
    return undefined;
  const history = await ports.history();
  const { covered, entries } = ownRounds(history, dispatch);
  if (covered + entries.length > 0 || rewritten(history, dispatch) !== undefined) return undefined;
  const verdict = await verdictOf(definition.guardrails, turn.input, (check, input) =>
    check(turn.forGuardrails({ input, files: turn.files })),
  );
  // A member can't store the new text.
  return dispatch.ensemble ? refusalOnly(verdict, "a member of an ensemble") : verdict;
}
