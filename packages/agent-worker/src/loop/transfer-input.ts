/** What a model passes to the tool `transfer_to_NAME`, and what the next agent gets of it. */
import type { Dispatch, Json } from "@triad/protocol";
import type { AgentDefinition } from "../authoring/definition.ts";
import { describeInputSchema } from "../authoring/input/input-schema.ts";
import { parseInput } from "../authoring/input/parse-input.ts";
import type { AnswerSchema, HandoffOptions } from "../authoring/turn.ts";
import { describeRequest } from "./subagent-request.ts";

export interface TransferContext {
  readonly agent: Pick<AgentDefinition, "handoffs" | "handoffInputs" | "handoffSkills">;
  readonly team: ReadonlyMap<string, Pick<AgentDefinition, "description" | "input">>;
  readonly dispatch: Pick<Dispatch, "input" | "level">;
}

/** Undefined if the tool takes no arguments. */
export function findTransferSchema(
  context: TransferContext,
  to: string,
): AnswerSchema<unknown> | undefined {
  const declared = findDeclaredSchema(context, to);
  const receiver = findReceiverSchema(context, to);
  if (declared !== undefined || receiver === undefined) return declared;

  const standard = describeRequest(receiver).schema["~standard"];
  const validate = async (args: unknown) =>
    (await keepsTaskInput(context, receiver, args)) ? { value: args } : standard.validate(args);
  return { "~standard": { ...standard, validate } };
}

/** @param args the arguments of a valid call */
export async function readTransferArguments(
  context: TransferContext,
  to: string,
  args: Json,
): Promise<Pick<HandoffOptions, "input" | "output">> {
  const receiver = findReceiverSchema(context, to);
  if (findDeclaredSchema(context, to) !== undefined) {
    // Arguments that name no field of the receiver, such as a reason, are not its input.
    const fields = receiver && describeInputSchema(receiver).fields;
    const isInput = Object.keys(Object(args)).some((name) => fields?.has(name));
    return { output: args, ...(isInput && { input: JSON.stringify(args) }) };
  }
  if (receiver === undefined || (await keepsTaskInput(context, receiver, args))) return {};

  const input = describeRequest(receiver).readInput(args) ?? null;
  return { input: typeof input === "string" ? input : JSON.stringify(input) };
}

const findDeclaredSchema = (
  { agent: { handoffInputs = {} } }: TransferContext,
  to: string,
): AnswerSchema<unknown> | undefined =>
  Object.hasOwn(handoffInputs, to) ? handoffInputs[to] : undefined;

/** A skill has the schema of its first agent, if all of its agents have one. */
function findReceiverSchema(
  { agent, team }: TransferContext,
  to: string,
): AnswerSchema<unknown> | undefined {
  const schemas = (agent.handoffSkills?.get(to) ?? [to]).map((name) => team.get(name)?.input);
  return schemas.includes(undefined) ? undefined : schemas[0];
}

/**
 * After a transfer without arguments, the receiver gets the task's input, if that fits its schema.
 */
async function keepsTaskInput(
  { dispatch }: TransferContext,
  receiver: AnswerSchema<unknown>,
  args: unknown,
): Promise<boolean> {
  if (Object.keys(Object(args)).length > 0) return false;
  return "value" in (await parseInput(dispatch.input, receiver));
}
