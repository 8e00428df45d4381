/** Checks the options of `turn.generate`. Unknown options are refused, never ignored. */

import { escapeNoteTags, TriadError } from "@triad/protocol";
import { suggestOption } from "@triad/protocol/internal";
import { isSchema } from "../authoring/answer-schema.ts";
import { findToolProblem, isProviderTool, PROVIDER_OPTIONS } from "../authoring/tool-fields.ts";
import type { GenerateOptions, Tool } from "../authoring/turn.ts";
import type { ToolSpec } from "../model.ts";

const OPTIONS: Readonly<Record<keyof Required<GenerateOptions>, true>> = {
  prompt: true,
  messages: true,
  system: true,
  values: true,
  stream: true,
  temperature: true,
  outputTokensMax: true,
  onDoubt: true,
  tools: true,
  roundsMax: true,
  key: true,
  id: true,
  schema: true,
  check: true,
  textTokens: true,
  factTokens: true,
  promptTokens: true,
};

/** Options of the AI SDK → the option to use here. */
const OTHER_NAMES: Readonly<Record<string, string>> = {
  instructions: "use `system`",
  maxOutputTokens: "use `outputTokensMax`",
  maxTokens: "use `outputTokensMax`",
  stopWhen: "use `roundsMax`; to stop at a hand-off, give the agent `instructions` and `handoffs`",
  output: "use `schema`",
  toolApproval: "use `needsApproval` of the tool",
  abortSignal: "the call is aborted when the step ends",
  maxRetries: "use the agent's `retry`",
};

/** @throws TriadError TRIAD_STEP_INVALID */
export function checkOptions(options: GenerateOptions): void {
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || Object.hasOwn(OPTIONS, name)) continue;
    const instead = Object.hasOwn(OTHER_NAMES, name)
      ? `; ${OTHER_NAMES[name]}`
      : suggestOption(name, Object.keys(OPTIONS)) ||
        "; for all options of the AI SDK, use `turn.model`";
    throw invalid(`there is no option \`${name}\`${instead}`);
  }
  if (options.messages !== undefined && options.prompt !== undefined)
    throw invalid("pass `prompt` or `messages`, not both");
  if (options.schema !== undefined && !isSchema(options.schema))
    throw invalid("`schema` must be a zod schema or another Standard Schema");
  if (options.check !== undefined && typeof options.check !== "function")
    throw invalid("`check` must be a function");
  const [problem] = Object.entries(options.tools ?? {}).flatMap(
    ([name, tool]) => findToolProblem(name, tool, false) ?? [],
  );
  if (problem !== undefined) throw invalid(problem);
}

export function toToolSpecs(tools: Readonly<Record<string, Tool>>): readonly ToolSpec[] {
  return Object.entries(tools).map(([name, tool]) => {
    const { description, inputSchema } = tool;
    if (isProviderTool(tool)) {
      const { execute: _execute, needsApproval: _needsApproval, ...more } = tool;
      return { name, description: "", inputSchema, more };
    }
    const more = Object.fromEntries(
      PROVIDER_OPTIONS.flatMap((key) => (tool[key] === undefined ? [] : [[key, tool[key]]])),
    );
    return {
      name,
      // It may come from an MCP server.
      description: escapeNoteTags(
        (typeof description === "function" ? description({ context: {} } as never) : description) ??
          "",
      ),
      inputSchema,
      ...(Object.keys(more).length === 0 ? {} : { more }),
    };
  });
}

const invalid = (message: string): TriadError =>
  new TriadError("TRIAD_STEP_INVALID", `turn.generate: ${message}`);
