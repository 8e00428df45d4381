/**
 * Calls a tool for a step. Each call is an effect. If the tool needs approval, a person is asked
 * first.
 *
 * Errors of the journal are not errors of the tool: they end the step and are not reported to the
 * model.
 */

import { isErrorCode, messageOf, type OnDoubt, TOOL_PREFIX, TriadError } from "@triad/protocol";
import type { ModelMessage } from "ai";
import { DROPPED_RESULT, isResult } from "../authoring/results/step-result.ts";
import type { RuledTool } from "../authoring/sdk-agent/sdk-tools.ts";
import { checkToolOptions } from "../authoring/tool-fields.ts";
import type { Tool, ToolCallOptions, Turn } from "../authoring/turn.ts";
import { callMarks, createMarks } from "../effects/call-marks.ts";
import { ALREADY_BEGUN, type EffectCall, type StepJournal } from "../effects/effect-call.ts";
import { isServerCall } from "../effects/outages.ts";
import { errorToRecord } from "../effects/thrown-error.ts";
import {
  applyApprovalRule,
  requestAnotherTry,
  requestApproval,
  type WantedCall,
} from "./approval.ts";
import { createCallLimiter, type LinePorts } from "./call-limits.ts";
import { digestCall, type EqualCalls } from "./equal-calls.ts";
import type { ModelOutput } from "./model-output.ts";
import type { CallObserver } from "./observe-call.ts";
import { type ResultFilePorts, storeResultFiles } from "./result-files.ts";
import type { CallFacts, ToolFacts } from "./tool-facts.ts";
import { askOnce, findToolQuestion, type GivenAnswer, runUntilQuestion } from "./tool-question.ts";
import { explainUnknownOutcome, judgeError, runWithin } from "./tool-timeout.ts";
import { createToolEnd, runUnrecorded } from "./unrecorded-call.ts";

export interface ToolPorts extends LinePorts, ResultFilePorts {
  readonly effects: StepJournal;
  readonly toolFacts: ToolFacts;
  readonly equalCalls: EqualCalls;
  /** The team's defaults. */
  readonly retriesUnansweredTool: boolean;
  readonly repeatsApprovedCall: boolean;
  readonly stepTurn: Turn;
  readonly observeCall: CallObserver;
  warn(message: string): void;
  /** @param toolCall the model's id for the call that has yielded this value */
  progress(toolCall: string, output: unknown): void;
}

export interface ToolUse extends WantedCall {
  /** Options that the AI SDK passes to the tool with its input. */
  readonly options?: Partial<ToolCallOptions>;
  readonly onDoubt?: OnDoubt | undefined;
  /** The tool's `messages`, unless `options` has them. Few tools read them. */
  readonly getMessages?: () => ModelMessage[];
  readonly modelOutput?: ModelOutput | undefined;
  /** Called if the result is that of an earlier call, to tell the model. */
  readonly onReused?: () => void;
  /** Called if a parallel call has changed these facts too, and one change is lost. */
  readonly onFactsLost?: (names: readonly string[]) => void;
  /** A person has approved this call. */
  readonly isApproved?: true;
}

/**
 * Returns the tool's result, recorded or new.
 * @throws ToolRefused, what the tool threw, and the journal's own errors
 */
export async function callTool(wanted: ToolUse, ports: ToolPorts): Promise<unknown> {
  const marks = createMarks();
  const result = await callMarks.run(marks, () => callMarked(wanted, ports));
  if (marks.isPrivate) ports.toolFacts.privateCalls.add(wanted.toolCallId);
  return result;
}

async function callMarked(wanted: ToolUse, ports: ToolPorts): Promise<unknown> {
  const { name, tool } = wanted;
  const problem = checkToolOptions(name, tool);
  if (problem !== undefined) throw new TriadError("TRIAD_STEP_INVALID", problem);
  if (tool.execute === undefined)
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `the tool "${name}" has no \`execute\`, so it can't be called`,
    );
  const ofEffects = (["undo", "limits"] as const).find((field) => tool[field] !== undefined);
  if (ofEffects !== undefined && tool.effect === false)
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `the tool "${name}" has \`${ofEffects}\`, but with \`effect: false\` its calls are not recorded; remove one of them`,
    );
  // Taken now, so that the tool gets the same facts after an approval.
  const facts = ports.toolFacts.next({ name, input: wanted.input, onLost: wanted.onFactsLost });
  if (tool.once === true) return callOnce(wanted, facts, ports);
  return makeCall(await approveIfNeeded(wanted, ports), facts, ports);
}

async function approveIfNeeded(wanted: ToolUse, ports: ToolPorts): Promise<ToolUse> {
  if (!(await needsApproval(wanted, ports))) return wanted;
  return { ...(await requestApproval(wanted, ports)), isApproved: true };
}

/** One yes allows one try, unless the author has said that a repeat is safe. */
function createSecondApproval(use: ToolUse, ports: ToolPorts): EffectCall["approveAgain"] {
  const { tool, onDoubt = tool.onDoubt, isApproved } = use;
  const mayRepeat = ports.repeatsApprovedCall || onDoubt !== undefined || tool.readOnly === true;
  return isApproved && !mayRepeat ? (id) => requestAnotherTry(use, id, ports) : undefined;
}

const digestUse = ({ name, input, known = input }: ToolUse): string => digestCall(name, known);

/**
 * Looks for an earlier result before the approval, so that nobody is asked in vain, and again after
 * it. Meanwhile a person may have changed the input, or another agent may have made the call.
 */
function callOnce(wanted: ToolUse, facts: CallFacts, ports: ToolPorts): Promise<unknown> {
  const { equalCalls, effects } = ports;
  const reuseOr = (stage: string, use: ToolUse, work: () => Promise<unknown>): Promise<unknown> =>
    equalCalls.enqueue(`${stage} ${digestUse(use)}`, async () => {
      const sought = { name: use.name, undo: createUndo(use.tool, ports.stepTurn) };
      const earlier = await equalCalls.find(sought, digestUse(use), effects, ports.signal());
      if (earlier === undefined) return work();
      if (earlier.modelOutput !== undefined) use.modelOutput?.restore(earlier.modelOutput);
      use.onReused?.();
      effects.endTool?.(use.toolCallId, () => createToolEnd(earlier.result));
      return earlier.result;
    });
  const call = (use: ToolUse): Promise<unknown> =>
    reuseOr("call", use, async () => {
      const result = await makeCall(use, facts, ports);
      equalCalls.keep(digestUse(use), result, use.modelOutput?.record);
      return result;
    }).catch(async (error: unknown) => {
      if (messageOf(error) !== ALREADY_BEGUN) throw error;
      // A step that began at level 5 has gone on after this error, and its replay must too.
      const { mayRetry } = error as { readonly mayRetry?: boolean };
      if (mayRetry && (await equalCalls.isFree(use.name, digestUse(use), effects, ports.signal())))
        return call(use);
      return reuseOr("call", use, () => Promise.reject(error));
    });
  if (!wanted.tool.needsApproval) return call(wanted);
  return reuseOr("approval", wanted, async () => call(await approveIfNeeded(wanted, ports)));
}

async function makeCall(use: ToolUse, facts: CallFacts, ports: ToolPorts): Promise<unknown> {
  const { name, tool, input, known = input, options = {}, toolCallId } = use;
  const { execute } = tool;
  const call = async (key: string): Promise<unknown> => {
    const stepSignal = options.abortSignal ?? ports.signal();
    const result = await ports.observeCall(name, known, () =>
      runWithin(tool.timeoutMs, stepSignal, (signal) => runExecute(key, signal)),
    );
    if (isResult(result)) ports.warn(DROPPED_RESULT);
    await use.modelOutput?.capture(input, result, (output) =>
      tool.effect === false || tool.type === "provider"
        ? output
        : storeResultFiles(output, name, ports),
    );
    return result;
  };
  const runExecute = async (key: string, abortSignal: AbortSignal): Promise<unknown> => {
    const { stepTurn: turn } = ports;
    const given = createToolOptions(use, { abortSignal, key, user: turn.user });
    // Not enumerable, so that a tool can still log or copy its options.
    Object.defineProperties(given, {
      facts: { get: facts.begin() },
      turn: { value: turn },
      runtimeContext: { get: () => turn.runtimeContext },
    });
    const run = (): Promise<unknown> =>
      readFinalResult(execute.call(tool, input as never, given), (output) =>
        ports.progress(toolCallId, output),
      );
    return ports.effects.aroundTool?.(use, given, run) ?? run();
  };
  if (tool.effect !== false) return callAsEffect(use, call, facts, ports);
  try {
    const result = await runUnrecorded(use, () => call(""), {
      reportsDoubt: !ports.retriesUnansweredTool && tool.readOnly !== true,
      approveAgain: createSecondApproval(use, ports),
      endsStep: (error) => endsStep(error, ports),
    });
    facts.keep(facts.changes() ?? {});
    ports.effects.endTool?.(toolCallId, () => createToolEnd(result));
    return result;
  } catch (error) {
    if (!ports.signal().aborted)
      ports.effects.endTool?.(toolCallId, () => ({ kind: "threw", error: errorToRecord(error) }));
    throw error;
  }
}

/** The second argument of `execute` and `needsApproval`. */
function createToolOptions<Extra extends object>(
  { options, toolCallId, getMessages }: ToolUse,
  extra: Extra,
): Extra & Pick<ToolCallOptions, "messages" | "context" | "toolCallId"> {
  let messages: ModelMessage[] | undefined = options?.messages;
  return {
    context: {},
    ...options,
    ...extra,
    toolCallId,
    get messages() {
      messages ??= getMessages?.() ?? [];
      return messages as never[];
    },
  };
}

async function callAsEffect(
  use: ToolUse,
  call: (key: string) => unknown,
  facts: CallFacts,
  ports: ToolPorts,
): Promise<unknown> {
  const { name, tool, input, known = input, onDoubt, toolCallId } = use;
  // Provider tools of the AI SDK have an `id` with another meaning.
  const ownId = tool.type === "provider" ? undefined : tool.id;
  const id = (typeof ownId === "function" ? ownId(input as never) : ownId) ?? use.id;
  const given: GivenAnswer[] = [];
  const policy = tool.onDoubt ?? onDoubt ?? "sameKey";
  const place = createLimiter(use, ports);
  // Most tools were written before Triad, and don't pass their key on.
  const isDefault = !ports.retriesUnansweredTool && !isServerCall(tool.execute);
  const reportsDoubt =
    tool.readOnly !== true && (isDefault || tool.timeoutMs !== undefined || tool.once === true);
  const isSingleTry = reportsDoubt && (tool.onDoubt ?? onDoubt) === undefined;
  const sharesKey = reportsDoubt && policy === "sameKey";
  const rule = tool.once === true ? "once" : sharesKey ? "sameKey" : undefined;
  const equality: EffectCall["equality"] =
    rule || tool.needsApproval ? { digest: digestUse(use), ...(rule && { rule }) } : undefined;
  for (let firstKey: string | undefined; ; ) {
    let isRepeat = false;
    const effect = {
      kind: "tool" as const,
      name: `${TOOL_PREFIX}${name}`,
      input:
        given.length === 0 ? known : { input: known, answers: given.map(({ value }) => value) },
      onDoubt: policy,
      toolCall: toolCallId,
      certain: (error: unknown) => judgeError(tool, error),
      isSingleTry,
      approveAgain: isSingleTry ? createSecondApproval(use, ports) : undefined,
      equality,
      // For the question whether a call in doubt has happened.
      ...(tool.answeredBy !== undefined && { answer: { answeredBy: "staff" as const } }),
      readOnly: tool.readOnly,
      isServerCall: isServerCall(tool.execute),
      undo: createUndo(tool, ports.stepTurn),
      facts,
      place,
      modelOutput: use.modelOutput,
      onRepeat() {
        isRepeat = true;
      },
      ...(id === undefined ? {} : { id: given.length === 0 ? id : `${id} ${given.length}` }),
    };
    const returned = await ports.effects.run(effect, (key) =>
      runUntilQuestion(given, policy === "repeat" ? key : (firstKey ?? key), call, isRepeat).catch(
        (error: unknown) => {
          throw reportsDoubt && !ports.signal().aborted && !endsStep(error, ports)
            ? explainUnknownOutcome(tool, error)
            : error;
        },
      ),
    );
    const asked = findToolQuestion(returned);
    if (asked === undefined) return returned;
    firstKey = asked.key;
    given.push({
      question: asked.question,
      value: await askOnce(asked.question, ports.effects),
    });
  }
}

function createLimiter(
  { name, tool: { limits: given }, input }: ToolUse,
  ports: ToolPorts,
): EffectCall["place"] {
  if (given === undefined) return undefined;
  const { facts, user } = ports.stepTurn;
  return createCallLimiter(
    name,
    typeof given?.key === "function"
      ? { ...given, key: given.key(input as never, { facts, user } as never) ?? "" }
      : given,
    ports,
  );
}

/** A call that only asked a person has done nothing. */
function createUndo(tool: Tool, turn: Turn): EffectCall["undo"] {
  const undo: ((result: never, key: string, call: object) => unknown) | undefined = tool.undo;
  const call = Object.defineProperty({}, "runtimeContext", { get: () => turn.runtimeContext });
  return (
    undo &&
    ((result, key) =>
      findToolQuestion(result) === undefined ? undo(result, key, call) : undefined)
  );
}

/**
 * A `needsApproval` function may depend on things that change. So its result is recorded and holds
 * for every start.
 */
async function needsApproval(use: ToolUse, ports: ToolPorts): Promise<boolean> {
  const { name, tool, input, known = input, id } = use;
  const { needsApproval: wanted, approvalRule } = tool as RuledTool;
  if (approvalRule !== undefined) {
    const call = createToolOptions(use, { turn: ports.stepTurn });
    return applyApprovalRule(use, () => approvalRule(input, call), ports.effects);
  }
  if (typeof wanted !== "function") return wanted === true;
  const effect = {
    kind: "note",
    name: "needsApproval",
    input: { tool: name, input: known },
    onDoubt: "sameKey",
    ...(id === undefined ? {} : { id }),
  } as const;
  const { facts, user } = ports.stepTurn;
  const given = createToolOptions(use, { facts, user }) as never;
  return (
    (await ports.effects.run(effect, async () => Boolean(await wanted(input as never, given)))) ===
    true
  );
}

/** Codes of errors of the journal, of the end of the step, and of wrong use by the author. */
const OF_THE_STEP: ReadonlySet<string> = new Set([
  "TRIAD_STEP_INVALID",
  "TRIAD_CANCELLED",
  "TRIAD_STEP_TIMEOUT",
  "TRIAD_DEADLINE",
  "TRIAD_NOT_AVAILABLE",
  "TRIAD_CONTEXT_KEY",
  "TRIAD_BODY_UNAVAILABLE",
  "TRIAD_EFFECT_MISMATCH",
  "TRIAD_EFFECTS_TOO_MANY",
  "TRIAD_EFFECTS_TOO_LARGE",
]);

/** Whether the error must end the step, whatever the tool's `onError` says. */
export function endsStep(error: unknown, { effects }: ToolPorts): boolean {
  if (effects.broken !== undefined) return true;
  return (
    typeof error === "object" &&
    error !== null &&
    "code" in error &&
    isErrorCode(error.code) &&
    OF_THE_STEP.has(error.code)
  );
}

/** Tools of the AI SDK may yield preliminary results. The last one counts. */
async function readFinalResult(result: unknown, show: (output: unknown) => void): Promise<unknown> {
  if (typeof result !== "object" || result === null || !(Symbol.asyncIterator in result))
    return result;
  let last: unknown;
  for await (const one of result as AsyncIterable<unknown>) {
    show(one);
    last = one;
  }
  return last;
}
