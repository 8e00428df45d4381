/**
 * Implements `turn.start` and `turn.cancel`. Each is a write with a record of its own. Inside a
 * recorded tool or an effect, nothing else can be recorded, so the command is simply sent again
 * whenever that code runs again. The cluster recognizes a repeated start by its keys.
 */

import {
  type CommandResult,
  type Dispatch,
  errorFromBody,
  type FactsDelta,
  isId,
  type Json,
  type TaskStatus,
  TriadError,
  utf8Length,
} from "@triad/protocol";
import type { CancelBackground, StartBackground } from "@triad/protocol/internal";
import { parseInput } from "../../authoring/input/parse-input.ts";
import type { AnswerSchema, BackgroundOptions, Callee } from "../../authoring/turn.ts";
import { COMMAND_BYTES } from "../../command-bytes.ts";
import type { OwnCall } from "../../effects/call.ts";
import { type CallMarks, callMarks } from "../../effects/call-marks.ts";
import { enclosingTool } from "../../effects/enclosing-tool.ts";
import { createEffectKey, hashJson } from "../../effects/input/call-input.ts";
import type { EffectJournal } from "../../effects/journal/effect-journal.ts";
import { isInReadOnlyCall } from "../../effects/read-only-call.ts";
import type { EffectRecorder } from "../../ports.ts";
import { readCallInput } from "../../tools/agent-calls.ts";
import { invalid, parseTime } from "../../tools/arguments.ts";
import { asJson } from "../../tools/json-value.ts";

const START_EFFECT = "turn.start";
const CANCEL_EFFECT = "turn.cancel";
/** Coordinators of an earlier level can't decode the commands. */
const LEVEL = 10;
/** Enough to tell the starts of one request apart. Their owner's record stores the keys. */
const KEY_LENGTH = 16;

export interface BackgroundPorts {
  readonly dispatch: Dispatch;
  readonly journal: EffectJournal;
  readonly recorder: EffectRecorder;
  /** The facts that this step has changed, and that the cluster does not have yet. */
  facts(): FactsDelta;
  /** The schema of an agent's typed input, if it has one. */
  findSchema(agent: string): AnswerSchema<unknown> | undefined;
  /** The time that "tomorrow" counts from. It is the same in a replay. */
  nowMs(): number;
}

/** For each run of a call's code: how often it has started a task of each name. */
const startCounts = new WeakMap<CallMarks, Map<string, number>>();
let commandCounter = 0;

export async function startTask(
  callee: Callee,
  options: BackgroundOptions,
  ports: BackgroundPorts,
): Promise<string> {
  const problem = findProblem(callee, options ?? {});
  if (problem !== undefined) throw invalid(START_EFFECT, problem);
  const input = readCallInput(callee, options ?? {}, START_EFFECT);
  const { facts, startAt, report, id } = options;
  const time = parseStartTime(startAt, ports);
  const target = typeof callee === "string" ? { to: callee } : { requires: callee.requires };
  const untimed = { ...target, input, facts, report: report || undefined };
  const content = asJson({ ...untimed, startAt });
  // As for a sleep, code such as "now plus ten minutes" gives another date in each run.
  const stableContent = startAt instanceof Date ? asJson(untimed) : content;

  const send = async (keys: readonly string[]): Promise<string> => {
    if (typeof callee === "string") await checkInput(callee, input, ports);
    const order = { ...target, input, facts: asJson({ ...ports.facts(), ...facts }) as FactsDelta };
    const fields = { keys, order, ...time, ...(report === true && { report }), assign: [] };
    const { task } = await propose({ type: "StartBackground", ...fields }, START_EFFECT, ports);
    return task as string;
  };
  const running = callMarks.getStore();
  if (running?.call !== undefined) {
    const names =
      id === undefined
        ? [`exact ${hashJson(content)}`, `stable ${ports.journal.hashStable(stableContent)}`]
        : [`id ${id}`];
    return send(createKeys(running, countStarts(running, names), ports.dispatch));
  }
  const call = { input: content, stableInput: stableContent, ...(id !== undefined && { id }) };
  const sendOwn = (): Promise<string> =>
    send(createKeys(callMarks.getStore() as CallMarks, [START_EFFECT], ports.dispatch));
  return (await recordWrite({ name: START_EFFECT, ...call }, sendOwn, ports)) as string;
}

function findProblem(callee: Callee, { facts, report }: BackgroundOptions): string | undefined {
  if (isInReadOnlyCall())
    return "a start is a write, and a `readOnly` call may be repeated; remove `readOnly` from the tool or effect";
  if (typeof callee !== "string" && typeof callee?.requires !== "object")
    return "it takes the name of an agent, or `{ requires }`";
  if (typeof callee === "string" && /^https?:/i.test(callee))
    return "it takes an agent of the team; let that one call the remote agent";
  if (facts !== undefined && (typeof facts !== "object" || Array.isArray(facts)))
    return "`facts` must be an object";
  if (report !== undefined && typeof report !== "boolean") return "`report` must be true or false";
  return undefined;
}

export async function cancelTask(task: string, ports: BackgroundPorts): Promise<TaskStatus> {
  if (typeof task !== "string" || !isId(task))
    throw new TriadError("TRIAD_TASK_NOT_FOUND", `${CANCEL_EFFECT}: this is not the id of a task`);
  const send = async (): Promise<unknown> =>
    (await propose({ type: "CancelBackground", started: task }, CANCEL_EFFECT, ports)).status;
  const isInCall = callMarks.getStore()?.call !== undefined;
  const call = { name: CANCEL_EFFECT, input: { task } };
  return (await (isInCall ? send() : recordWrite(call, send, ports))) as TaskStatus;
}

function recordWrite(
  call: Pick<OwnCall, "name" | "input" | "stableInput" | "id">,
  send: () => Promise<unknown>,
  { journal }: BackgroundPorts,
): Promise<unknown> {
  const options = { onDoubt: "sameKey" } as const;
  const write: OwnCall = { ...call, kind: "effect", options, skipsDefaultRetries: true };
  return journal.run(enclosingTool.getStore()?.applyRules(write) ?? write, send);
}

/** The agent parses its input again. But nobody waits for it, so its error could go unnoticed. */
async function checkInput(agent: string, input: string, ports: BackgroundPorts): Promise<void> {
  const schema = ports.findSchema(agent);
  const parsed = schema && (await parseInput(input, schema));
  if (parsed === undefined || "value" in parsed) return;
  const message = `${START_EFFECT}: the input does not fit the schema of agent "${agent}": ${parsed.problem}`;
  throw new TriadError("TRIAD_INPUT_INVALID", message);
}

function parseStartTime(
  startAt: BackgroundOptions["startAt"],
  { nowMs }: BackgroundPorts,
): Pick<StartBackground, "startAt" | "startInMs"> {
  if (startAt === undefined) return {};
  const time = parseTime(START_EFFECT, "`startAt`", startAt, nowMs);
  return "at" in time ? { startAt: Math.max(0, time.at) } : { startInMs: time.inMs };
}

/** Equal starts of one run are told apart by their order. Other starts may come in any order. */
function countStarts(running: CallMarks, names: readonly string[]): readonly Json[] {
  const counts = startCounts.get(running) ?? new Map<string, number>();
  startCounts.set(running, counts);
  return names.map((name) => {
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    return [name, count];
  });
}

/**
 * A call that runs again keeps its idempotency key or its record, but not always both. A model's
 * repeat has a new record, and a retry after a rejected request has a new key. So both name the start.
 */
function createKeys(
  { call }: CallMarks,
  names: readonly Json[],
  dispatch: Dispatch,
): readonly string[] {
  const callKeys = call ? new Set([call.key, createEffectKey(dispatch, call.n, 0)]) : [];
  return names.flatMap((name) =>
    [...callKeys].map((key) => hashJson([key, name]).slice(0, KEY_LENGTH)),
  );
}

type StepFields = "task" | "step" | "member" | "fence" | "n";

async function propose(
  fields: Omit<StartBackground, StepFields> | Omit<CancelBackground, StepFields>,
  method: string,
  { dispatch, recorder }: BackgroundPorts,
): Promise<CommandResult> {
  const { task, step, member, fence, level = 0 } = dispatch;
  if (level < LEVEL) {
    const message = `${method}: an agent can have background tasks once every coordinator of the cluster runs this version (see \`triad level\`).`;
    throw new TriadError("TRIAD_NOT_AVAILABLE", message);
  }
  const result = await recorder.record(
    { ...fields, task, step, member, fence, n: ++commandCounter },
    COMMAND_BYTES + utf8Length(JSON.stringify(fields)),
  );
  if (result.outcome === "ok") return result;
  if (result.outcome !== "refused")
    throw new TriadError("TRIAD_CANCELLED", `${method}: the step has ended, or was reassigned`);
  const { code = "TRIAD_STEP_INVALID", message, details } = result;
  throw errorFromBody({ code, message: `${method}: ${message}`, details });
}
