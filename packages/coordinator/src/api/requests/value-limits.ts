/** The limits of the values in a request. */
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

type SizedOrder = Pick<SubmitRequest, "input" | "observations" | "facts">;

/** @throws TriadError TRIAD_BODY_TOO_LARGE */
export function checkOrderSize({ input, observations = [], facts = {} }: SizedOrder): void {
  checkValueSize("The input has", Buffer.byteLength(input));
  checkValueSize("The observations have", countTextBytes(observations));
  const [bytes, bytesMax] = [countDeltaBytes(facts), limits.FACTS_BYTES_MAX];
  if (bytes <= bytesMax) return;
  const message = `The facts have ${bytes} bytes; at most ${bytesMax} are allowed. Upload large data with POST /v1/files, and pass it in \`files\`.`;
  throw new TriadError("TRIAD_BODY_TOO_LARGE", message, { bytes, bytesMax });
}

/**
 * Returns the command with a history that has few enough parts.
 * @throws TriadError TRIAD_BODY_TOO_LARGE
 */
export function applyValueLimits(command: Command): Command {
  const limitOrder = <T extends TaskOrder>(order: T): T => {
    checkOrderSize(order);
    const { observations } = order;
    return observations.length <= limits.HISTORY_PARTS_MAX
      ? order
      : { ...order, observations: joinOldest(observations) };
  };
  if (command.type === "OpenTask") return limitOrder(command);
  if (command.type === "AddSchedule") return { ...command, order: limitOrder(command.order) };
  if (command.type === "SendSignal")
    checkValueSize("The signal's data has", Buffer.byteLength(command.data));
  if (command.type === "ChangeChat")
    checkValueSize("The answer has", Buffer.byteLength(command.reply?.text ?? ""));
  if (command.type === "EffectResolved" && command.verdict.kind === "done") {
    const { value } = command.verdict;
    // A text counts without the quotes and escapes of JSON, as long as it fits a body.
    const isText = value.startsWith('"') && Buffer.byteLength(value) <= limits.BODY_BYTES_MAX;
    checkValueSize("The answer has", Buffer.byteLength(isText ? JSON.parse(value) : value));
  }
  return command;
}

/** A model's window takes or leaves a whole part, so none should be much larger. */
const PART_BYTES = 24 * 1024;

/**
 * The newest messages stay as they are. The others are joined into parts of a few pages, with a
 * speaker's name before each message.
 */
export function joinOldest(messages: readonly Observation[]): readonly Observation[] {
  const newest = messages.slice(1 - limits.OBSERVATIONS_MAX);
  const lines = messages
    .slice(0, messages.length - newest.length)
    .map(({ by, text }) => ({ text: `${by}: ${text}` }));
  const bytesMin = Math.max(
    PART_BYTES,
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
