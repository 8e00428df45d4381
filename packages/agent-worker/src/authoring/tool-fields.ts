/** Checks the fields of a tool. */

import { limits, type OnDoubt } from "@triad/protocol";
import { suggestOption } from "@triad/protocol/internal";
import { ANSWERER_NAMES, isAnswerer } from "./answered-by.ts";
import { findRetryProblem } from "./retry-options.ts";
import type { Tool } from "./turn.ts";

/** Tool options that are passed on to the provider unchanged. */
export const PROVIDER_OPTIONS = [
  "title",
  "strict",
  "inputExamples",
  "providerOptions",
  "outputSchema",
] as const;
/** Tool options that are used here. `metadata` is left to the author. */
const TRIAD_OPTIONS = [
  "description",
  "inputSchema",
  "execute",
  "needsApproval",
  "approvalRule",
  "toModelOutput",
  "onDoubt",
  "replay",
  "onError",
  "id",
  "certain",
  "retry",
  "retryForMs",
  "limits",
  "effect",
  "undo",
  "readOnly",
  "answeredBy",
  "userMayEdit",
  "once",
  "timeoutMs",
  "deferLoading",
];
const TOOL_OPTIONS: ReadonlySet<string> = new Set([
  ...PROVIDER_OPTIONS,
  ...TRIAD_OPTIONS,
  "type",
  "metadata",
  "_meta",
]);

/** Such as `openai.tools.webSearch()`. Without `execute`, the provider also runs it. */
export const isProviderTool = (tool: Tool): boolean => tool.type === "provider" && "args" in tool;

/** Whether the browser runs the tool. As in the AI SDK, such a tool has no `execute`. */
export const isBrowserTool = (tool: Tool): boolean =>
  tool.execute === undefined && tool.inputSchema !== undefined && !isProviderTool(tool);

/** The tool's `onDoubt`, which may be given as the AI SDK's `replay`. */
export const readOnDoubt = ({ onDoubt, replay }: Tool): OnDoubt | undefined =>
  replay === "never" ? "ask" : onDoubt;

const isSchema = (value: unknown): boolean => "~standard" in Object(value);

/** Such as `{ order: z.number() }`. A schema of the AI SDK has `jsonSchema`. */
function isBareShape(schema: unknown): boolean {
  const fields = Object(schema);
  return !isSchema(schema) && !("jsonSchema" in fields) && Object.values(fields).some(isSchema);
}

/**
 * @param isLoop the tool is for an agent with instructions, which may have tools of its provider
 * and of the browser
 */
export function findToolProblem(name: string, tool: Tool, isLoop: boolean): string | undefined {
  if (isLoop && isProviderTool(tool)) return undefined;
  if (isBareShape(tool.inputSchema)) {
    return `the \`inputSchema\` of the tool "${name}" is not a schema; wrap its fields in z.object({ … })`;
  }
  if (isLoop && isBrowserTool(tool)) {
    const option = (
      ["needsApproval", "undo", "limits", "once", "timeoutMs", "retry"] as const
    ).find((field) => tool[field] !== undefined && tool[field] !== false);
    if (option !== undefined)
      return `the tool "${name}" has no \`execute\`, so it runs in the browser, and can't have \`${option}\``;
  } else if (typeof tool.execute !== "function") {
    const advice = isLoop
      ? "make it with `defineTool`, or with `tool` of the AI SDK"
      : "for tools that the provider runs, use the SDK's generateText with `turn.model`";
    return `the tool "${name}" has no \`execute\`; ${advice}`;
  }
  const unknown = Object.entries(tool).find(
    ([option, value]) => value !== undefined && !TOOL_OPTIONS.has(option),
  );
  if (unknown === undefined) return checkToolOptions(name, tool);
  const advice = suggestOption(unknown[0], [...TOOL_OPTIONS]);
  return `the tool "${name}" has \`${unknown[0]}\`, which is not supported here${advice}`;
}

/** Returns what is wrong with `replay`. */
export function findReplayProblem(name: string, tool: Tool): string | undefined {
  const { replay = "safe", onDoubt = "ask", effect } = tool;
  const prefix = `the tool "${name}" has`;
  if (replay === "safe") return undefined;
  if (replay !== "never") return `${prefix} an unknown \`replay\`; it must be "never" or "safe"`;
  if (onDoubt !== "ask")
    return `${prefix} \`replay: "never"\`, but \`onDoubt: "${onDoubt}"\` would repeat its calls; remove one of them`;
  if (effect === false)
    return `${prefix} \`replay: "never"\`, but with \`effect: false\` it runs in every replay; give \`onDoubt: "ask"\` to the effects inside it instead`;
  return undefined;
}

/** Returns what is wrong with `answeredBy`, `userMayEdit`, `once`, `timeoutMs`, `retry` or `replay`. */
export function checkToolOptions(name: string, tool: Tool): string | undefined {
  const { answeredBy, needsApproval, once, timeoutMs, effect } = tool;
  const prefix = `the tool "${name}" has`;
  if (answeredBy !== undefined && !isAnswerer(answeredBy))
    return `${prefix} an unknown \`answeredBy\`; it must be ${ANSWERER_NAMES}`;
  if (answeredBy !== undefined && needsApproval === undefined)
    return `${prefix} \`answeredBy\`, but no \`needsApproval\`; for its own questions, pass \`answeredBy\` to turn.ask`;
  for (const flag of ["once", "userMayEdit"] as const)
    if (tool[flag] !== undefined && typeof tool[flag] !== "boolean")
      return `${prefix} a \`${flag}\` that is neither true nor false`;
  if (!isTimeLimit(timeoutMs)) return `${prefix} ${BAD_TIME_LIMIT}`;
  const retryProblem = findRetryProblem(tool);
  if (retryProblem !== undefined) return `${prefix} ${retryProblem}`;
  if (tool.retryForMs !== undefined && tool.retry === undefined && tool.readOnly !== true)
    return `${prefix} \`retryForMs\`, but no \`retry\`; a tool that writes has no default retries`;
  const retryOption = (["retry", "retryForMs"] as const).find((one) => tool[one] !== undefined);
  if (effect === false && retryOption !== undefined)
    return `${prefix} \`${retryOption}\`, but with \`effect: false\` its calls are not recorded; give \`${retryOption}\` to the effects inside it`;
  if (effect === false && (once === true || timeoutMs !== undefined))
    return `${prefix} \`${once ? "once" : "timeoutMs"}\`, but with \`effect: false\` its calls are not recorded; remove one of them`;
  return findReplayProblem(name, tool);
}

/** A table such as `{ refund: isStaff ? refund : undefined }` has gaps. */
export function omitAbsentTools<T>(
  tools: Readonly<Record<string, T | undefined>>,
): Record<string, T> {
  return Object.fromEntries(
    Object.entries(tools).filter((entry): entry is [string, T] => entry[1] !== undefined),
  );
}

export const BAD_TIME_LIMIT: string = `a \`timeoutMs\` that is not a whole number from 1 to ${limits.CALL_TIMEOUT_MS_MAX}`;

export const isTimeLimit = (ms: number | undefined): boolean =>
  ms === undefined || (Number.isInteger(ms) && ms > 0 && ms <= limits.CALL_TIMEOUT_MS_MAX);
