/**
 * Supports the AI SDK's agent settings `toolApproval` and `toolsContext`. The SDK sets them on the
 * agent, while Triad's loop reads everything from the tool. So this file copies each tool, and adds
 * its approval rule and its context.
 */
import { TriadError } from "@triad/protocol";
import { z } from "zod";
import { checkBySchema, isSchema } from "../answer-schema.ts";
import type { ToolCallContext } from "../tool-options.ts";
import type { Tool } from "../turn.ts";
import type { ApprovalVerdict, OfSdk, SdkSettings } from "./sdk-types.ts";

export type Tools = Readonly<Record<string, Tool>>;
type ApprovalCall = Pick<ToolCallContext, "toolCallId" | "messages" | "turn">;

export interface RuledTool extends Tool {
  /** Decides in place of `needsApproval`. */
  readonly approvalRule?: (input: unknown, call: ApprovalCall) => Promise<ApprovalVerdict>;
}

const typeSchema = z.enum(["not-applicable", "approved", "denied", "user-approval"]);
const statusSchema = z.union([
  typeSchema.transform((type) => ({ type })),
  z.object({ type: typeSchema, reason: z.string().optional() }),
]);
const STATUSES = typeSchema.options.map((type) => `"${type}"`).join(", ");

/**
 * Validates `toolApproval` strictly, because a rule that is ignored would let a tool pay without
 * asking.
 * @param tools undefined if a function makes them
 */
export function listApprovalProblems(rules: unknown, tools: Tools | undefined): readonly string[] {
  if (rules === undefined || typeof rules === "function") return [];
  if (typeof rules !== "object" || rules === null || Array.isArray(rules))
    return ["`toolApproval` must be a function, or an object of rules by the names of tools"];
  return Object.entries(rules).flatMap(([name, rule]) => {
    if (rule === undefined) return [];
    if (typeof rule !== "function" && !statusSchema.safeParse(rule).success)
      return `\`toolApproval.${name}\` must be a function, or one of ${STATUSES}`;
    const isExecutable = tools === undefined || tools[name]?.execute !== undefined;
    return isExecutable
      ? []
      : `\`toolApproval.${name}\` names none of the agent's \`tools\` with \`execute\``;
  });
}

export function applyToolSettings(tools: Tools, settings: SdkSettings): Tools {
  // An invalid value is returned unchanged, so that the validation of the tools reports it.
  if (typeof tools !== "object" || tools === null || Array.isArray(tools)) return tools;
  const entries = Object.entries(tools).map(([name, tool]) => {
    if (typeof tool?.execute !== "function") return [name, tool];
    const toolWithContext = addContext(name, tool, settings.toolsContext?.[name]);
    const approvalRule = createApprovalRule(name, tools, settings);
    if (approvalRule === undefined) return [name, toolWithContext];
    // With the status "user-approval", the author has said that the user may decide.
    const { answeredBy = "anyone" } = tool;
    return [name, { ...toolWithContext, needsApproval: true, answeredBy, approvalRule }];
  });
  return Object.fromEntries(entries);
}

/**
 * Returns undefined if `toolApproval` has no rule for this tool. The setting is either one function
 * for all tools, or an object with a status or a function for each tool.
 */
function createApprovalRule(
  toolName: string,
  tools: Tools,
  settings: SdkSettings,
): RuledTool["approvalRule"] {
  const { toolApproval: rules = {}, toolsContext = {} } = settings;
  const toolRule =
    typeof rules !== "function" && Object.hasOwn(rules, toolName) ? rules[toolName] : undefined;
  if (typeof rules !== "function" && toolRule === undefined) return undefined;
  const decide = (input: unknown, { toolCallId, messages, turn }: ApprovalCall): unknown => {
    const runtimeContext = { ...settings.runtimeContext, ...turn.runtimeContext };
    const sharedArguments = { messages, runtimeContext, facts: turn.facts, user: turn.user };
    if (typeof rules === "function") {
      const dynamic = tools[toolName]?.type === "dynamic";
      return rules({
        ...sharedArguments,
        tools,
        toolsContext,
        toolCall: { type: "tool-call", toolCallId, toolName, input, dynamic },
      });
    }
    return typeof toolRule === "function"
      ? toolRule(input, { ...sharedArguments, toolCallId, toolContext: toolsContext[toolName] })
      : toolRule;
  };
  return async (input, call) => {
    const status = statusSchema.safeParse((await decide(input, call)) ?? "not-applicable");
    if (status.success) return status.data;
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `\`toolApproval\` must return one of ${STATUSES} for the tool "${toolName}"`,
    );
  };
}

/**
 * Wraps a tool so that `description`, `needsApproval` and `execute` receive its entry of
 * `toolsContext`.
 */
function addContext(
  name: string,
  originalTool: Tool & { readonly contextSchema?: unknown },
  context: unknown,
): Tool {
  if (context === undefined) return originalTool;
  const { contextSchema, ...tool } = originalTool;
  const { description, needsApproval } = tool;
  // The options object is changed in place, because a copy would lose some of its fields.
  const withContext = async (options: object): Promise<OfSdk> =>
    Object.assign(options, {
      context: await checkSetting(`\`toolsContext.${name}\``, context, contextSchema),
    });
  return {
    ...tool,
    description:
      typeof description === "function" ? description({ context } as never) : description,
    needsApproval:
      typeof needsApproval === "function"
        ? async (input, options) => needsApproval(input, (await withContext(options)) as never)
        : needsApproval,
    // The wrapper is a generator, because the original tool may stream preliminary results.
    async *execute(input, options) {
      const result = originalTool.execute(input, await withContext(options));
      yield* Symbol.asyncIterator in Object(result) ? (result as AsyncIterable<unknown>) : [result];
    },
  };
}

/**
 * Validates a setting by its schema, if it has one, and returns the parsed value.
 * @throws TriadError TRIAD_STEP_INVALID
 */
export async function checkSetting(
  settingName: string,
  value: unknown,
  schema: unknown,
): Promise<unknown> {
  if (schema === undefined) return value;
  const validation = isSchema(schema)
    ? await checkBySchema(value, schema)
    : { problem: "that is not a Standard Schema" };
  if ("value" in validation) return validation.value;
  throw new TriadError(
    "TRIAD_STEP_INVALID",
    `${settingName} does not fit its schema: ${validation.problem}`,
  );
}
