/** Calls the author's `prepareStep` and `stopWhen`, and checks what they return. */
import { type ConversationMessage, type Json, TriadError } from "@triad/protocol";
import type { ModelMessage } from "ai";
import { z } from "zod";
import type { AgentDefinition } from "../authoring/define.ts";
import { settingsSchema } from "../authoring/instructed-fields.ts";
import type { LoopStep, StepChanges } from "../authoring/loop-controls.ts";
import { labelOf } from "../authoring/model-label.ts";
import { jsonTextOf } from "../models/given-messages.ts";
import { ownRounds, stepOf, stepsOf } from "./own-rounds.ts";
import type { RoundGiven, RoundPorts } from "./round-ports.ts";

export interface Changes extends Pick<StepChanges, "toolChoice" | "activeTools" | "instructions"> {
  /** Its place in the agent's list. */
  readonly model?: number;
  readonly messages?: readonly Json[];
  readonly settings?: object;
}

const changesSchema = z.looseObject({
  model: z
    .union([
      z.string(),
      z.custom<Exclude<StepChanges["model"], string | undefined>>((one) => typeof one === "object"),
    ])
    .optional(),
  toolChoice: z
    .union([
      z.enum(["auto", "none", "required"]),
      z.strictObject({ type: z.literal("tool"), toolName: z.string() }),
    ])
    .optional(),
  activeTools: z.array(z.string()).optional(),
  instructions: z.string().optional(),
  messages: z.array(z.unknown()).min(1).optional(),
});

/** @throws TriadError TRIAD_STEP_INVALID, and what the hook throws */
export async function changesOf(given: RoundGiven, messages: readonly object[]): Promise<Changes> {
  const { definition, dispatch, history, instructions, situation, tools } = given;
  if (definition.prepareStep === undefined) return {};
  const rounds = ownRounds(history, dispatch);
  const copies: { steps?: readonly LoopStep[]; messages?: ModelMessage[] } = {};
  const said = await definition.prepareStep({
    ...situation,
    instructions,
    stepNumber: rounds.covered + rounds.entries.length,
    get steps() {
      copies.steps ??= stepsOf(rounds);
      return copies.steps;
    },
    get messages() {
      copies.messages ??= structuredClone(messages) as ModelMessage[];
      return copies.messages;
    },
  });
  const invalid = (problem: string): TriadError =>
    new TriadError(
      "TRIAD_STEP_INVALID",
      `\`prepareStep\` of agent "${definition.name}": ${problem}`,
    );
  const read = <T>(schema: z.ZodType<T>, value: object): T => {
    const parsed = schema.safeParse(
      Object.fromEntries(Object.entries(value).filter(([, field]) => field !== undefined)),
    );
    if (parsed.success) return parsed.data;
    throw invalid(
      parsed.error.issues.map(({ path, message }) => [...path, message].join(": ")).join("; "),
    );
  };
  const {
    model,
    toolChoice,
    activeTools,
    instructions: own,
    messages: others,
    maxOutputTokens,
    ...rest
  } = read(changesSchema, said ?? {});
  const settings = read(settingsSchema, { outputTokensMax: maxOutputTokens, ...rest });
  const unknown = activeTools?.find((name) => !Object.hasOwn(tools, name));
  if (unknown !== undefined)
    throw invalid(
      `activeTools: there is no tool "${unknown}"; the agent has ${Object.keys(tools).join(", ")}`,
    );
  if (
    typeof toolChoice === "object" &&
    !(activeTools ?? Object.keys(tools)).includes(toolChoice.toolName)
  )
    throw invalid(`toolChoice: "${toolChoice.toolName}" is not one of the active tools`);
  const place = model === undefined ? undefined : placeOf(model, definition);
  if (place === -1)
    throw invalid(
      `model: ${labelOf(model ?? "")} is not in the agent's list of models, which has its price and limits`,
    );
  return {
    toolChoice,
    activeTools,
    instructions: own,
    settings,
    ...(place === undefined ? {} : { model: place }),
    ...(others === undefined
      ? {}
      : { messages: JSON.parse(jsonTextOf(others as ModelMessage[])) as readonly Json[] }),
  };
}

function placeOf(wanted: NonNullable<StepChanges["model"]>, definition: AgentDefinition): number {
  const list = [definition, ...(definition.fallbacks ?? [])];
  const same = list.findIndex(({ modelObject, model }) => (modelObject ?? model) === wanted);
  return same === -1
    ? list.findIndex(({ model = "" }) => labelOf(model) === labelOf(wanted))
    : same;
}

/**
 * The place of the call whose result ends the task, or -1 if the task ends without one. Undefined
 * if it goes on. A call that has failed stops nothing: its error is no answer.
 */
export async function stoppingCall(
  round: readonly ConversationMessage[],
  ports: RoundPorts,
): Promise<number | undefined> {
  const { stopWhen } = ports.definition;
  if (stopWhen === undefined) return undefined;
  const before = stepsOf(ownRounds(await ports.history(), ports.dispatch));
  const step = stepOf(
    round.map((message) =>
      message.role === "tool" ? message : { ...message, parts: message.parts.filter(isOwn) },
    ),
  );
  const stopsWith = async (toolResults: LoopStep["toolResults"]): Promise<boolean> => {
    const toolCalls = step.toolCalls.filter((call) =>
      toolResults.some(({ toolCallId }) => toolCallId === call.toolCallId),
    );
    const steps = [...before, { ...step, toolCalls, toolResults }];
    return (await Promise.all([stopWhen].flat().map((isMet) => isMet({ steps })))).some(Boolean);
  };
  if (!(await stopsWith(step.toolResults))) return undefined;
  let last = step.toolResults.at(-1);
  for (const result of step.toolResults.length > 1 ? step.toolResults : [])
    if (await stopsWith([result])) last = result;
  return step.toolCalls.findIndex(({ toolCallId }) => toolCallId === last?.toolCallId);
}

const isOwn = (part: ConversationMessage["parts"][number]): boolean =>
  part.type !== "tool-result" && (part.type !== "tool-call" || part.providerExecuted !== true);
