/** `defineActor`: a state and its handlers, as an agent whose step handles one message. */
import {
  type ActorMessage,
  isReservedHandler,
  isToken,
  type Json,
  limits,
  STATE_FACT,
  TriadError,
} from "@triad/protocol";
import { isSchema, stringifyAnySchema } from "../answer-schema.ts";
import { defineAgent } from "../define.ts";
import type { ActorTurn } from "../loop-turn.ts";
import { toPlainJson } from "../results/plain-json.ts";
import { isResult } from "../results/step-result.ts";
import type { AnswerSchema, StepResult, Tool, Turn } from "../turn.ts";
import { openState, prepareState } from "./actor-state.ts";
import type { Actor, ActorOptions, AnyHandler } from "./actor-types.ts";

type Handlers = ReadonlyMap<string, AnyHandler>;

type AnyHandlers = Record<string, (input: unknown) => unknown>;

interface Definition {
  readonly name: string;
  readonly state: AnswerSchema<unknown>;
  readonly handlers: Handlers;
}

const HANDLER_FIELDS: readonly string[] = [
  ...(["description", "inputSchema", "execute", "undo"] satisfies (keyof AnyHandler)[]),
  ...(["needsApproval", "answeredBy"] satisfies (keyof AnyHandler)[]),
];

const createSchema = (
  validate: AnswerSchema<unknown>["~standard"]["validate"],
  stringify?: () => string | undefined,
): AnswerSchema<unknown> => ({
  "~standard": {
    version: 1,
    vendor: "triad",
    validate,
    ...(stringify && { jsonSchema: { input: () => JSON.parse(stringify() ?? "") } }),
  },
});

const NO_INPUT = createSchema(
  () => ({ value: {} }),
  () => '{"type":"object","properties":{}}',
);

/**
 * Declares a kind of actor, such as an account or a cart. Each key is one actor, which has its own
 * lasting state and handles one message at a time.
 * @example
 * const counter = defineActor({
 *   name: "counter",
 *   state: z.object({ count: z.number().default(0) }),
 *   handlers: (on) => ({
 *     add: on({ execute: (_, { state }) => ++state.count }),
 *   }),
 * });
 * @throws TriadError TRIAD_TEAM_INVALID
 */
export function defineActor<
  State extends object,
  Declared extends Record<string, AnyHandler<State>>,
>(options: ActorOptions<State, Declared>): Actor<State, Declared> {
  const { state, handlers: declare, ...common } = options;
  const declared = typeof declare === "function" ? declare((handler) => handler) : {};
  const definition = {
    name: options.name,
    state,
    handlers: new Map(Object.entries<AnyHandler>(declared)),
  };
  const problems = findProblems(definition);
  if (problems.length > 0) {
    const message = `actor "${options.name}": ${problems.join("; ")}`;
    throw new TriadError("TRIAD_TEAM_INVALID", message, { problems });
  }

  const agent = defineAgent({
    concurrency: limits.CONCURRENCY_MAX,
    ...common,
    input: createMessageSchema(definition.handlers),
    step: (turn, message) => handleMessage(definition, turn as ActorTurn, message as ActorMessage),
  });
  const toTools: Actor<State, Declared>["toTools"] = (getKey) => createTools(definition, getKey);
  return { ...agent, handlers: [...definition.handlers.keys()], state, toTools } as never;
}

function findProblems({ state, handlers }: Definition): readonly string[] {
  const problems = isSchema(state)
    ? []
    : ["`state` must be a Zod schema or another Standard Schema"];
  if (handlers.size === 0)
    problems.push("`handlers` must be a function such as `(on) => ({ add: on({ execute }) })`");
  for (const [name, handler] of handlers) {
    const report = (problem: string): void => void problems.push(`handler "${name}": ${problem}`);
    if (!isToken(name)) report("its name may have only letters, digits, _ and -");
    if (isReservedHandler(name)) report("this name is reserved");
    if (typeof handler?.execute !== "function") report("`execute` must be a function");
    if (!isSchema(handler?.inputSchema ?? NO_INPUT))
      report("`inputSchema` must be a Zod schema or another Standard Schema");
    for (const field of Object.keys(handler ?? {}))
      if (!HANDLER_FIELDS.includes(field)) report(`unknown option "${field}"`);
  }
  return problems;
}

/** It is synchronous if the handler's schema is, so that a sender can check its message at once. */
function createMessageSchema(handlers: Handlers): AnswerSchema<unknown> {
  return createSchema((given) => {
    const message: ActorMessage = Object(given);
    const handler = handlers.get(message.handler);
    if (handler === undefined) {
      const names = [...handlers.keys()].join(", ");
      return { issues: [{ message: `it has no handler "${message.handler}", but only ${names}` }] };
    }
    const { inputSchema = NO_INPUT } = handler;
    // A caller may leave out an input whose fields are all optional.
    const { input = {} } = message;
    const wrap = (parsed: Awaited<typeof parsing>) =>
      parsed.issues === undefined
        ? { value: { ...message, input: parsed.value } }
        : {
            issues: parsed.issues.map(({ path = [], message: problem }) => ({
              path: [message.handler, ...path],
              message: problem,
            })),
          };
    const parsing = inputSchema["~standard"].validate(input);
    return parsing instanceof Promise ? parsing.then(wrap) : wrap(parsing);
  });
}

async function handleMessage(
  { name, state: schema, handlers }: Definition,
  turn: ActorTurn,
  message: ActorMessage,
): Promise<StepResult> {
  const { key, isUndo, facts } = turn.openActor();
  const { input, result: earlierResult } = message;
  const handler = handlers.get(message.handler);
  if (handler === undefined || (isUndo && handler.undo === undefined)) {
    const missing = `the ${isUndo ? "`undo` of its " : ""}handler "${message.handler}"`;
    const details = { isNonRetryable: true };
    throw new TriadError("TRIAD_STEP_INVALID", `actor "${name}" no longer has ${missing}`, details);
  }
  if (!isUndo) await turn.approveMessage(message, handler);

  const opened = await openState(name, schema, String(facts[STATE_FACT] ?? "{}"));
  const { state } = opened;
  turn.guardState(state);
  let isCleared = false;
  const clear = (): void => {
    turn.outbox.clearTimers();
    isCleared = true;
  };
  const context = { state, key, turn, clear };
  const result = await (isUndo
    ? handler.undo?.(input, { ...context, result: earlierResult })
    : handler.execute(input, context));

  if (isResult(result)) {
    const problem = `handler "${message.handler}" of actor "${name}" must return its result itself, without \`turn.finish\` or \`turn.handoff\``;
    throw new TriadError("TRIAD_STEP_INVALID", problem, { isNonRetryable: true });
  }
  const output: Json | undefined =
    result === undefined ? undefined : toPlainJson(result, "result", limits.JSON_DEPTH_MAX);
  if (turn.isCalled && handler.undo !== undefined)
    turn.outbox.undo = JSON.stringify({ ...JSON.parse(turn.input), result: output });
  const finish = (changes: Readonly<Record<string, Json>>): StepResult =>
    turn.finish({ output: JSON.stringify(output) ?? "", facts: changes });

  if (isCleared) return finish(Object.fromEntries(Object.keys(facts).map((fact) => [fact, null])));
  const text = await prepareState(name, schema, opened);
  return finish(text === opened.text ? {} : { [STATE_FACT]: text });
}

function createTools(
  { name, handlers }: Definition,
  getKey: (turn: Turn) => string | undefined,
): Record<string, Tool> {
  const tools = [...handlers].flatMap(([handler, { description, inputSchema = NO_INPUT }]) => {
    if (description === undefined) return [];
    // The handler parses the input, so the tool passes it on as the model has written it.
    const validate = async (input: unknown) => {
      const parsed = await inputSchema["~standard"].validate(structuredClone(input));
      return parsed.issues === undefined ? { value: input } : parsed;
    };
    const tool = {
      description,
      inputSchema: createSchema(validate, () => stringifyAnySchema(inputSchema)),
      effect: false,
      execute: (input: unknown, { turn }: { readonly turn: Turn }) =>
        turn.actor<AnyHandlers>({ name }, getKey(turn) as string)[handler]?.(input),
    };
    return [[`${name}_${handler}`, tool]];
  });
  return Object.fromEntries(tools);
}
