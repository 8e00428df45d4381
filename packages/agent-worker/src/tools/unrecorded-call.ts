/**
 * Runs a tool with `effect: false`. The tool itself is not recorded, but the effects inside it are,
 * and they follow the rules for tools: the model is told if an outcome is unknown, and a repeated
 * call keeps its idempotency key.
 */

import type { EffectOutcome } from "@triad/protocol";
import { messageOf } from "@triad/protocol";
import type { EffectCall } from "../effects/effect-call.ts";
import {
  type EnclosingTool,
  enclosingTool,
  skillTools,
} from "../effects/journal/enclosing-tool.ts";
import { OutcomeUnknown } from "../effects/outcome/unknown-outcome.ts";
import { serializeInput } from "../effects/replay/input-digest.ts";
import { ToolRefused } from "./approval.ts";
import { digestCall } from "./equal-calls.ts";
import { asJson } from "./json-value.ts";
import { describeApproval, type SecondApproval, type ToolUse } from "./tool-use.ts";

interface InnerRules {
  readonly secondApproval: SecondApproval | undefined;
  /** Whether the model is told that the outcome is unknown when a call gets no response. */
  readonly reportsUnknownOutcome: boolean;
  endsStep(error: unknown): boolean;
}

/** The result is kept only for the chat UI and for notes. A replay does not need it. */
const RESULT_LENGTH_MAX = 16_000;

export async function runUnrecorded(
  use: ToolUse,
  execute: () => Promise<unknown>,
  { reportsUnknownOutcome, secondApproval, endsStep }: InnerRules,
): Promise<unknown> {
  const { name, tool, input, known: recordedInput = input, toolCallId, edit, onKeyNotes } = use;
  // The effects of a nested tool count for the outermost one.
  if (enclosingTool.getStore() !== undefined) return execute();
  const digestEffect = (call: EffectCall): string =>
    digestCall(name, [
      recordedInput,
      call.name,
      call.id ?? serializeInput(call.name, call.input).value,
    ]);
  const enclosing: EnclosingTool = {
    name,
    input: asJson(recordedInput),
    toolCallId,
    digest: tool.needsApproval ? digestCall(name, recordedInput) : undefined,
    callsSkill: skillTools.has(tool),
    isReadOnly: tool.readOnly === true,
    hasUnknownOutcome: false,
    // Gives an effect inside the tool the tool's approval and rules. `hasPolicy` says that the
    // effect has its own `onDoubt`, the policy for an unknown outcome.
    applyRules(innerCall, hasPolicy) {
      const approval = describeApproval(use, hasPolicy || innerCall.readOnly === true);
      const call = { ...innerCall, approval, onKeyNotes };
      if (tool.readOnly === true || call.readOnly === true || call.onDoubt === "repeat")
        return { ...call, edit, isUnwatched: tool.readOnly === true };
      const retryApproval =
        secondApproval && !hasPolicy
          ? { ...secondApproval, isNeverRepeated: !secondApproval.repeatsAfterCrash }
          : {};
      return {
        ...call,
        ...retryApproval,
        edit,
        equality: { digest: digestEffect(call), rule: "sameKey" },
      };
    },
  };
  try {
    return await enclosingTool.run(enclosing, execute);
  } catch (error) {
    const isExplained = error instanceof ToolRefused || endsStep(error);
    throw reportsUnknownOutcome && enclosing.hasUnknownOutcome && !isExplained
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
