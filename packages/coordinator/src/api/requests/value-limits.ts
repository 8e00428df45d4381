/** The limits of the values in a request. They depend on the team's defaults. */
import {
  type Command,
  checkValueSize,
  limits,
  type Observation,
  type TaskOrder,
  TriadError,
} from "@triad/protocol";
import { countDeltaBytes } from "../../rules/state/conversations/facts.ts";
import type { SubmitRequest } from "./api.ts";

export const countTextBytes = (messages: readonly { readonly text: string }[]): number =>
  messages.reduce((sum, { text }) => sum + Buffer.byteLength(text), 0);

/** @throws TriadError TRIAD_BODY_TOO_LARGE, TRIAD_BAD_REQUEST */
export function checkOrderSize(
  { input, observations = [], facts = {} }: Pick<SubmitRequest, "input" | "observations" | "facts">,
  allowsLargeValues: boolean,
): void {
  const [inputBytes, historyBytes] = [Buffer.byteLength(input), countTextBytes(observations)];
  if (allowsLargeValues) {
    checkValueSize("The input has", inputBytes);
    checkValueSize("The observations have", historyBytes);
    const [bytes, bytesMax] = [countDeltaBytes(facts), limits.FACTS_BYTES_MAX];
    if (bytes <= bytesMax) return;
    const message = `The facts have ${bytes} bytes; at most ${bytesMax} are allowed. Upload large data with POST /v1/files, and pass it in \`files\`.`;
    throw new TriadError("TRIAD_BODY_TOO_LARGE", message, { bytes, bytesMax });
  }
  if (observations.length > limits.OBSERVATIONS_MAX) {
    const message = `must have at most ${limits.OBSERVATIONS_MAX} items, unless the team has \`defaults: "0.8"\``;
    throw new TriadError("TRIAD_BAD_REQUEST", `observations: ${message}`, [
      { path: "observations", message },
    ]);
  }
  const bytes = inputBytes + historyBytes + Buffer.byteLength(JSON.stringify(facts));
  checkValueSize("Input, facts and observations have", bytes, limits.INLINE_BODY_BYTES_MAX);
}

/**
 * Returns the command with a history that has few enough parts.
 * @throws TriadError TRIAD_BODY_TOO_LARGE, TRIAD_BAD_REQUEST
 */
export function applyValueLimits(command: Command, allowsLargeValues: boolean): Command {
  const orOlder = (bytesMax: number): number | undefined =>
    allowsLargeValues ? undefined : bytesMax;
  const limitOrder = <T extends TaskOrder>(order: T): T => {
    checkOrderSize(order, allowsLargeValues);
    const { observations } = order;
    return observations.length <= limits.HISTORY_PARTS_MAX
      ? order
      : { ...order, observations: joinOldest(observations) };
  };
  if (command.type === "OpenTask") return limitOrder(command);
  if (command.type === "AddSchedule") return { ...command, order: limitOrder(command.order) };
  if (command.type === "SendSignal")
    checkValueSize(
      "The signal's data has",
      Buffer.byteLength(command.data),
      orOlder(limits.SIGNAL_BYTES_MAX),
    );
  if (command.type === "ChangeChat")
    checkValueSize(
      "The answer has",
      Buffer.byteLength(command.reply?.text ?? ""),
      orOlder(3 * limits.INLINE_BODY_BYTES_MAX),
    );
  if (command.type === "EffectResolved" && command.verdict.kind === "done") {
    const { value } = command.verdict;
    // A text counts without the quotes and escapes of JSON, as long as it fits a body.
    const isText =
      allowsLargeValues &&
      value.startsWith('"') &&
      Buffer.byteLength(value) <= limits.BODY_BYTES_MAX;
    checkValueSize(
      "The answer has",
      Buffer.byteLength(isText ? JSON.parse(value) : value),
      orOlder(limits.INLINE_BODY_BYTES_MAX),
    );
  }
  return command;
}

/** A model's window takes or leaves a whole part, so none should be much larger. */
const PART_BYTES = 24 * 1024;

/**
 * The newest messages stay as they are. The others are joined into parts of a few pages, with a
 * speaker's name before each message.
 */
export function joinOldest(
  messages: readonly Observation[],
  partBytes: number = PART_BYTES,
): readonly Observation[] {
  const newest = messages.slice(1 - limits.OBSERVATIONS_MAX);
  const lines = messages
    .slice(0, messages.length - newest.length)
    .map(({ by, text }) => ({ text: `${by}: ${text}` }));
  const bytesMin = Math.max(
    partBytes,
    countTextBytes(lines) / (limits.HISTORY_PARTS_MAX - limits.OBSERVATIONS_MAX),
  );
  const parts: string[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const { text } of lines) {
    if (bytes >= bytesMin) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)?.push(text);
    bytes += Buffer.byteLength(text);
  }
  return [...parts.map((part) => ({ by: "history", text: part.join("\n") })), ...newest];
}
