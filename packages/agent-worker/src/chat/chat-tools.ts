/**
 * `turn.tools` of a chat agent. A tool runs only for a call of this task's model, or for an open
 * approval. The AI SDK still asks for approvals, and makes what the model reads of a result.
 */
import { EventEmitter, on } from "node:events";
import type { LanguageModelV4ToolCall } from "@ai-sdk/provider";
import { messageOf, TriadError } from "@triad/protocol";
import type { PageApproval } from "@triad/protocol/internal";
import type { UiChunk } from "@triad/protocol/words";
import {
  type ChatToolsOptions,
  type ChatTurn,
  createUnofferedError,
} from "../authoring/chat-agent.ts";
import type { Tool, ToolCallOptions } from "../authoring/turn.ts";
import { hashJson } from "../effects/input-digest.ts";
import { within } from "../effects/within.ts";
import { isExecuted } from "../tools/executed-tool.ts";
import { recordQuestion, takeApproval } from "./chat-approvals.ts";
import { type ChatPorts, runningTool } from "./chat-ports.ts";
import type { ChatWriter } from "./chat-writer.ts";
import { readResult, runTool, type ToolRequest } from "./tool-run.ts";

export class ChatTools {
  private readonly ports: ChatPorts;
  private readonly writer: ChatWriter;
  private readonly getTurn: () => ChatTurn;
  /** The ids of the approvals that the request grants. All maps are by the model's id of a call. */
  private readonly granted: Map<string, string>;
  /** The calls that a model has made, each with the id of its effect. Some models use an id again. */
  private readonly made = new Map<string, string>();
  private readonly shown = new Map<unknown, UiChunk>();
  private readonly wrapped = new Set<unknown>();

  constructor(
    ports: ChatPorts,
    writer: ChatWriter,
    approvals: readonly PageApproval[],
    getTurn: () => ChatTurn,
  ) {
    const granted = approvals.filter(({ state }) => state === "granted");
    this.ports = ports;
    this.writer = writer;
    this.getTurn = getTurn;
    this.granted = new Map(granted.map(({ toolCallId, approvalId }) => [toolCallId, approvalId]));
  }

  wrap<Tools extends object>(tools: Tools, { writer }: ChatToolsOptions = {}): Tools {
    if (typeof tools !== "object" || tools === null || Array.isArray(tools)) {
      throw this.ports.fail(new TriadError("TRIAD_STEP_INVALID", "turn.tools takes tools by name"));
    }
    if (writer !== undefined && writer !== this.writer.pageWriter) {
      this.writer.target = writer;
    }
    const entries = Object.entries(tools).map(([name, tool]) => [name, this.wrapTool(name, tool)]);
    return Object.fromEntries(entries);
  }

  noteCall(modelCall: string, { toolCallId }: LanguageModelV4ToolCall): void {
    this.made.set(nameCall(toolCallId), hashJson([modelCall, toolCallId]));
  }

  /** Returns a promise for a question, which the cluster must know before the page does. */
  noteChunk(chunk: UiChunk): Promise<void> | undefined {
    const { type, toolCallId, approvalId, isAutomatic } = chunk;
    if (typeof toolCallId !== "string") {
      return undefined;
    }
    if (type === "tool-input-available") {
      this.shown.set(toolCallId, chunk);
    }
    const { toolName, input } = this.shown.get(toolCallId) ?? chunk;
    const name = String(toolName);
    const id = this.made.get(nameCall(toolCallId));
    const isQuestion = type === "tool-approval-request" && isAutomatic !== true;
    const runsHere = id !== undefined && (isQuestion || type === "tool-output-available");
    if (runsHere && !this.wrapped.has(name)) {
      this.wrapped.add(name);
      this.ports.calls.warn(`the tool "${name}" is not recorded; pass it through \`turn.tools\``);
    }
    if (!isQuestion) {
      return undefined;
    }
    const call = { approvalId: String(approvalId), toolCallId, name, input, id: id ?? toolCallId };
    return recordQuestion(call, this.ports);
  }

  private wrapTool(name: string, tool: Tool | undefined): object | undefined {
    this.wrapped.add(name);
    if (tool === undefined || !isExecuted(name, tool)) {
      return tool;
    }
    const unoffered = findUnofferedOption(tool);
    if (unoffered !== undefined) {
      throw this.ports.fail(createUnofferedError(`${unoffered}, which the tool "${name}" has`));
    }

    const execute = (input: never, options: ToolCallOptions): unknown => {
      // The result of the enclosing tool is the record of this call too.
      if (within.getStore() === this.ports.journal) {
        return tool.execute?.(input, options);
      }
      const request = { name, tool, input, options };
      if (tool.execute?.constructor.name === "AsyncGeneratorFunction") {
        return this.yieldResults(request);
      }
      // Another function may return an iterable too. By then, the AI SDK has got a promise.
      const about = { type: "tool-output-available", toolCallId: options?.toolCallId };
      return this.call(request, (output) =>
        this.writer.write({ ...about, output, preliminary: true }),
      );
    };
    const { needsApproval } = tool;
    if (typeof needsApproval !== "function") {
      return { ...tool, execute };
    }
    const decide = (input: never, options: ToolCallOptions): unknown =>
      this.recordDecision(options.toolCallId, () => needsApproval(input, options as never));
    return { ...tool, execute, needsApproval: decide };
  }

  /** A replay must not ask about a call that has run, nor run one that it has asked about. */
  private recordDecision(toolCallId: string, decide: () => unknown): unknown {
    const { journal } = this.ports;
    if (within.getStore() === journal) {
      return decide();
    }
    const id = this.made.get(nameCall(toolCallId)) ?? hashJson([toolCallId]);
    return journal.run(
      { kind: "note", name: "needsApproval", id, input: null, onDoubt: "sameKey" },
      async () => Boolean(await decide()),
    );
  }

  /** A replay yields only the last value. */
  private async *yieldResults(request: ToolRequest): AsyncGenerator<unknown, void> {
    const events = new EventEmitter();
    const values = on(events, "value", { close: ["end"] });
    const end = (): void => void events.emit("end");
    const result = this.call(request, (value) => events.emit("value", value));
    result.then(end, end);
    let hasYielded = false;
    for await (const [value] of values) {
      hasYielded = true;
      yield value;
    }
    const output = await result;
    if (!hasYielded && output !== undefined) {
      yield output;
    }
  }

  private async call(request: ToolRequest, onValue: (value: unknown) => void): Promise<unknown> {
    const { ports, writer } = this;
    const { name, input } = request;
    const { toolCallId = "", messages = [] } = request.options ?? {};
    const run = { ...request, onValue, writer, turn: this.getTurn() };
    ports.signal.throwIfAborted();

    // The AI SDK runs approved calls before it asks its model, which may then use the same id.
    const madeId = this.made.get(nameCall(toolCallId));
    if (madeId !== undefined && !awaitsApprovedCall(messages, toolCallId)) {
      return runTool({ ...run, id: madeId, isApproved: false }, ports);
    }
    const approvalId = this.granted.get(toolCallId);
    if (approvalId === undefined) {
      const message = `The tool "${name}" did not run. No model of \`turn.model\` has made this call, and the request has no open approval for it.`;
      ports.calls.warn(message);
      throw new Error(message);
    }

    this.granted.delete(toolCallId);
    const id = hashJson([toolCallId]);
    const earlier = await takeApproval({ approvalId, toolCallId, name, input, id }, ports).catch(
      (error: unknown) => {
        ports.calls.warn(`the approved tool "${name}": ${messageOf(error)}`);
        throw error;
      },
    );
    if (earlier !== undefined) {
      return readResult(earlier.result, writer);
    }
    return runTool({ ...run, id, isApproved: true }, ports);
  }
}

/** A tool with `effect: false` may have a loop of its own. */
const nameCall = (toolCallId: string): string => `${runningTool.getStore()?.id} ${toolCallId}`;

/** Whether the messages end with a yes, and have no result for this call after its question. */
function awaitsApprovedCall(messages: readonly { content: unknown }[], id: string): boolean {
  const listParts = ({ content }: { content: unknown }): UiChunk[] =>
    Array.isArray(content) ? content : [];
  const answers = messages.slice(-1).flatMap(listParts);
  const questions = messages
    .flatMap(listParts)
    .filter(({ type, toolCallId }) => type === "tool-approval-request" && toolCallId === id);
  const isGranted = answers.some(
    ({ approved, approvalId }) =>
      approved === true && questions.some((one) => one["approvalId"] === approvalId),
  );
  return isGranted && !answers.some(({ toolCallId }) => toolCallId === id);
}

function findUnofferedOption(tool: Tool): string | undefined {
  if (tool.undo !== undefined) {
    return "`undo`";
  }
  if (tool.answeredBy === "staff") {
    return '`answeredBy: "staff"`';
  }
  return tool.userMayEdit === true ? "`userMayEdit`" : undefined;
}
