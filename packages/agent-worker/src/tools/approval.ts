/** Asks a person whether a tool may be called. The person may also change the arguments. */

import { isDeepStrictEqual } from "node:util";
import {
  type AnswerRules,
  changedArguments,
  hasOnlyAsked,
  type Json,
  limits,
  parsedJson,
  refusalReason,
  TOOL_PREFIX,
  utf8Length,
} from "@triad/protocol";
import { type Checked, stringifyAnySchema } from "../authoring/answer-schema.ts";
import { getApprover } from "../authoring/answered-by.ts";
import type { LoopTurn } from "../authoring/loop-turn.ts";
import type { ApprovalVerdict } from "../authoring/sdk-agent/sdk-types.ts";
import type { Tool, Turn } from "../authoring/turn.ts";
import { wholeCharacters } from "../core/index.ts";
import { ASK_AGAIN } from "../effects/call.ts";
import { hashJson, serializeInput } from "../effects/input/call-input.ts";
import type { StepJournal } from "../effects/journal/ports.ts";
import { isUsable } from "../effects/match/recorded-history.ts";
import { askUntilValid } from "./ask-person.ts";
import { digestCall } from "./equal-calls.ts";
import { parseBySchema, stringifyInputSchema } from "./input-schema.ts";

const CHOICES = ["yes", "no"];

export interface RequestedCall {
  readonly name: string;
  readonly tool: Tool;
  readonly input: unknown;
  /** The input as it is shown to people and recorded in the log. Default: `input`. */
  readonly known?: unknown;
  readonly toolCallId: string;
  /** Identifies the call within its step, unless the tool has an `id` of its own. */
  readonly id?: string;
  /**
   * Called with the new arguments if a person edits them, so that the model can be told. Without
   * this callback, nobody can edit the arguments.
   */
  readonly onChanged?: (changed: Json) => void;
}

export interface QuestionPorts {
  readonly effects: StepJournal;
  readonly stepTurn: Turn;
  /** An operator runs the step as a trial, and so answers all approvals. */
  readonly isStaffTry?: boolean;
}

/** A person refused the call. */
export class ToolRefused extends Error {
  override readonly name = "ToolRefused";
}

function writeQuestion({ name, input, known = input }: RequestedCall): string {
  return `May the tool "${name}" be called with ${JSON.stringify(known) ?? ""}?`;
}

/**
 * Whether an earlier run has asked for this call's approval, or has finished the call without one.
 * That outranks `needsApproval`, which a deployment may have changed: a person's "no" must still
 * count, and nobody can deny a call that is done. Undefined if the records show neither.
 */
export function wasApprovalRequested(
  use: RequestedCall,
  { effects }: QuestionPorts,
): boolean | undefined {
  const { id, name } = use;
  const approvals = effects.listUnclaimed("ask").filter(({ kind }) => kind === "approval");
  if (id === undefined && approvals.length === 0) return undefined;
  const calls = effects.listUnclaimed(TOOL_PREFIX + name);
  if (approvals.length + calls.length === 0) return undefined;

  const digest = hashJson(id === undefined ? wholeCharacters(writeQuestion(use)) : { id });
  const approval = approvals.find(({ inputDigest }) => inputDigest === digest);
  if (approval !== undefined) {
    // Without an id, this may be an equal call that ran earlier and needed no approval.
    const inputDigest = hashJson(serializeInput(name, use.known ?? use.input).value);
    const mayBeEarlier = calls.some(
      (call) => call.n < approval.n && call.inputDigest === inputDigest,
    );
    return isUsable(approval) && !mayBeEarlier ? true : undefined;
  }
  const { outcome } = calls.find((call) => call.inputDigest === digest && isUsable(call)) ?? {};
  return outcome?.kind === "returned" && !hasOnlyAsked(outcome.value) ? false : undefined;
}

/**
 * Returns the call as the person allowed it.
 * @param isRepeat the call has already been tried once. The question is then not linked to the
 * model's tool call
 * @throws ToolRefused
 */
export async function requestApproval<T extends RequestedCall>(
  use: T,
  { effects, stepTurn, isStaffTry }: QuestionPorts,
  isRepeat = false,
): Promise<T> {
  const turn = stepTurn as LoopTurn;
  const { name, input, known: recordedInput = input, toolCallId, id } = use;
  const { userMayEdit } = use.tool;
  const answeredBy = isStaffTry ? "staff" : getApprover(use.tool);
  const onlyStaffEdits = userMayEdit !== true;
  const text = JSON.stringify(recordedInput) ?? "";
  const questionOptions = {
    ...(id === undefined ? {} : { id }),
    kind: "approval" as const,
    approves: { name, arguments: text },
    ...(isRepeat ? { name: ASK_AGAIN } : { toolCall: toolCallId }),
    equality: { digest: digestCall(name, recordedInput) },
    answer: {
      choices: CHOICES,
      ...(answeredBy !== "anyone" && { answeredBy }),
      ...(onlyStaffEdits && { onlyStaffEdits }),
      ...(isRepeat ? describeFixedInput(name, text) : await describeEditableInput(use, text)),
    },
  };
  const question = writeQuestion(use);
  return (await askUntilValid(
    question,
    questionOptions,
    (given) => readDecision(given, use, turn),
    effects,
  )) as T;
}

/**
 * Applies the agent's `toolApproval`, and returns whether a person must be asked. The verdict is
 * recorded, so it holds for every run, and the chat UI can show it.
 * @throws ToolRefused
 */
export async function applyApprovalRule(
  use: RequestedCall,
  decide: () => Promise<ApprovalVerdict>,
  effects: StepJournal,
): Promise<boolean> {
  const { name, input, known: recordedInput = input, toolCallId, id } = use;
  const note = {
    kind: "note",
    name: "toolApproval",
    input: { tool: name, input: recordedInput },
    ...(id !== undefined && { id }),
  } as const;
  const { type, reason } = (await effects.run(note, async () => ({
    ...(await decide()),
    tool: name,
    toolCallId,
  }))) as ApprovalVerdict;
  if (type !== "denied") return type === "user-approval";
  throw new ToolRefused(
    `this call of "${name}" is not allowed${reason ? `. The reason: ${reason}` : ""}`,
  );
}

/**
 * Asks whether a call with an unknown outcome may be retried. The retry keeps the call's
 * idempotency key, so nobody can change its arguments.
 * @throws ToolRefused
 */
export async function requestRetryApproval(
  { onChanged: _, ...use }: RequestedCall,
  id: string,
  ports: QuestionPorts,
): Promise<void> {
  try {
    await requestApproval({ ...use, id }, ports, true);
  } catch (error) {
    if (!(error instanceof ToolRefused)) throw error;
    throw new ToolRefused(
      `The outcome is unknown. The call may have happened. It was not tried again, because ${error.message}`,
    );
  }
}

/**
 * Describes a call whose arguments can't be edited. Clients read `tool` to display an approval, so
 * it is still set, with a schema that allows only the current arguments.
 */
function describeFixedInput(name: string, text: string): Pick<AnswerRules, "tool"> {
  const schema = `{"const":${text}}`;
  const fits = text !== "" && utf8Length(schema) <= limits.ANSWER_SCHEMA_BYTES_MAX;
  return fits ? { tool: { name, arguments: text, schema } } : {};
}

/**
 * Describes a call whose arguments a person may edit. That is offered only if the cluster can
 * validate them, and if the schema does not alter the arguments that the person leaves as they are.
 */
async function describeEditableInput(
  { name, tool, input, onChanged }: RequestedCall,
  text: string,
): Promise<Pick<AnswerRules, "tool">> {
  if (onChanged === undefined) return {};
  // The shown arguments may have been transformed already, such as from euros to cents. The schema
  // may reject such values, or transform them a second time.
  const reparsed = await parseBySchema(tool.inputSchema, parsedJson(text) ?? null).catch(
    () => undefined,
  );
  if (!isDeepStrictEqual(reparsed, { value: input })) return {};
  const schema = await stringifyInputSchema(tool.inputSchema, stringifyAnySchema);
  return schema === undefined || utf8Length(schema) > limits.ANSWER_SCHEMA_BYTES_MAX
    ? {}
    : { tool: { name, arguments: text, schema } };
}

async function readDecision(given: unknown, use: RequestedCall, turn: LoopTurn): Promise<Checked> {
  if (given === "yes") return { value: use };
  const reason = given === "no" ? "" : refusalReason(given)?.trim();
  if (reason !== undefined) {
    const refusal = `a person did not allow this call of "${use.name}"`;
    if (reason === "") throw new ToolRefused(refusal);
    // With the default, a user may have answered a question that 1.1.0 had asked.
    const needsCheck = use.tool.answeredBy !== "staff";
    throw new ToolRefused(
      `${refusal}. The reason: ${needsCheck ? await turn.checkTyped(reason) : reason}`,
    );
  }
  const editedInput = changedArguments(given);
  if (editedInput === undefined) return { problem: `it must be one of ${CHOICES.join(", ")}` };
  // This call can't be edited. The cluster has checked that the answer has the same arguments.
  if (use.onChanged === undefined) return { value: use };
  const parsed = await parseBySchema(use.tool.inputSchema, editedInput);
  if ("problem" in parsed) return parsed;
  use.onChanged(editedInput);
  return { value: { ...use, input: parsed.value, known: editedInput } };
}
