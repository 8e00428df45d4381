/**
 * Runs a tool as an effect (a recorded call), so that a replay gets the recorded result instead of
 * calling the tool again. The tool's options, such as retries, timeout and undo, are translated
 * into those of the effect.
 *
 * A tool may ask a person, and its function can't stay in memory for days. So the question ends
 * that run of the tool. After the answer, the tool runs again from its first line as another
 * effect, and gets the answers so far (tool-question.ts).
 *
 * `onDoubt` is the policy for a call whose outcome is unknown: repeat it with the same idempotency
 * key ("sameKey"), repeat it with a new key ("repeat"), or ask a person ("ask").
 */
import { TOOL_PREFIX } from "@triad/protocol";
import type { Tool, Turn } from "../authoring/turn.ts";
import type { EffectCall } from "../effects/effect-call.ts";
import { prefixUnknownOutcome } from "../effects/outcome/unknown-outcome.ts";
import { isServerCall } from "../effects/retry/outages.ts";
import { CallTimeout } from "../effects/timeouts/call-timeouts.ts";
import type { CheckedTurn } from "../effects/waits/wait-checks.ts";
import { createCallLimiter } from "./call-limits.ts";
import type { CallFacts } from "./tool-facts.ts";
import { askOnce, findToolQuestion, type GivenAnswer, runUntilQuestion } from "./tool-question.ts";
import { explainUnknownOutcome } from "./tool-timeout.ts";
import {
  createSecondApproval,
  describeApproval,
  digestUse,
  endsStep,
  type ToolPorts,
  type ToolUse,
} from "./tool-use.ts";
import { listReceivedSignals } from "./wait-for-signal.ts";

/**
 * Returns the result of the tool's first run that asks no new question.
 * @param call executes the tool with an idempotency key. A replay of a recorded run skips it
 */
export async function callAsEffect(
  use: ToolUse,
  call: (key: string) => unknown,
  facts: CallFacts,
  ports: ToolPorts,
): Promise<unknown> {
  const { tool, input, known: recordedInput = input } = use;
  // Provider tools of the AI SDK have an `id` with another meaning.
  const toolId = tool.type === "provider" ? undefined : tool.id;
  const id = (typeof toolId === "function" ? toolId(input as never) : toolId) ?? use.id;
  const sharedOptions = { ...describeEffect(use, ports), facts };
  // If the call may have taken effect, the model must learn that from the error, or it would simply
  // call the tool again.
  const rethrowWithExplanation = (error: unknown): never => {
    const isReported =
      error instanceof CallTimeout ? !tool.readOnly : reportsUnknownOutcome(tool, ports);
    const isForModel = isReported && !ports.signal().aborted && !endsStep(error, ports);
    throw isForModel ? explainUnknownOutcome(tool, error) : error;
  };

  const answers: GivenAnswer[] = [];
  for (let firstKey: string | undefined; ; ) {
    let isRepeat = false;
    const effect: EffectCall = {
      ...sharedOptions,
      input:
        answers.length === 0
          ? recordedInput
          : { input: recordedInput, answers: answers.map(({ value }) => value) },
      ...(id === undefined ? {} : { id: answers.length === 0 ? id : `${id} ${answers.length}` }),
      onRepeat() {
        isRepeat = true;
      },
    };
    const result = await ports.effects.run(effect, (effectKey) => {
      // The runs after a question reuse the first run's idempotency key, unless the policy is
      // "repeat".
      const key = effect.onDoubt === "repeat" ? effectKey : (firstKey ?? effectKey);
      const run = (): Promise<unknown> => runUntilQuestion(answers, key, call, isRepeat, ports);
      return runAndPublish(use, facts, run).catch(rethrowWithExplanation);
    });
    const toolQuestion = findToolQuestion(result);
    if (toolQuestion === undefined) {
      for (const seq of listReceivedSignals(answers))
        (ports.stepTurn as CheckedTurn).waitChecks?.noteSignalOfTool(use, seq);
      return result;
    }
    firstKey = toolQuestion.key;
    const { question, like, position } = toolQuestion;
    answers.push({ question, like, position, value: await askOnce(question, ports.effects) });
  }
}

/**
 * Runs the tool, and then shows its changes of facts to other calls. If a `readOnly` tool's change
 * conflicts with another call's, the tool runs again after the other calls.
 */
async function runAndPublish(
  { tool, ordered }: ToolUse,
  facts: CallFacts,
  run: () => Promise<unknown>,
): Promise<unknown> {
  let result = await run();
  const hasFinalResult = (): boolean => findToolQuestion(result) === undefined;
  if (tool.readOnly === true && ordered !== undefined && hasFinalResult() && facts.hasChanges()) {
    facts.propose();
    await ordered.awaitOthers();
    if (facts.findCollisions().length > 0) result = await run();
  }
  if (hasFinalResult()) facts.publish();
  return result;
}

/** Whether the model is told that the outcome is unknown when a call gets no response. */
function reportsUnknownOutcome(tool: Tool, { defaults }: ToolPorts): boolean {
  // Most tools were not written for Triad, and don't pass their idempotency key on.
  const isDefault = !defaults.retriesUnansweredTool && !isServerCall(tool.execute);
  return (
    tool.readOnly !== true && (isDefault || tool.timeoutMs !== undefined || tool.once === true)
  );
}

/** The tools of an MCP server need none, because their step waits for the server instead. */
function hasDefaultRetries(tool: Tool, { defaults }: ToolPorts): boolean {
  if (tool.readOnly !== true || tool.retry !== undefined) return false;
  return (
    tool.retryForMs !== undefined || (defaults.unifiesCallRules && !isServerCall(tool.execute))
  );
}

/** What all runs of the tool have in common. */
function describeEffect(use: ToolUse, ports: ToolPorts): Omit<EffectCall, "input"> {
  const { name, tool, toolCallId } = use;
  const chosenPolicy = tool.onDoubt ?? use.onDoubt;
  const isNeverRepeated = reportsUnknownOutcome(tool, ports) && chosenPolicy === undefined;
  return {
    kind: "tool",
    name: `${TOOL_PREFIX}${name}`,
    onDoubt: chosenPolicy ?? "sameKey",
    toolCall: toolCallId,
    certain: (error) => tool.certain?.(error),
    prefixUnknownOutcome: (error) =>
      tool.onError === "fail" || endsStep(error, ports) ? error : prefixUnknownOutcome(error),
    isNeverRepeated,
    retry: tool.retry,
    retryForMs: tool.retryForMs,
    defaultRetries: hasDefaultRetries(tool, ports) ? { of: "read" } : undefined,
    approval: describeApproval(use),
    onKeyNotes: use.onKeyNotes,
    onRun: use.onRun,
    onRecord: use.onRecord,
    key: use.key,
    ...use.content,
    endsAtTimeout: chosenPolicy === undefined && tool.readOnly !== true,
    timeoutMs: tool.timeoutMs,
    ...createSecondApproval(use, ports),
    equality: describeEquality(use),
    edit: use.edit,
    // An operator answers the question whether a call with an unknown outcome has happened.
    ...(tool.answeredBy !== undefined && { answer: { answeredBy: "staff" } }),
    readOnly: tool.readOnly,
    isServerCall: isServerCall(tool.execute),
    undo: createUndo(tool, ports.stepTurn),
    acquireSlot: createLimiter(use, ports),
    modelOutput: use.modelOutput,
    ordered: use.ordered,
  };
}

/** Whether an equal call gets this call's idempotency key after an unknown outcome. */
export function sharesKey(use: ToolUse): boolean {
  const { tool } = use;
  const { onDoubt = use.onDoubt } = tool;
  // An MCP server gets no key.
  return tool.readOnly !== true && onDoubt !== "repeat" && !isServerCall(tool.execute);
}

/**
 * Describes how later calls with the same input are deduplicated: "once" reuses this call's result,
 * and "sameKey" reuses its idempotency key after an unknown outcome.
 */
function describeEquality(use: ToolUse): EffectCall["equality"] {
  const { tool } = use;
  const rule = tool.once === true ? "once" : sharesKey(use) ? "sameKey" : undefined;
  if (rule === undefined && !tool.needsApproval) return undefined;
  return {
    digest: (rule === "sameKey" && use.keyDigest) || digestUse(use),
    ...(rule && { rule }),
    ...(tool.needsApproval && { mayNeedApproval: true }),
  };
}

function createLimiter(
  { name, tool: { limits: toolLimits }, input }: ToolUse,
  ports: ToolPorts,
): EffectCall["acquireSlot"] {
  if (toolLimits === undefined) return undefined;
  const { facts, user } = ports.stepTurn;
  return createCallLimiter(
    name,
    typeof toolLimits?.key === "function"
      ? { ...toolLimits, key: toolLimits.key(input as never, { facts, user } as never) ?? "" }
      : toolLimits,
    ports,
  );
}

/** Wraps the tool's `undo`. A run that ended with a question to a person is not undone. */
export function createUndo(tool: Tool, turn: Turn): EffectCall["undo"] {
  const undo: ((result: never, key: string, call: object) => unknown) | undefined = tool.undo;
  const call = Object.defineProperty({}, "runtimeContext", { get: () => turn.runtimeContext });
  return (
    undo &&
    ((result, key) =>
      findToolQuestion(result) === undefined ? undo(result, key, call) : undefined)
  );
}
