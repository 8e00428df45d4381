/**
 * Implements `turn.waitFor`. The cluster delivers the signals of a name in order, each as the
 * result of one effect. Their data is validated here, because only the author's own schema knows
 * all its rules.
 */
import {
  type AnswerRules,
  isSignalName,
  limits,
  type ReceivedSignal,
  SIGNAL_NAME_RULE,
  type SignalWait,
  TriadError,
} from "@triad/protocol";
import { checkBySchema, isSchema } from "../authoring/answer-schema.ts";
import type { WaitForOptions } from "../authoring/turn.ts";
import type { SleepCall } from "../effects/call.ts";
import type { StepJournal } from "../effects/journal/ports.ts";
import { invalid, parseDeadline } from "./arguments.ts";
import { askFromTool, type GivenAnswer, isInRecordedTool, notCalled } from "./tool-question.ts";

const METHOD = "turn.waitFor";

/** @param onReceive gets the `seq` of the signal that the wait is about to return */
export async function waitForSignal(
  name: string,
  options: WaitForOptions,
  journal: StepJournal,
  onReceive: (seq: number) => void,
): Promise<unknown> {
  const { schema, otherwise } = options;
  if (!isSignalName(name)) throw invalid(METHOD, `the name must be ${SIGNAL_NAME_RULE}`);
  if (schema !== undefined && !isSchema(schema))
    throw invalid(METHOD, "`schema` must be a zod schema or another Standard Schema");
  const rules = buildDeadlineRules(options);
  for (let wait: SignalWait = { name, after: 0 }; ; ) {
    const call = createWaitCall(wait, rules);
    const received = (await (askFromTool(call) ??
      journal.run(call, notCalled))) as ReceivedSignal | null;
    if (received === null) {
      if (otherwise !== undefined) return otherwise;
      throw new TriadError("TRIAD_SIGNAL_LATE", `the deadline ended the ${call.question}`);
    }
    const { seq, data, until } = received;
    const checked = schema === undefined ? { value: data } : await checkBySchema(data, schema);
    if ("value" in checked) {
      onReceive(seq);
      return checked.value;
    }
    const misfit = checked.problem.slice(0, limits.SIGNAL_MISFIT_LENGTH_MAX).toWellFormed();
    wait = { name, after: seq, misfit, ...(until !== undefined && { until }) };
  }
}

/** Returns the `seq` of the signals among a tool's answers, without those that did not fit. */
export function listReceivedSignals(answers: readonly GivenAnswer[]): readonly number[] {
  return answers
    .flatMap(({ question, value }) =>
      question.signal && value ? [(value as ReceivedSignal).seq] : [],
    )
    .filter((seq) => !answers.some(({ question }) => question.signal?.after === seq));
}

/**
 * At its deadline, the effect fails, so that a retry of the task waits again. It returns null
 * instead if there is an `otherwise`, and in a recorded tool, whose code could not catch that
 * failure.
 */
function buildDeadlineRules({ deadline, otherwise }: WaitForOptions): AnswerRules {
  if (deadline === undefined) {
    if (otherwise !== undefined) throw invalid(METHOD, "`otherwise` needs a `deadline`");
    return {};
  }
  const withinMs = parseDeadline(METHOD, deadline);
  return otherwise !== undefined || isInRecordedTool()
    ? { withinMs, otherwise: "null" }
    : { withinMs };
}

function createWaitCall(signal: SignalWait, answer: AnswerRules): SleepCall {
  const { name, after, misfit } = signal;
  const why = misfit === undefined ? "" : `, after one that did not fit (${misfit})`;
  return {
    kind: "sleep",
    name: limits.SIGNAL_WAIT,
    input: { name, after },
    question: `wait for the signal "${name}"${why}`,
    signal,
    answer,
    onDoubt: "ask",
  };
}
