/** Calls the author's `prepareStep` and `stopWhen`, and checks what they return. */

import { type ConversationMessage, type Json, TriadError } from "@triad/protocol";
import { escapeForgedTags, listOwnTags } from "@triad/protocol/internal";
import type { ModelMessage } from "ai";
import { z } from "zod";
import type { AgentDefinition } from "../authoring/define.ts";
import { settingsSchema } from "../authoring/instructed-fields.ts";
import type {
  LoopHooks,
  LoopStep,
  PrepareStepFunction,
  StepChanges,
} from "../authoring/loop-controls.ts";
import { getModelLabel } from "../authoring/models/model-label.ts";
import { TURN } from "../authoring/sdk-agent/sdk-hooks.ts";
import type { AnyModel } from "../authoring/turn.ts";
import { shortenToolName } from "../effects/tool-names.ts";
import type { ToolResult } from "../models/run-tools.ts";
import { stringifyWithBytes } from "../tools/json-value.ts";
import { parseOutput } from "../tools/typed-answer.ts";
import { findOwnRounds, type OwnRounds, toLoopStep, toLoopSteps } from "./own-rounds.ts";
import type { RequestInput } from "./round-context.ts";

export interface Changes extends Pick<StepChanges, "toolChoice" | "activeTools" | "instructions"> {
  /** The index of the chosen model in the agent's list. */
  readonly model?: number;
  /** A `ModelPick` that is not checked yet. It is asked in place of the agent's list. */
  readonly picked?: object;
  readonly messages?: readonly Json[];
  readonly settings?: object;
}

const changesSchema = z.looseObject({
  model: z
    .union([
      z.string(),
      z.custom<Exclude<StepChanges["model"], string | undefined>>(
        (one) => typeof one === "object" && one !== null,
      ),
    ])
    .optional(),
  toolChoice: z
    .union([
      z.enum(["auto", "none", "required"]),
      z.strictObject({ type: z.literal("tool"), toolName: z.string().transform(shortenToolName) }),
    ])
    .optional(),
  activeTools: z.array(z.string().transform(shortenToolName)).optional(),
  instructions: z.string().optional(),
  system: z.string().optional(),
  messages: z.array(z.unknown()).min(1).optional(),
});

/** @throws TriadError TRIAD_STEP_INVALID, and what the hook throws */
export async function runPrepareStep(
  input: RequestInput,
  messages: readonly object[],
): Promise<Changes> {
  const { agent, dispatch, history, instructions, situation, tools } = input;
  if (agent.prepareStep === undefined) return {};
  const rounds = findOwnRounds(history, dispatch);
  const copies: { steps?: readonly LoopStep[]; messages?: ModelMessage[] } = {};
  const prepareStep: PrepareStepFunction = agent.prepareStep;
  const returned = await prepareStep({
    ...situation,
    runtimeContext: situation[TURN].runtimeContext,
    instructions,
    stepNumber: rounds.covered + rounds.entries.length,
    get steps() {
      copies.steps ??= toLoopSteps(rounds);
      return copies.steps;
    },
    get messages() {
      copies.messages ??= structuredClone(messages) as ModelMessage[];
      return copies.messages;
    },
  });
  const createError = (problem: string): TriadError =>
    new TriadError("TRIAD_STEP_INVALID", `\`prepareStep\` of agent "${agent.name}": ${problem}`);
  const parse = <T>(schema: z.ZodType<T>, value: object): T => {
    const parsed = schema.safeParse(
      Object.fromEntries(Object.entries(value).filter(([, field]) => field !== undefined)),
    );
    if (parsed.success) return parsed.data;
    throw createError(
      parsed.error.issues.map(({ path, message }) => [...path, message].join(": ")).join("; "),
    );
  };
  const {
    model,
    price,
    limits,
    keyOwner,
    withinMs,
    fallbacks,
    toolChoice,
    activeTools,
    system,
    instructions: newInstructions = system,
    messages: newMessages,
    maxOutputTokens,
    ...rest
  } = parse(changesSchema, returned ?? {});
  const settings = parse(settingsSchema, { outputTokensMax: maxOutputTokens, ...rest });
  const unknown = activeTools?.find((name) => !Object.hasOwn(tools, name));
  if (unknown !== undefined)
    throw createError(
      `activeTools: there is no tool "${unknown}"; the agent has ${Object.keys(tools).join(", ")}`,
    );
  if (
    typeof toolChoice === "object" &&
    !(activeTools ?? Object.keys(tools)).includes(toolChoice.toolName)
  )
    throw createError(`toolChoice: "${toolChoice.toolName}" is not one of the active tools`);
  const options = { price, limits, keyOwner, withinMs, fallbacks };
  const hasOptions = Object.values(options).some((value) => value !== undefined);
  if (model === undefined && hasOptions)
    throw createError("`price`, `limits`, `keyOwner`, `withinMs` and `fallbacks` need a `model`");
  return {
    toolChoice,
    activeTools,
    instructions: newInstructions,
    settings,
    ...(model === undefined ? {} : chooseModel(model, hasOptions ? options : undefined, input)),
    ...(newMessages === undefined
      ? {}
      : {
          messages: escapeForgedTags(
            JSON.parse(stringifyWithBytes(newMessages as ModelMessage[])) as readonly Json[],
            new Set(listOwnTags(messages)),
          ),
        }),
  };
}

/**
 * Finds the hook's model in the agent's list, by identity or else by name. Returns its index as
 * `model`. The hook's own model, `picked`, is called instead of the listed one.
 */
function chooseModel(
  requestedModel: AnyModel,
  options: object | undefined,
  { agent }: RequestInput,
): Pick<Changes, "model" | "picked"> {
  const list = [agent, ...(agent.fallbacks ?? [])];
  const label = getModelLabel(requestedModel);
  const exactIndex = list.findIndex(
    ({ modelObject, model }) => modelObject === requestedModel || model === requestedModel,
  );
  const position =
    exactIndex === -1
      ? list.findIndex(({ model = "" }) => getModelLabel(model) === label)
      : exactIndex;
  const picked = options === undefined ? [requestedModel] : { ...options, model: requestedModel };
  return position === -1 ? { picked } : { model: position, picked };
}

export const hasHooks = ({ prepareStep, stopWhen }: LoopHooks): boolean =>
  prepareStep !== undefined || stopWhen !== undefined;

/**
 * Evaluates `stopWhen`. Returns the result of the tool call that has met a condition, or undefined
 * if no condition is met. A condition that also holds without the round's calls, such as a number
 * of steps, is met "without a call". A failed call meets no condition, because its error can't
 * serve as the answer.
 */
export async function runStopWhen(
  stopWhen: NonNullable<LoopHooks["stopWhen"]>,
  earlierRounds: OwnRounds,
  messages: readonly ConversationMessage[],
  toolResults: readonly ToolResult[],
): Promise<ToolResult | "without a call" | undefined> {
  const earlierSteps = toLoopSteps(earlierRounds);
  const step = toLoopStep(
    messages,
    new Map(toolResults.map(({ toolCallId, call }) => [toolCallId, call.result])),
  );
  const succeeded = toolResults.filter((result) =>
    step.toolResults.some(({ toolCallId }) => toolCallId === result.toolCallId),
  );

  let isMet = false;
  const causes = new Set<ToolResult>();
  for (const condition of [stopWhen].flat()) {
    const holdsWith = (results: readonly ToolResult[]) =>
      condition({ steps: [...earlierSteps, keepCalls(step, results)] });
    if (!(await holdsWith(succeeded))) continue;
    isMet = true;
    if (await holdsWith([])) continue;
    for (const result of succeeded) {
      const others = succeeded.filter((other) => other !== result);
      // The call is a cause if it meets the condition alone, or if the other calls don't.
      if ((await holdsWith([result])) || !(await holdsWith(others))) causes.add(result);
    }
  }
  if (!isMet) return undefined;
  return succeeded.findLast((result) => causes.has(result)) ?? "without a call";
}

/** The step as if only these calls had succeeded. */
function keepCalls(step: LoopStep, results: readonly ToolResult[]): LoopStep {
  const isKept = (part: object): boolean =>
    !("toolCallId" in part) || results.some(({ toolCallId }) => toolCallId === part.toolCallId);
  return {
    ...step,
    toolCalls: step.toolCalls.filter(isKept),
    toolResults: step.toolResults.filter(isKept),
    content: step.content.filter((part) => part.type === "tool-error" || isKept(part)),
  };
}

/** @throws TriadError TRIAD_STEP_INVALID */
export async function parseStopResult(
  { name, output }: AgentDefinition,
  result: Json,
): Promise<unknown> {
  if (output === undefined) return result;
  const parsed = await parseOutput(JSON.stringify(result), output);
  if ("value" in parsed) return parsed.value;
  throw new TriadError(
    "TRIAD_STEP_INVALID",
    `agent "${name}" stops at a tool whose result does not fit \`output\`: ${parsed.problem}`,
  );
}
