/**
 * Supports the step that judges or merges the answers of an ensemble: collects the members'
 * answers, and checks the judge's choice.
 */
import { choiceOf, type Dispatch, TriadError } from "@triad/protocol";
import type { Answer } from "../authoring/turn.ts";
import type { ConversationMemory } from "./conversation-memory.ts";

/** In the order of the members. Empty for any other step. */
export async function loadMemberAnswers(
  dispatch: Dispatch,
  memory: ConversationMemory,
): Promise<readonly Answer[]> {
  const wanted = dispatch.joins?.agents.length ?? 0;
  let events = memory.atHand(dispatch).filter((event) => isJoined(event, dispatch));
  if (events.length < wanted)
    events = (await memory.load(dispatch)).filter((event) => isJoined(event, dispatch));
  return Promise.all(
    events.map(async (event) => ({ agent: event.by, output: await memory.textOf(event) })),
  );
}

/** Whether an event is one of the answers that this step judges or merges. */
export function isJoined(
  { type, task, step }: { readonly type: string; readonly task: string; readonly step: number },
  { joins, ...dispatch }: Dispatch,
): boolean {
  return (
    joins !== undefined && type === "step" && task === dispatch.task && step === dispatch.step - 1
  );
}

/** @throws TriadError TRIAD_CHOICE_INVALID */
export function checkChoice(output: string, { joins }: Dispatch): void {
  const choice = joins?.aggregate === "judge" ? choiceOf(output, joins.agents) : undefined;
  if (typeof choice === "string") throw new TriadError("TRIAD_CHOICE_INVALID", choice);
}
