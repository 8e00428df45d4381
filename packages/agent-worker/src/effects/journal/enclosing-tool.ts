/**
 * A tool with `effect: false` has no record. So each effect inside it names the tool's call, and
 * the cluster can tell a model that this call has begun.
 */

import { ASK, type EffectIntended, type Json, type KindName, limits } from "@triad/protocol";
import { StepStorage } from "../../step-storage.ts";
import type { EffectCall } from "../effect-call.ts";

export interface EnclosingTool {
  readonly name: string;
  readonly input: Json;
  readonly toolCallId: string;
  readonly digest: string | undefined;
  /** Triad has made it for a skill in `calls`. */
  readonly callsSkill: boolean;
  readonly isReadOnly: boolean;
  /** Gives a `turn.effect` inside it the rules of a tool. @param hasPolicy it has its own `onDoubt` */
  applyRules(call: EffectCall, hasPolicy: boolean): EffectCall;
  /** An effect inside it has failed, and may have happened. */
  hasUnknownOutcome: boolean;
}

export const enclosingTool: StepStorage<EnclosingTool> = new StepStorage();

/** The tools that Triad has made for skills in `calls`. An author's tool may have such a name too. */
export const skillTools: WeakSet<object> = new WeakSet();

/** These stand for a call of their own, or do nothing. */
const UNMARKED: ReadonlySet<KindName | undefined> = new Set<KindName>([
  "tool",
  "approval",
  "browser",
  "note",
  "data",
]);
/** No note shows more. */
const INPUT_LENGTH_MAX = 512;

export function describeEnclosingTool({
  kind,
  order,
  parent,
}: EffectCall): EffectIntended["inTool"] {
  const tool = enclosingTool.getStore();
  if (tool === undefined || UNMARKED.has(kind) || parent !== undefined) return undefined;
  const { name, input, toolCallId, digest } = tool;
  // The tools for an agent's `calls` are known by the call of that agent or skill.
  if (order !== undefined && (tool.callsSkill || name === ASK + order.to)) return undefined;
  return {
    name,
    arguments: JSON.stringify(input).slice(0, INPUT_LENGTH_MAX).toWellFormed(),
    toolCall: toolCallId.slice(0, limits.KEY_LENGTH_MAX),
    ...(digest !== undefined && { digest }),
  };
}

/** The code is about to get the error of a call that may have happened. */
export function noteUnknownOutcomeInTool({ kind, readOnly }: EffectCall): void {
  const tool = enclosingTool.getStore();
  if (tool !== undefined && kind === "effect" && readOnly !== true) tool.hasUnknownOutcome = true;
}
