/**
 * Runs a tool's `toModelOutput`, which converts the result of one call into what the model reads.
 * It runs inside the call's effect, because the stored copy of a result has lost its methods. Its
 * output is recorded with the result.
 */
import { isDeepStrictEqual } from "node:util";
import type { RecordedModelOutput } from "@triad/protocol";
import { textToValue, UnstorableValue, valueToText } from "../authoring/results/stored-value.ts";
import type { Tool } from "../authoring/turn.ts";

/** A longer output is not recorded if the stored result is enough to make it again. */
const REDUNDANT_LENGTH_MAX = 4_096;

export class ModelOutput {
  private readonly tool: Tool;
  private readonly toolCallId: string;
  private conversion: Promise<unknown> | undefined;
  /** For the call's outcome in the log. */
  record: RecordedModelOutput | undefined;

  constructor(tool: Tool, toolCallId: string) {
    this.tool = tool;
    this.toolCallId = toolCallId;
  }

  /**
   * Converts the live result. The tool has done its work, so only `read` throws a conversion error.
   */
  async capture(
    input: unknown,
    result: unknown,
    storeFiles: (output: unknown) => unknown,
  ): Promise<void> {
    const converted = this.convert(input, result);
    this.conversion = converted.then(storeFiles);
    const [settled] = await Promise.allSettled([this.conversion]);
    if (settled.status === "rejected") return;
    const text = serialize(settled.value);
    if (text === undefined) return;
    const hasStoredFiles = settled.value !== (await converted);
    if (hasStoredFiles || !survivesStorage(result)) this.record = { text, needsLiveValue: true };
    else if (text.length <= REDUNDANT_LENGTH_MAX) this.record = { text };
  }

  restore(record: RecordedModelOutput): void {
    this.record = record;
    this.conversion = Promise.resolve(textToValue(record.text));
  }

  /** The captured or recorded output. Without one, the stored result is converted. */
  read(input: unknown, storedResult: unknown): Promise<unknown> {
    return this.conversion ?? this.convert(input, storedResult);
  }

  private async convert(input: unknown, output: unknown): Promise<unknown> {
    const { tool, toolCallId } = this;
    return tool.toModelOutput?.({ toolCallId, input, output: output ?? null } as never);
  }
}

function survivesStorage(result: unknown): boolean {
  const text = serialize(result);
  return text !== undefined && isDeepStrictEqual(result, textToValue(text));
}

/** Undefined if the log can't store the value. */
function serialize(value: unknown): string | undefined {
  try {
    return valueToText(value, "result");
  } catch (error) {
    if (error instanceof UnstorableValue) return undefined;
    throw error;
  }
}
