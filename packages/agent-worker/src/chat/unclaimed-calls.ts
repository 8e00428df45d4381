/**
 * Keeps a replay from turning a recorded tool call into an error. The AI SDK runs a replayed call
 * only if its tool is still offered and still accepts the input. Otherwise it tells the browser and
 * the model that the call has failed, although it has happened, and the model may make it again.
 *
 * Triad can't supply the result without the tool, which may hide fields from the model. So the
 * answer fails instead. The replay that saves it then gets a substitute (recorded-tools.ts).
 */
import type { LanguageModelV4CallOptions } from "@ai-sdk/provider";
import { type Dispatch, TOOL_PREFIX, TriadError } from "@triad/protocol";
import type { UiChunk } from "@triad/protocol/words";
import { hashJson } from "../effects/input/call-input.ts";
import { shortenToolName } from "../effects/tool-names.ts";
import { scopeCallId } from "./running-tool.ts";

const FAILURE_CHUNKS: readonly string[] = [
  "tool-input-error",
  "tool-output-error",
  "tool-output-denied",
];

export class UnclaimedCalls {
  /** The names of the recorded tools, by the digests of their records. */
  private readonly recordedTools: ReadonlyMap<string, string>;
  /** The names of the recorded calls that the AI SDK must run next, by the model's ids of them. */
  private readonly expected = new Map<string, string>();
  /** How often the models have used each id. Some use the same one in every step. */
  private readonly idCounts = new Map<string, number>();

  constructor({ effects = [], openEffects = [] }: Dispatch) {
    const tools = [...effects, ...openEffects].filter(({ kind }) => kind === "tool");
    this.recordedTools = new Map(
      tools.map(({ inputDigest, name }) => [inputDigest, name.slice(TOOL_PREFIX.length)]),
    );
  }

  /** Notes that the AI SDK is about to get this call. It is ignored if it has no record. */
  expect(toolCallId: string, effectId: string): void {
    if (this.recordedTools.size === 0) {
      return;
    }
    const id = scopeCallId(toolCallId);
    const name = this.recordedTools.get(hashJson({ id: effectId }));
    this.idCounts.set(id, (this.idCounts.get(id) ?? 0) + 1);
    if (name !== undefined) {
      this.expected.set(id, name);
    }
  }

  claim(toolCallId: string): void {
    this.expected.delete(scopeCallId(toolCallId));
  }

  /**
   * Checks a replayed call before the AI SDK gets it. The record's name counts, because the
   * application may have repaired the name that the model gave.
   */
  checkOffered(
    toolCallId: string,
    { tools = [] }: LanguageModelV4CallOptions,
  ): TriadError | undefined {
    const name = this.find(toolCallId);
    const isOffered = (): boolean => tools.some((tool) => shortenToolName(tool.name) === name);
    return name === undefined || isOffered() ? undefined : createError(name);
  }

  /** A request that ends with a recorded call must have its real result. */
  checkRequest({ prompt }: LanguageModelV4CallOptions): TriadError | undefined {
    const parts = prompt.slice(-2).flatMap(({ content }): unknown => content);
    const [name] = parts.flatMap((part) => this.find(Object(part).toolCallId) ?? []);
    return name === undefined ? undefined : createError(name);
  }

  /** The browser must not see a recorded call fail. */
  checkChunk({ type, toolCallId }: UiChunk): TriadError | undefined {
    const name = FAILURE_CHUNKS.includes(type) ? this.find(toolCallId) : undefined;
    // Chunks may lag behind, so one with a reused id may belong to an earlier call.
    const isOwn = name !== undefined && this.idCounts.get(scopeCallId(toolCallId)) === 1;
    return isOwn ? createError(name) : undefined;
  }

  private find(toolCallId: unknown): string | undefined {
    return this.expected.size === 0 ? undefined : this.expected.get(scopeCallId(toolCallId));
  }
}

const createError = (tool: string): TriadError =>
  new TriadError(
    "TRIAD_EFFECT_MISMATCH",
    `The answer was interrupted after it had called the tool "${tool}". It can't continue, because that tool is now missing or rejects the call. What the call has done is not undone.`,
  );
