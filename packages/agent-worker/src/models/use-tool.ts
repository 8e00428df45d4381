/**
 * Calls a tool that a model has asked for. What goes wrong is told to the model, unless it must end
 * the step.
 */
import type { Json } from "@triad/protocol";
import { isOfPage } from "../authoring/tool-fields.ts";
import type { GeneratedToolCall, Tool } from "../authoring/turn.ts";
import { failureOf } from "../effects/step-failure.ts";
import type { ToolCall, ToolRound } from "../model.ts";
import { changeNote, ToolRefused, withChangeNote } from "../tools/approval.ts";
import { callInBrowser } from "../tools/browser-call.ts";
import { asJson, callTool, endsStep, type ToolPorts, type ToolUse } from "../tools/tool-call.ts";
import { inputOf } from "../tools/tool-input.ts";

/** The result of a tool call, in the forms for the model and for the step. */
export interface ToolEnd {
  readonly call: GeneratedToolCall;
  readonly told: Json;
  readonly output: Json;
}

export async function useTool(
  call: ToolCall,
  tools: Readonly<Record<string, Tool>>,
  own: Pick<ToolUse, "onDoubt" | "id">,
  ports: ToolPorts,
): Promise<ToolEnd> {
  const { name, input, id, sent = input } = call;
  const failed = (error: string): ToolEnd => ({
    call: { name, input, result: { error }, error },
    told: { error },
    output: null,
  });
  const tool = Object.hasOwn(tools, name) ? tools[name] : undefined;
  if (
    tool === undefined ||
    (typeof tool.execute !== "function" && !isOfPage(tool)) ||
    call.problem !== undefined
  )
    return failed(call.problem ?? `there is no tool "${name}"`);
  try {
    const value = await inputOf(call, tool);
    const changes: Json[] = [];
    const onChanged = (known: Json): void => void changes.push(known);
    const use = { name, tool, input: value, known: sent, toolCallId: id, ...own, onChanged };
    const result =
      (await (isOfPage(tool) ? callInBrowser(use, ports.effects) : callTool(use, ports))) ?? null;
    const [changed] = changes;
    const used = changed === undefined ? value : await inputOf({ ...call, sent: changed }, tool);
    const output = withChangeNote(
      await tool.toModelOutput?.({ toolCallId: id, input: used, output: result } as never),
      changed,
    );
    const told = changed === undefined ? result : { note: changeNote(changed), result };
    return {
      call: { name, input: changed ?? input, result },
      told: asJson(told),
      output: asJson(output),
    };
  } catch (error) {
    const isTold =
      error instanceof ToolRefused || (tool.onError !== "fail" && !endsStep(error, ports));
    if (!isTold) throw error;
    // In the form in which the journal keeps the error, so that a replay tells the model the same.
    return failed(failureOf(error).error.message);
  }
}

const ordered = new WeakSet<Tool>();

/** The calls of such tools build on each other. So each begins when the one before it has ended. */
export function runInOrder(tool: Tool): void {
  ordered.add(tool);
}

/** Makes the calls of one answer. All other calls run together. */
export function useAll<T>(
  calls: readonly ToolCall[],
  tools: Readonly<Record<string, Tool>>,
  use: (call: ToolCall) => T | Promise<T>,
): Promise<T[]> {
  let last: Promise<unknown> = Promise.resolve();
  return Promise.all(
    calls.map((call) => {
      if (!ordered.has(tools[call.name] as Tool)) return use(call);
      const end = last.then(() => use(call));
      last = end;
      return end;
    }),
  );
}

export function roundOf(
  ends: readonly ToolEnd[],
): Pick<ToolRound, "results" | "failed" | "outputs"> {
  const failed = ends.flatMap(({ call }, i) => (call.error === undefined ? [] : [i]));
  return {
    results: ends.map(({ told }) => told),
    ...(failed.length === 0 ? {} : { failed }),
    ...(ends.every(({ output }) => output === null)
      ? {}
      : { outputs: ends.map(({ output }) => output) }),
  };
}
