/**
 * A tool with `effect: false` has no record of its own. So each effect inside it names the tool's
 * call, which lets the cluster tell a model that this call has begun.
 */

import { ASK, type EffectIntended, type Json, type KindName, limits } from "@triad/protocol";
import { StepStorage } from "../step-storage.ts";
import type { EffectCall, OwnCall } from "./call.ts";

export interface EnclosingTool {
  readonly name: string;
  readonly input: Json;
  readonly toolCallId: string;
  readonly digest: string | undefined;
  /** Triad has generated this tool for a skill in the agent's `calls`. */
  readonly callsSkill: boolean;
  readonly isReadOnly: boolean;
  /** Gives a `turn.effect` inside the tool the rules of a tool call. */
  applyRules(call: OwnCall): OwnCall;
  /** An effect inside the tool has thrown, and may have happened. */
  hasUnknownOutcome: boolean;
}

export const enclosingTool: StepStorage<EnclosingTool> = new StepStorage();

/**
 * The tools that Triad has made for skills in `calls`. An author's tool may have such a name too.
 */
export const skillTools: WeakSet<object> = new WeakSet();

/**
 * These kinds never name their enclosing tool. They are tool calls themselves, or have no side
 * effect.
 */
const EXEMPT_KINDS: ReadonlySet<KindName | undefined> = new Set<KindName>([
  "tool",
  "approval",
  "browser",
  "note",
  "data",
]);
/** A model is never shown more of a tool's input than this. */
const INPUT_LENGTH_MAX = 512;

/** The id of a tool's call, as the records inside it have it. */
export const toRecordedId = (toolCallId: string): string =>
  toolCallId.slice(0, limits.KEY_LENGTH_MAX);

export function describeEnclosingTool(
  tool: EnclosingTool,
  call: EffectCall,
): EffectIntended["inTool"] {
  if (EXEMPT_KINDS.has(call.kind)) return undefined;
  const { name, input, toolCallId, digest } = tool;
  // A tool that was generated for `calls` needs no mention, because the subagent's call identifies
  // it.
  if (call.kind === "agent" && (tool.callsSkill || name === ASK + call.order.to)) return undefined;
  return {
    name,
    arguments: JSON.stringify(input).slice(0, INPUT_LENGTH_MAX).toWellFormed(),
    toolCall: toRecordedId(toolCallId),
    ...(digest !== undefined && { digest }),
  };
}

/** The code is about to get the error of a call that may have happened. */
export function noteUnknownOutcomeInTool(call: EffectCall): void {
  const tool = enclosingTool.getStore();
  if (tool !== undefined && call.kind === "effect" && call.options.readOnly !== true)
    tool.hasUnknownOutcome = true;
}
