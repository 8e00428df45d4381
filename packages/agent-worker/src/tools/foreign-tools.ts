/**
 * Records the calls of tools from other frameworks: the OpenAI Agents SDK, Mastra and LangChain. A
 * tool is recognised by its shape, so no framework is a dependency. The wrapper has the same shape,
 * and runs the original tool as an effect. Triad asks for approvals itself, so the framework never
 * stops its run for one.
 */
import { TriadError } from "@triad/protocol";
import type { Tool } from "../authoring/turn.ts";
import { ToolRefused } from "./approval.ts";
import type { ToolUse } from "./tool-use.ts";

type Fields = Readonly<Record<string, unknown>>;
type Approval<Args extends readonly unknown[]> =
  | boolean
  | ((...args: Args) => boolean | PromiseLike<boolean>)
  | undefined;

interface Call {
  readonly input: unknown;
  readonly id: string | undefined;
  /**
   * The framework's own object for this call. The tool finds its idempotency key there, as `key`.
   */
  readonly context: object;
  readonly needsApproval: Tool["needsApproval"];
  run(): unknown;
}
type Recorder = (call: Call) => Promise<unknown>;

interface OpenAiTool {
  readonly needsApproval?: Approval<[run: unknown, input: unknown, id: string | undefined]>;
  invoke(
    run: unknown,
    text: string,
    details?: { readonly toolCall?: { readonly callId?: string } },
  ): unknown;
}
interface MastraTool {
  readonly requireApproval?: Approval<[input: unknown, context: object]>;
  readonly needsApprovalFn?: Approval<[input: unknown, context: object]>;
  readonly needsApproval?: Approval<[input: unknown, context: object]>;
  readonly suspendSchema?: unknown;
  execute(input: unknown, context?: MastraContext): unknown;
}
interface MastraContext {
  readonly toolCallId?: string;
  readonly agent?: { readonly toolCallId?: string };
  readonly requestContext?: { entries(): Iterable<[string, unknown]> };
}
interface LangChainTool {
  readonly effect?: false;
  readonly needsApproval?: Tool["needsApproval"];
  _call(
    input: unknown,
    manager: unknown,
    config?: { readonly toolCall?: { readonly id?: string } },
  ): unknown;
}

/** Undefined if the tool is of none of these frameworks. */
export function wrapForeignTool(
  name: string,
  tool: unknown,
  callTool: (use: ToolUse) => Promise<unknown>,
): object | undefined {
  if (typeof tool !== "object" || tool === null) return undefined;
  const record: Recorder = ({ input, id = name, context, needsApproval, run }) => {
    const execute: Tool["execute"] = (_input, { key }) => {
      Object.assign(context, { key });
      return run();
    };
    // Triad's own options on the tool apply, such as `onDoubt`. But Mastra's `id` names the tool
    // and not a call, and the OpenAI Agents SDK enforces `timeoutMs` itself.
    return callTool({
      name,
      input,
      toolCallId: id,
      tool: { ...(tool as Tool), id: undefined, timeoutMs: undefined, needsApproval, execute },
    });
  };
  const has = (method: string): boolean => typeof (tool as Fields)[method] === "function";
  const copy = (changes: object): object =>
    Object.assign(Object.create(Object.getPrototypeOf(tool)), tool, changes);
  if (has("invoke") && (tool as Fields)["type"] === "function")
    return copy(wrapOpenAiTool(tool as OpenAiTool, record));
  if (has("execute") && Symbol.for("mastra.core.tool.Tool") in tool)
    return copy(wrapMastraTool(name, tool as MastraTool, record));
  return has("invoke") && has("_call")
    ? copy(wrapLangChainTool(name, tool as LangChainTool, record))
    : undefined;
}

export function readToolName(tool: Fields | null | undefined): string {
  if (typeof tool?.["name"] === "string") return tool["name"];
  throw new TriadError(
    "TRIAD_STEP_INVALID",
    "turn.tools: a tool in a list needs a `name`; pass an object with the names instead",
  );
}

function wrapOpenAiTool(tool: OpenAiTool, record: Recorder): OpenAiTool {
  return {
    needsApproval: async () => false,
    async invoke(run, text, context = {}) {
      const [input, id] = [parseArguments(text), context.toolCall?.callId];
      try {
        return await record({
          input,
          id,
          context,
          needsApproval: bindApproval(tool.needsApproval, run, input, id),
          run: () => tool.invoke(run, text, context),
        });
      } catch (error) {
        // Return the refusal as text, because an error would end the SDK's whole run.
        if (error instanceof ToolRefused) return error.message;
        throw error;
      }
    },
  };
}

function wrapMastraTool(name: string, tool: MastraTool, record: Recorder): MastraTool {
  if (tool.suspendSchema !== undefined)
    throw createUnsupportedError(
      name,
      "suspends its run",
      "Use `requireApproval`, or call `turn.ask` in it",
    );
  return {
    requireApproval: false,
    needsApprovalFn: undefined,
    needsApproval: undefined,
    execute(input, context = {}) {
      const approvalContext = {
        ...context,
        requestContext: Object.fromEntries(context.requestContext?.entries() ?? []),
      };
      const needsApproval = bindApproval(
        tool.needsApproval ?? tool.needsApprovalFn ?? tool.requireApproval,
        input,
        approvalContext,
      );
      return record({
        input,
        id: (context.agent ?? context).toolCallId,
        context,
        needsApproval,
        run: () => tool.execute(input, context),
      });
    },
  };
}

function wrapLangChainTool(name: string, tool: LangChainTool, record: Recorder): LangChainTool {
  /**
   * Rejects Commands, ToolMessages and interrupts. A replay could return them only as plain data,
   * which the graph would not understand.
   */
  const requirePlainResult = async (call: () => unknown): Promise<unknown> => {
    const advice = "Set `effect: false` on it, and call `turn.effect` in it";
    if (tool.effect === false) return call();
    try {
      const result = (await call()) as Fields | undefined;
      if (result?.["lc_direct_tool_output"] === true)
        throw createUnsupportedError(name, "returns a Command or a ToolMessage", advice);
      return result;
    } catch (error) {
      throw (error as Fields | undefined)?.["is_bubble_up"] === true
        ? createUnsupportedError(name, "interrupts its graph", advice)
        : error;
    }
  };
  const { needsApproval } = tool;
  return {
    _call: (input, manager, context = {}) =>
      record({
        input,
        id: context.toolCall?.id,
        context,
        needsApproval,
        run: () => requirePlainResult(() => tool._call(input, manager, context)),
      }),
  };
}

/** Converts the result to a boolean, because the frameworks take any truthy value as a yes. */
function bindApproval<Args extends readonly unknown[]>(
  approval: Approval<Args>,
  ...args: Args
): Tool["needsApproval"] {
  return typeof approval === "function" ? async () => Boolean(await approval(...args)) : approval;
}

/** The tool itself tells the model if its input is no JSON. */
function parseArguments(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

const createUnsupportedError = (name: string, does: string, advice: string): TriadError =>
  new TriadError(
    "TRIAD_STEP_INVALID",
    `turn.tools: the tool "${name}" ${does}, which can't be recorded. ${advice}`,
  );
