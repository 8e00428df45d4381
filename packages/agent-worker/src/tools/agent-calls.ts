/**
 * Implements `turn.call` and `turn.fanOut`, with which a step calls other agents. Each call is an
 * effect, so a step that starts again continues with the results that it already has.
 */

import type { Send } from "@triad/protocol";
import {
  checkValueSize,
  FACTS_ADVICE,
  type FactsDelta,
  type FileView,
  type Json,
  limits,
  TriadError,
  utf8Length,
} from "@triad/protocol";
import { checkBySchema, isSchema } from "../authoring/answer-schema.ts";
import { getApprover } from "../authoring/answered-by.ts";
import type {
  Called,
  Callee,
  CallOptions,
  FanOutCall,
  FanOutOptions,
  FanOutResult,
  Typed,
} from "../authoring/turn.ts";
import { wholeCharacters } from "../core/index.ts";
import type { SubagentCall } from "../effects/call.ts";
import { invalid, parseDeadline } from "./arguments.ts";
import { type CallPorts, RemoteCall } from "./remote-call.ts";
import { notCalled } from "./tool-question.ts";
import { parseOutput } from "./typed-answer.ts";

const AT_ONCE_DEFAULT = 16;
/** How much of an unusable answer its error quotes. */
const QUOTE_LENGTH_MAX = 500;

type AnyCall = CallOptions & Typed<unknown>;

interface CheckedCall {
  readonly callee: Callee;
  readonly options: AnyCall;
  readonly input: string;
  readonly deadlineMs: number | undefined;
  /** The address of a remote agent. Undefined for an agent of the team. */
  readonly address: URL | undefined;
  readonly isFanOut?: true;
}

export function callAgent(
  callee: Callee,
  options: AnyCall,
  ports: CallPorts,
): Promise<Called<unknown>> {
  const call = checkCall(callee, options, "turn.call");
  if (call.address === undefined) ports.callCount.planned++;
  return makeCall(call, ports);
}

/** Returns the output of the message's task. */
export async function callActor(
  { to, key, input }: Omit<Send, "id">,
  ports: CallPorts,
): Promise<string> {
  checkSize(`"${to}"`, input, undefined);
  const order = { to, actorKey: key, input, facts: {} };
  const call = { kind: "agent", name: "call", input: { to, key, input }, order } as const;
  ports.callCount.planned++;
  return (await runSubagentCall(call, ports)).output;
}

/** @param caller name of the function that the step called, for error messages */
function checkCall(callee: Callee, options: AnyCall, caller: string): CheckedCall {
  const { schema } = options;
  if (schema !== undefined && !isSchema(schema))
    throw invalid(caller, "`schema` must be a zod schema or another Standard Schema");
  const input = readCallInput(callee, options, caller);
  const deadlineMs =
    options.deadline === undefined ? undefined : parseDeadline(caller, options.deadline);
  return { callee, options, input, deadlineMs, address: parseAddress(callee, options, caller) };
}

/** Returns the input as text. @throws TriadError if it is missing, or it or the facts are too large */
export function readCallInput(
  callee: Callee,
  options: Pick<CallOptions, "input" | "facts">,
  caller: string,
): string {
  const input =
    typeof options.input === "string"
      ? wholeCharacters(options.input)
      : (JSON.stringify(options.input) ?? "");
  if (input === "") throw invalid(caller, "`input` is missing");
  const name = typeof callee === "string" ? `"${callee}"` : "an agent";
  checkSize(name, input, options.facts);
  return input;
}

async function makeCall(call: CheckedCall, ports: CallPorts): Promise<Called<unknown>> {
  const { options, input, deadlineMs, address } = call;
  const { id, schema, headers = {} } = options;
  const approver = getApprover(options);
  const result =
    address === undefined
      ? await runSubagentCall(buildSubagentCall(call, ports), ports)
      : await new RemoteCall({ address, input, headers, id, deadlineMs, approver }, ports).run();
  return schema === undefined
    ? result
    : { ...result, output: await parseCalledOutput(result, schema) };
}

async function runSubagentCall(call: SubagentCall, ports: CallPorts): Promise<Called> {
  const files: FileView[] = [];
  const onFiles: SubagentCall["onFiles"] = (attached) => files.push(...attached);
  const subagentCall = { ...call, onFiles };
  const result = (await ports.journal.run(subagentCall, notCalled)) as Called;
  if (files.length > 0) await ports.receiveFiles(result.task, files);
  return result;
}

/** Returns the address of a remote agent, or undefined for an agent of the team. */
function parseAddress(
  callee: Callee,
  { facts, budgetUsd }: CallOptions,
  caller: string,
): URL | undefined {
  if (typeof callee !== "string" || !/^https?:/i.test(callee)) return undefined;
  const address = URL.parse(callee);
  if (address === null) throw invalid(caller, "the agent's address is not a valid URL");
  if (address.username + address.password !== "")
    throw invalid(caller, "the address is recorded, so pass its password in `headers`");
  if (facts !== undefined || budgetUsd !== undefined)
    throw invalid(caller, "a remote agent can't get `facts` or `budgetUsd`");
  return address;
}

function buildSubagentCall(
  { callee, input, options, deadlineMs, isFanOut }: CheckedCall,
  ports: CallPorts,
): SubagentCall {
  const { id } = options;
  const to = typeof callee === "string" ? { to: callee } : { requires: callee.requires };
  const order = {
    ...to,
    input,
    facts: { ...ports.facts?.(), ...options.facts } as FactsDelta,
    ...(isFanOut && { withoutMessages: true as const }),
    ...(deadlineMs === undefined ? {} : { deadlineMs }),
    ...(options.budgetUsd === undefined ? {} : { budgetUsd: options.budgetUsd }),
  };
  return {
    kind: "agent",
    name: "call",
    input: {
      ...to,
      input,
      ...(options.facts === undefined ? {} : { facts: options.facts as Json }),
    },
    words: input,
    order,
    ...(id === undefined ? {} : { id }),
  };
}

/**
 * If the output does not fit the schema, the called agent is not asked again, because it may have
 * done something that must not happen twice.
 */
async function parseCalledOutput(
  { agent, task, output }: Called,
  schema: NonNullable<AnyCall["schema"]>,
): Promise<unknown> {
  const parsed = await parseOutput(output, schema);
  // If the output does not fit as JSON, the schema may describe a plain string.
  const checked = "value" in parsed ? parsed : await checkBySchema(output, schema);
  if ("value" in checked) return checked.value;
  const message = `the answer of agent "${agent}" (task ${task}) does not fit the schema: ${"problem" in parsed ? parsed.problem : checked.problem}`;
  throw new TriadError("TRIAD_OUTPUT_INVALID", message, {
    agent,
    task,
    output: output.slice(0, QUOTE_LENGTH_MAX),
  });
}

function checkSize(callee: string, input: string, facts: CallOptions["facts"]): void {
  checkValueSize(`The input of the call to ${callee} has`, utf8Length(input));
  const [bytes, bytesMax] = [utf8Length(JSON.stringify(facts ?? {})), limits.FACTS_BYTES_MAX];
  if (bytes <= bytesMax) return;
  const message = `the facts of the call to ${callee} have ${bytes} bytes; at most ${bytesMax} are allowed. ${FACTS_ADVICE}`;
  throw new TriadError("TRIAD_BODY_TOO_LARGE", message, { bytes, bytesMax });
}

/**
 * Starts the calls in order, `atOnce` at a time. Results are in the order of the list. All calls
 * are checked before the first one is paid for.
 */
export async function fanOut(
  calls: readonly FanOutCall[],
  options: FanOutOptions & Typed<unknown>,
  ports: CallPorts,
): Promise<FanOutResult<unknown>[]> {
  const { atOnce = AT_ONCE_DEFAULT, onError = "throw", schema } = options;
  if (!Array.isArray(calls)) throw invalid("turn.fanOut", "pass a list of calls");
  if (!Number.isSafeInteger(atOnce) || atOnce < 1)
    throw invalid("turn.fanOut", "`atOnce` must be a whole number of at least 1");
  const results: FanOutResult<unknown>[] = [];
  const queue: (CheckedCall & { readonly at: number })[] = [];
  const keepError = (at: number, error: unknown): void => {
    if (
      onError === "throw" ||
      !(error instanceof TriadError) ||
      error.code === "TRIAD_STEP_INVALID"
    )
      throw error;
    results[at] = { error: { code: error.code, message: error.message } };
  };
  for (const [at, call] of calls.entries()) {
    const { to, requires = {}, ...rest } = call as FanOutCall;
    try {
      const callOptions = schema === undefined ? rest : { ...rest, schema };
      queue.push({
        ...checkCall(to ?? { requires }, callOptions, "turn.fanOut"),
        at,
        isFanOut: true,
      });
    } catch (error) {
      keepError(at, error);
    }
  }
  reserveCalls(queue, ports);
  const work = async (): Promise<void> => {
    try {
      for (let call = queue.shift(); call !== undefined; call = queue.shift()) {
        try {
          results[call.at] = await makeCall(call, ports);
        } catch (error) {
          keepError(call.at, error);
        }
      }
    } finally {
      // After a failure, no further call begins.
      ports.callCount.planned -= countTeamCalls(queue.splice(0));
    }
  };
  await Promise.all(Array.from({ length: Math.min(atOnce, queue.length) }, work));
  return results;
}

const countTeamCalls = (calls: readonly CheckedCall[]): number =>
  calls.filter(({ address }) => address === undefined).length;

function reserveCalls(
  calls: readonly CheckedCall[],
  { callCount, countOtherEffects }: CallPorts,
): void {
  const max = limits.EFFECTS_MAX;
  const teamCalls = countTeamCalls(calls);
  const remoteCalls = calls.length - teamCalls;
  if (remoteCalls > max)
    throw invalid(
      "turn.fanOut",
      `at most ${max} calls of remote agents are allowed, not ${remoteCalls}`,
    );
  if (teamCalls > max)
    throw invalid("turn.fanOut", `at most ${max} calls are allowed, not ${teamCalls}`);
  const callsSoFar = callCount.planned + countOtherEffects();
  if (callsSoFar + teamCalls > max) {
    const message = `turn.fanOut: a step may make ${max} effects and calls. This one has made ${callsSoFar}, so hand off before it calls ${teamCalls} more`;
    throw new TriadError("TRIAD_EFFECTS_TOO_MANY", message);
  }
  callCount.planned += teamCalls;
}
