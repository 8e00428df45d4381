/**
 * In release 0.5.0, a member of an ensemble made its rounds with `turn.generate`. A step that began
 * in that way must also finish in that way, or its replay would not find its recorded calls.
 */
import { hash } from "node:crypto";
import { type Json, type ReleasedRound, releasedRound } from "@triad/protocol";
import type { AgentDefinition } from "../authoring/definition.ts";
import type { StepResult, Turn } from "../authoring/turn.ts";
import { countTokens, isIdentified, type RecordedEffect } from "../core/index.ts";
import { createAgentTools } from "../loop/agent-tools.ts";
import { selectNewestMessages } from "../loop/fit.ts";
import { findOwnRounds } from "../loop/own-rounds.ts";
import type { RequestInput, RoundContext, ToolSet } from "../loop/round-context.ts";
import type { ModelRequest } from "../model.ts";

/**
 * Whether the step began in the old way: it has a recorded model call without an id, which a
 * round's call always has. Call this after the guardrails, which may use `turn.generate` too.
 */
export function isReleasedMemberStep(unreached: readonly RecordedEffect[]): boolean {
  const modelCall = unreached.find(({ name }) => name === "generate");
  return modelCall !== undefined && !isIdentified(modelCall.like);
}

export async function runReleasedMemberStep(
  turn: Turn,
  { calls = [], roundsMax = 1, output: schema }: AgentDefinition,
  team: RoundContext["team"],
  ownTools: ToolSet,
): Promise<StepResult> {
  const executable = Object.entries(ownTools).filter(
    ([, tool]) => typeof tool.execute === "function",
  );
  const tools = {
    ...Object.fromEntries(executable),
    ...createAgentTools({ calls }, team, turn, () => undefined),
  };
  const { text, output = text } = await turn.generate({
    tools,
    roundsMax,
    ...(schema && { schema }),
  });
  return turn.finish({ output });
}

/** The fields by which recorded answers and test scripts recognize a member's request in 0.5.0. */
export function buildReleasedMemberFields({
  history,
  dispatch,
  instructions,
  contextTokens,
}: RequestInput): Pick<ModelRequest, "key" | "messages" | "rounds"> {
  const own = findOwnRounds(history, dispatch).entries;
  const before = { ...history, entries: history.entries.filter((entry) => !own.includes(entry)) };
  const room = Math.max(1, Math.floor((contextTokens - countTokens(instructions)) / 2));
  const messages = selectNewestMessages(before, dispatch, undefined, room) as Json[];
  const rounds = own.map((entry) => releasedRound(entry.messages) as ReleasedRound);
  return { key: hash("sha256", JSON.stringify(messages), "hex"), messages, rounds };
}
