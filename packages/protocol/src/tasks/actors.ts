/**
 * What `turn.actor` and `client.actor` share: the types of an actor's handle, and the format of its
 * messages. An actor is a conversation with an address. Each message is one of its tasks.
 */
import { TriadError } from "../errors.ts";
import { ACTOR_KEY_LENGTH_MAX } from "../limits.ts";

/**
 * The fact that holds the state of an actor with handlers, as JSON text. A text is checked, measured
 * and copied at once, whereas each of these would visit all values of an object.
 */
export const STATE_FACT = "triad:state";
/** Begins the name of the fact in which a tool keeps its sends and timers until the commit. */
export const OUTBOX_FACT = "triad:outbox:";
/** Stands for the id of a tool call in the approval of a whole message. */
export const MESSAGE_APPROVAL = "triad:message";
/** The one handler of an agent with instructions. Its message and its answer are plain texts. */
export const ASK_HANDLER = "ask";

/** The input of a task for an actor with handlers, as JSON. */
export interface ActorMessage {
  readonly handler: string;
  readonly input?: unknown;
  /** For the handler's `undo`: what `execute` has returned. */
  readonly result?: unknown;
}

/** The handlers of an actor as functions. */
export type HandlerSignatures = Readonly<Record<string, (input: never) => unknown>>;

/** The handlers of an agent with instructions. */
export type AgentHandlers = { ask(text: string): string };

/** Names an actor. Pass what `defineActor` or `defineAgent` has returned. */
export interface ActorType<State = unknown, Handlers extends HandlerSignatures = AgentHandlers> {
  readonly name: string;
  /** @hidden It exists only for the compiler. */
  readonly "~types"?: { readonly state: State; readonly handlers: Handlers };
}

type InputOf<Handler> = Handler extends (input: infer Input) => unknown ? Input : never;
type Arguments<Handler> =
  object extends InputOf<Handler> ? [input?: InputOf<Handler>] : [input: InputOf<Handler>];

/** One actor. Each handler is a method that waits for its result. Those of `send` don't wait. */
export type ActorHandle<Handlers extends HandlerSignatures, Sent = void> = {
  readonly [Name in keyof Handlers]: (
    ...input: Arguments<Handlers[Name]>
  ) => Promise<Awaited<ReturnType<Handlers[Name]>>>;
} & {
  readonly send: {
    readonly [Name in keyof Handlers]: (...input: Arguments<Handlers[Name]>) => Sent;
  };
};

type Deliver = (handler: string, input: unknown) => unknown;

/** @param members further methods of the handle */
export function createActorHandle(call: Deliver, send: Deliver, members: object = {}): unknown {
  const withHandlers = (base: object, deliver: Deliver): object =>
    new Proxy(base, {
      get: (_, name) =>
        typeof name !== "string" || name in base || UNHANDLED.includes(name)
          ? Reflect.get(base, name)
          : (input: unknown) => deliver(name, input),
    });
  return withHandlers({ ...members, send: withHandlers({}, send) }, call);
}

/** JavaScript calls these by itself, which must not send a message. */
const UNHANDLED = ["then", "toJSON"];

/** A handle has members with these names, so no handler can have one. */
export const isReservedHandler = (name: string): boolean =>
  name in {} || [...UNHANDLED, ASK_HANDLER, "send", "state", "delete"].includes(name);

/** Returns the input of the message's task. @throws TriadError TRIAD_INPUT_INVALID */
export function encodeActorMessage(handler: string, input: unknown): string {
  if (handler !== ASK_HANDLER) return JSON.stringify({ handler, input } satisfies ActorMessage);
  if (typeof input === "string" && input !== "") return input;
  throw new TriadError("TRIAD_INPUT_INVALID", "`ask` takes a text that is not empty");
}

/** Returns the handler's result, from the output of the message's task. */
export function decodeActorResult(handler: string, output: string): unknown {
  if (handler === ASK_HANDLER) return output;
  return output === "" ? undefined : JSON.parse(output);
}

export const isActorKey = (key: unknown): key is string =>
  typeof key === "string" && key !== "" && key.length <= ACTOR_KEY_LENGTH_MAX && key.isWellFormed();

/** @throws TriadError TRIAD_INPUT_INVALID */
export function checkActorKey(name: string, key: unknown): asserts key is string {
  if (isActorKey(key)) return;
  const given = typeof key === "string" ? `one of ${key.length}` : String(key);
  const message = `the key of actor "${name}" must be a text of 1 to ${ACTOR_KEY_LENGTH_MAX} characters, not ${given}`;
  throw new TriadError("TRIAD_INPUT_INVALID", message);
}

/**
 * A key as a segment of a URL's path. URL parsers remove the segments `.` and `..` even if they are
 * percent-encoded, so these get a `~` in front, and so do the keys that then look like them.
 */
export const formatKeyInPath = (key: string): string =>
  /^~*\.\.?$/.test(key) ? `~${key}` : encodeURIComponent(key);

/** @param segment the result of `formatKeyInPath`, percent-decoded */
export const parseKeyInPath = (segment: string): string =>
  /^~+\.\.?$/.test(segment) ? segment.slice(1) : segment;

/** As in `cart "ada"`. */
export const describeAddress = ({ name, key }: Readonly<Record<"name" | "key", string>>): string =>
  `${name} ${JSON.stringify(key)}`;

/** The part of a Standard Schema that parses a value. */
export interface StateSchema<State> {
  readonly "~standard": { validate(value: unknown): Parsed<State> | Promise<Parsed<State>> };
}

type Parsed<State> =
  | { readonly value: State; readonly issues?: undefined }
  | { readonly issues: readonly Issue[] };

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/**
 * Returns an actor's state with the schema's defaults and migrations.
 * @param stored the schema may change it
 * @throws TriadError TRIAD_STATE_INVALID
 */
export async function parseState<State>(
  name: string,
  schema: StateSchema<State>,
  stored: unknown,
): Promise<State> {
  const isNew = Object.keys(Object(stored)).length === 0;
  const parsed = await schema["~standard"].validate(stored);
  if (parsed.issues === undefined) return parsed.value;
  const [{ path = [], message = "" } = {}] = parsed.issues;
  const field = [
    "state",
    ...path.map((part) => String(typeof part === "object" ? part.key : part)),
  ];
  const hint = isNew ? ". A new actor has no state yet, so give each field a default" : "";
  const problem = `the state of actor "${name}" does not fit its schema: ${field.join(".")}: ${message}${hint}`;
  throw new TriadError("TRIAD_STATE_INVALID", problem, { isNonRetryable: true });
}
