/** What a model passes to the tool `transfer_to_NAME`, and what the next agent gets of it. */
import type { Json } from "@triad/protocol";
import type { AgentDefinition } from "../authoring/definition.ts";
import { describeInputSchema } from "../authoring/input/input-schema.ts";
import { parseInput } from "../authoring/input/parse-input.ts";
import {
  addSubmittedFields,
  makeSubmittedFieldsOptional,
} from "../authoring/input/submitted-fields.ts";
import type { AnswerSchema, HandoffOptions } from "../authoring/turn.ts";
import { describeRequest } from "./subagent-request.ts";

export interface TransferContext {
  readonly agent: Pick<AgentDefinition, "handoffs" | "handoffInputs" | "handoffSkills">;
  readonly team: ReadonlyMap<string, Pick<AgentDefinition, "description" | "input">>;
  loadHandoffInput(): Promise<string>;
}

type Schema = AnswerSchema<unknown>;

export interface Transfer {
  /** Undefined if the tool takes no arguments. */
  readonly schema: Schema | undefined;
  /** @param args the arguments of a valid call */
  read(args: Json): Promise<Pick<HandoffOptions, "input" | "output">>;
}

/** The keys are the names in the agent's `handoffs`. */
export type Transfers = ReadonlyMap<string, Transfer>;

const WITHOUT_ARGUMENTS: Transfer = { schema: undefined, read: async () => ({}) };

export async function describeTransfers(context: TransferContext): Promise<Transfers> {
  const transfers = new Map<string, Transfer>();
  for (const to of context.agent.handoffs ?? [])
    transfers.set(to, await describeTransfer(context, to));
  return transfers;
}

async function describeTransfer(context: TransferContext, to: string): Promise<Transfer> {
  const { agent } = context;
  const { handoffInputs = {} } = agent;
  const declared = Object.hasOwn(handoffInputs, to) ? handoffInputs[to] : undefined;
  const receiver = findReceiverSchema(context, to);
  if (receiver === undefined)
    return declared
      ? { schema: declared, read: async (output) => ({ output }) }
      : WITHOUT_ARGUMENTS;

  const input = await context.loadHandoffInput();
  return declared === undefined
    ? createTypedTransfer(receiver, input)
    : createDeclaredTransfer(declared, receiver, input);
}

/**
 * A hand-off with its own `inputSchema`.
 * @param submitted the input that supplies the fields that the model leaves out
 */
function createDeclaredTransfer(schema: Schema, receiver: Schema, submitted: string): Transfer {
  const { fields } = describeInputSchema(receiver);
  return {
    schema,
    async read(args) {
      // Arguments that name no field of the receiver, such as a reason, are not its input.
      if (!Object.keys(Object(args)).some((name) => fields.has(name))) return { output: args };
      return { output: args, input: JSON.stringify(addSubmittedFields(args, submitted, receiver)) };
    },
  };
}

/** A hand-off whose tool has the receiver's schema. */
function createTypedTransfer(receiver: Schema, submitted: string): Transfer {
  const request = describeRequest(receiver);
  const standard = request.schema["~standard"];
  const readInput = (args: unknown): unknown =>
    addSubmittedFields(request.readInput(args), submitted, receiver);
  const passesNothing = async (args: unknown): Promise<boolean> =>
    Object.keys(Object(args)).length === 0 && fits(submitted, receiver);
  const validate: typeof standard.validate = async (args) => {
    if (await passesNothing(args)) return { value: args };
    const checked = await receiver["~standard"].validate(readInput(args));
    return checked.issues === undefined ? { value: args } : checked;
  };
  const jsonSchema = {
    input: (): unknown =>
      makeSubmittedFieldsOptional(
        Object(standard.jsonSchema?.input({ target: "draft-2020-12" })),
        submitted,
        receiver,
      ),
  };
  return {
    schema: { "~standard": { ...standard, validate, jsonSchema } },
    async read(args) {
      if (await passesNothing(args)) return {};
      const input = readInput(args) ?? null;
      return { input: typeof input === "string" ? input : JSON.stringify(input) };
    },
  };
}

/** A skill has the schema of its first agent, if all of its agents have one. */
function findReceiverSchema({ agent, team }: TransferContext, to: string): Schema | undefined {
  const schemas = (agent.handoffSkills?.get(to) ?? [to]).map((name) => team.get(name)?.input);
  return schemas.includes(undefined) ? undefined : schemas[0];
}

/** A transform may reject an input by throwing, as `new URL(text)` does. */
const fits = (input: string, receiver: Schema): Promise<boolean> =>
  parseInput(input, receiver).then(
    (parsed) => "value" in parsed,
    () => false,
  );
