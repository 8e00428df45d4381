/**
 * Completes the tool calls that Stop, a failure or a closed connection has left without a result.
 * The AI SDK rejects a history with such a call, and if the call were dropped, the model might
 * repeat it.
 *
 * A call stays open if a completed answer of this chat has left it to the browser or the user, such
 * as a question that the user has ignored. The application decides what that means.
 */
import { limits, loadOutcome } from "@triad/protocol";
import { OPEN_CALLS_MAX, type OpenCall, type OpenCallState } from "@triad/protocol/internal";
import { textToValue } from "../authoring/results/stored-value.ts";
import { shortenToolName } from "../effects/tool-names.ts";
import { asJson } from "../tools/json-value.ts";
import type { ChatStepPorts } from "./chat-ports.ts";
import { readResult, SHARED_KEY_NOTE } from "./tool-run.ts";

interface ToolPart {
  readonly type: string;
  readonly text?: unknown;
  readonly toolName?: unknown;
  readonly toolCallId?: unknown;
  readonly state?: unknown;
  readonly output?: unknown;
  readonly preliminary?: unknown;
  readonly providerExecuted?: unknown;
  readonly approval?: { readonly approved?: unknown } | null;
}

interface Message {
  readonly id?: string;
  readonly role: string;
  readonly parts: ToolPart[];
}

interface OpenPart {
  readonly call: OpenCall;
  readonly part: ToolPart;
  readonly message: Message;
  replace(part: ToolPart): void;
}

const OUTCOME_UNKNOWN =
  "The answer was interrupted before this call returned its result. The outcome is unknown: the call may have happened.";
const NOT_APPROVED = "The answer was interrupted before this call was approved, so it did not run.";
const APPROVAL_STATES: readonly unknown[] = ["approval-requested", "approval-responded"];
const OPEN_STATES: readonly unknown[] = ["input-available", ...APPROVAL_STATES];

/** Changes the messages in place. */
export async function completeInterruptedCalls(
  messages: readonly Message[],
  ports: ChatStepPorts,
): Promise<void> {
  messages.forEach(dropEmptyTexts);
  const open = [...listOpenParts(messages)].filter(
    // The AI SDK handles the approvals of the last message itself.
    ({ part, message }) => message !== messages.at(-1) || !APPROVAL_STATES.includes(part.state),
  );
  while (open.length > 0) {
    const states = await ports.readOpenCalls(open.slice(0, OPEN_CALLS_MAX).map(({ call }) => call));
    if (states.length === 0) {
      return;
    }
    for (const [n, { part, replace }] of open.splice(0, states.length).entries()) {
      replace(await completeCall(part, states[n] as OpenCallState, ports));
    }
  }
}

/** A text that broke off before its first word would reach the model as an empty message. */
function dropEmptyTexts({ parts }: Message): void {
  for (const part of parts.splice(0)) {
    const isEmpty = part.type === "text" && part.state === "streaming" && part.text === "";
    if (!isEmpty) parts.push(part);
  }
}

function* listOpenParts(messages: readonly Message[]): Generator<OpenPart> {
  let userMessageId: string | undefined;
  for (const message of messages) {
    const { id, role, parts } = message;
    userMessageId = role === "user" ? id : userMessageId;
    for (const [index, part] of parts.entries()) {
      if (!lacksResult(part)) {
        continue;
      }
      const name = String(part.toolName ?? part.type.slice("tool-".length));
      const call = {
        name: shortenToolName(name).toWellFormed(),
        toolCall: String(part.toolCallId).slice(0, limits.KEY_LENGTH_MAX).toWellFormed(),
        messages: [id, userMessageId].flatMap((one) => one?.toWellFormed() ?? []),
      };
      yield { call, part, message, replace: (completed) => void parts.splice(index, 1, completed) };
    }
  }
}

/** Only the provider can give a result to a call of its own tool. */
const lacksResult = ({ toolCallId, state, preliminary, providerExecuted }: ToolPart): boolean =>
  toolCallId !== undefined &&
  providerExecuted !== true &&
  (OPEN_STATES.includes(state) || preliminary === true);

async function completeCall(
  part: ToolPart,
  { isInterrupted, outcome, sharesKey }: OpenCallState,
  { readBody }: ChatStepPorts,
): Promise<ToolPart & { readonly errorText?: string }> {
  // The request with this decision has not reached this chat, and no later request acts on it.
  const hasLostDecision = part.state === "approval-responded";
  if (!isInterrupted && !hasLostDecision) {
    return part;
  }
  const { output: _output, preliminary: _preliminary, approval, ...call } = part;
  const approvalField = approval?.approved === true && { approval };
  if (outcome?.kind === "returned") {
    const { value } = await loadOutcome(outcome, readBody);
    const output = asJson(readResult(textToValue(value)));
    return { ...call, ...approvalField, state: "output-available", output };
  }
  if (approval?.approved === false) {
    return { ...call, approval, state: "output-denied" };
  }
  const reason = part.state === "approval-requested" ? NOT_APPROVED : OUTCOME_UNKNOWN;
  const errorText = sharesKey ? `${reason}\n${SHARED_KEY_NOTE}` : reason;
  return { ...call, ...approvalField, state: "output-error", errorText };
}
