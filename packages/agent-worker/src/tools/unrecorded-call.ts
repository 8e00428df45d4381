/**
 * Runs a tool with `effect: false`. The tool itself is not recorded, but the effects inside it are,
 * and they follow the rules for tools: the model is told if an outcome is unknown, and a repeated
 * call keeps its idempotency key.
 */

import { type EffectOutcome, messageOf } from "@triad/protocol";
import type { OwnCall, RulesOfTool } from "../effects/call.ts";
import { type EnclosingTool, enclosingTool, skillTools } from "../effects/enclosing-tool.ts";
import { OutcomeUnknown } from "../effects/errors/unknown-outcome.ts";
import { serializeInput } from "../effects/input/call-input.ts";
import { ToolRefused } from "./approval.ts";
import { describeInnerWrite, digestCall } from "./equal-calls.ts";
import { asJson } from "./json-value.ts";
import type { ToolUse } from "./tool-use.ts";

interface InnerRules {
  readonly rules: RulesOfTool;
  endsStep(error: unknown): boolean;
}

/** The result is kept only for the chat UI and for notes. A replay does not need it. */
const RESULT_LENGTH_MAX = 16_000;

export async function runUnrecorded(
  use: ToolUse,
  execute: () => Promise<unknown>,
  { rules, endsStep }: InnerRules,
): Promise<unknown> {
  const { name, tool, input, known: recordedInput = input, toolCallId } = use;
  // The effects of a nested tool count for the outermost one.
  if (enclosingTool.getStore() !== undefined) return execute();
  const describeEquality = (call: OwnCall): RulesOfTool["equality"] => {
    const content = call.id ?? serializeInput(call.name, call.input).value;
    return {
      digest: digestCall(name, [recordedInput, call.name, content]),
      rule: "sameKey",
      inner: describeInnerWrite(digestCall(name, recordedInput), content, call.id !== undefined),
    };
  };
  const enclosing: EnclosingTool = {
    name,
    input: asJson(recordedInput),
    toolCallId,
    digest: tool.needsApproval ? digestCall(name, recordedInput) : undefined,
    callsSkill: skillTools.has(tool),
    isReadOnly: tool.readOnly === true,
    hasUnknownOutcome: false,
    applyRules(call) {
      const { readOnly, onDoubt } = call.options;
      if (rules.isReadOnly || readOnly === true || onDoubt === "repeat") return { ...call, rules };
      return { ...call, rules: { ...rules, equality: describeEquality(call) } };
    },
  };
  try {
    return await enclosingTool.run(enclosing, execute);
  } catch (error) {
    const isExplained = error instanceof ToolRefused || endsStep(error);
    throw !enclosing.isReadOnly && enclosing.hasUnknownOutcome && !isExplained
      ? new OutcomeUnknown(error)
      : error;
  }
}

export function createToolEnd(result: unknown): EffectOutcome {
  const json = stringifyResult(result);
  const truncated = `${json.slice(0, RESULT_LENGTH_MAX).toWellFormed()}…`;
  return {
    kind: "returned",
    value: json.length <= RESULT_LENGTH_MAX ? json : JSON.stringify(truncated),
  };
}

/** The tool has run, so a result such as a circular object must not make it fail. */
function stringifyResult(result: unknown): string {
  try {
    return JSON.stringify(asJson(result));
  } catch (error) {
    return JSON.stringify(`The result can't be shown: ${messageOf(error)}`);
  }
}
