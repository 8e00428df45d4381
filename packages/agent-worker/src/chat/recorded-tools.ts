/**
 * Lets the replay of an answer that has ended show all its recorded tool calls, although a
 * deployment has removed a tool or changed its schema. That replay executes no tool, and no model
 * reads its results.
 */
import { type Dispatch, type Json, TOOL_PREFIX } from "@triad/protocol";
import { z } from "zod";
import type { Tool } from "../authoring/turn.ts";
import { never } from "../effects/order/phase.ts";
import { parseBySchema } from "../tools/input-schema.ts";
import { copyWith } from "./copy-tool.ts";

type Tools = Readonly<Record<string, Tool | undefined>>;

export function withRecordedTools(tools: Tools, dispatch: Dispatch): Tools {
  const { effects = [], openEffects = [] } = dispatch;
  const recorded = [...effects, ...openEffects]
    .filter(({ kind, parent }) => kind === "tool" && parent === undefined)
    .map(({ name }) => name.slice(TOOL_PREFIX.length))
    .map((name) => [name, acceptAnyInput(Object.hasOwn(tools, name) ? tools[name] : undefined)]);
  return { ...tools, ...Object.fromEntries(recorded) };
}

function acceptAnyInput(tool: Tool | undefined): object {
  const anyInput = z.looseObject({});
  if (tool === undefined) return { inputSchema: anyInput, execute: never };
  const inputSchema = anyInput.transform(async (input) => {
    const parsed = await parseBySchema(tool.inputSchema, input as Json);
    return "value" in parsed ? parsed.value : input;
  });
  return copyWith(tool, { inputSchema });
}
