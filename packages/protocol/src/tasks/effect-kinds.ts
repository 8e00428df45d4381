/**
 * Declares each kind of effect once, such as a model call, a tool call, a question or a sleep. The
 * coordinator, the traces, the dashboard, the CLI and the worker look up here how the kinds differ:
 * who ends an effect, and how it is shown. A record stores its kind. Records of earlier releases
 * don't, so `kindOf` derives the kind from their name.
 */
import type { EffectView } from "../api/api-types.ts";
import { decodeModelCall } from "../conversation/recorded-call.ts";
import { formatMessage, formatRecordedResponse } from "../display/message-text.ts";
import { SIGNAL_WAIT, SLEEP } from "../limits.ts";
import type { Json } from "../text/json.ts";

export const EFFECT_KINDS = [
  ...([
    "model",
    "embedding",
    "comparison",
    "tool",
    "effect",
    "question",
    "approval",
    "sleep",
    "agent",
  ] as const),
  // A message to a remote agent, the wait for that agent's task, the list of an MCP server's tools,
  // and a value that the step itself has made.
  ...(["message", "poll", "listing", "note"] as const),
  // The call of a tool that runs in the browser, and what `turn.show` has sent to the browser.
  ...(["browser", "data"] as const),
] as const;
export type KindName = (typeof EFFECT_KINDS)[number];

/** What records, views and a worker's calls have in common. */
export interface KnownEffect {
  readonly name: string;
  /** Older records lack it. Their kind follows from their name. */
  readonly kind?: KindName | undefined;
  readonly question?: string | null | undefined;
  /** Set if another task does the work. */
  readonly call?: unknown;
}

export interface EffectKind {
  /** Whether an effect is of this kind. */
  readonly fits: (effect: KnownEffect) => boolean;
  /** Who ends the effect. The step needs its worker only for effects that the worker ends. */
  readonly endedBy: "worker" | "person" | "time" | "task";
  /**
   * `deed`: the effect may change something outside. `model`: it has a model's cost, and is called
   * again if its result ended the attempt. `note`: it calls nothing.
   */
  readonly work?: "deed" | "model" | "note";
  /** Triad makes this call for its own purposes, so it is not counted among an agent's calls. */
  readonly isOwn?: true;
  /** OpenTelemetry's name for it, if it has one. */
  readonly operation?: "chat" | "embeddings" | "execute_tool";
  /** The dashboard's labels for the effect's input and result. */
  readonly labels: {
    readonly input: string;
    readonly output: string;
    readonly ended: "answered" | "returned";
  };
  readonly title: (effect: EffectView) => string;
  /** Format the input and the result for people. By default, they are shown as they are. */
  readonly input?: (input: string) => string;
  readonly output?: (output: Json) => string;
}

export const TOOL_PREFIX = "tool:";

const RESULT = { input: "Input", output: "Result", ended: "returned" } as const;
const ANSWER = { input: "Question", output: "Answer", ended: "answered" } as const;

/** A kind as the table below declares it. `fits` is added in `KINDS`. */
type KindDefinition = Omit<EffectKind, "fits">;

const ACTION: KindDefinition = {
  endedBy: "worker",
  work: "deed",
  labels: RESULT,
  title: ({ name }) => name,
};

const QUESTION: KindDefinition = {
  endedBy: "person",
  labels: ANSWER,
  title: ({ name }) => (name === "ask" ? "question" : name),
};

const DEFINITIONS: Readonly<Record<KindName, KindDefinition>> = {
  sleep: {
    endedBy: "time",
    labels: RESULT,
    title: ({ name, question }) => question?.replace(/^sleeps /, "sleep ") ?? name,
    input: () => "",
    output: () => "",
  },
  agent: {
    endedBy: "task",
    labels: RESULT,
    title: ({ call }) => `call of ${call?.agent ?? "another agent"}`,
    input: (input) => findStringField(input, "input") || input,
    output: (output) =>
      textOf(
        typeof output === "object" && output !== null && "output" in output
          ? (output["output"] as Json)
          : output,
      ),
  },
  question: QUESTION,
  approval: QUESTION,
  model: {
    endedBy: "worker",
    work: "model",
    operation: "chat",
    labels: { input: "Prompt of the model call", output: "Model's answer", ended: "answered" },
    title: ({ input, fallback, isSummary }) => {
      const title = isSummary === true ? "model call for a summary" : "model call";
      if (fallback === undefined) return withModel(title, input);
      const requestedModel = modelName(input) ?? "the first";
      const replaced = requestedModel === PICKED_MODEL ? "" : ` in place of ${requestedModel}`;
      return `${title}, ${withoutServer(fallback)}${replaced}`;
    },
    input: formatPrompt,
    output: formatRecordedResponse,
  },
  tool: {
    endedBy: "worker",
    work: "deed",
    operation: "execute_tool",
    labels: RESULT,
    title: ({ name }) => `tool ${name.slice(TOOL_PREFIX.length)}`,
  },
  embedding: {
    endedBy: "worker",
    work: "model",
    operation: "embeddings",
    labels: { input: "Text", output: "Vector", ended: "returned" },
    title: ({ input }) => withModel("vector of a text", input),
    input: (input) => findStringField(input, "text"),
    output: (output) => textOf((output as { readonly vector?: Json }).vector ?? output),
  },
  comparison: {
    endedBy: "worker",
    work: "model",
    operation: "embeddings",
    labels: { ...RESULT, input: "Text" },
    title: ({ input }) => withModel("comparison by meaning", input),
    input: (input) => findStringField(input, "text"),
    output: (output) => {
      const { result, problem } = output as { readonly result?: Json; readonly problem?: Json };
      return textOf(result ?? problem ?? output);
    },
  },
  effect: ACTION,
  message: ACTION,
  poll: { ...ACTION, isOwn: true },
  listing: { ...ACTION, isOwn: true },
  note: { ...ACTION, work: "note" },
  browser: {
    endedBy: "person",
    labels: RESULT,
    title: ({ name }) => `tool ${name.slice(TOOL_PREFIX.length)}, in the browser`,
  },
  data: { ...ACTION, work: "note" },
};

const KINDS = Object.fromEntries(
  EFFECT_KINDS.map((name) => [
    name,
    { ...DEFINITIONS[name], fits: (effect: KnownEffect) => kindOf(effect) === name },
  ]),
) as Readonly<Record<KindName, EffectKind>>;

/**
 * A wait for a signal is stored as a sleep that a signal can end. Like any sleep, it asks nobody.
 */
const WAIT_FOR_SIGNAL: EffectKind = {
  fits: isSignalWait,
  endedBy: "time",
  labels: { ...RESULT, input: "Name", output: "Signal" },
  title: ({ name, question }) => question ?? name,
  input: (input) => findStringField(input, "name"),
  output: (output) => {
    if (output === null) return "none came in time";
    const { data = output } = output as { readonly data?: Json };
    return textOf(data);
  },
};

export function isSignalWait({ kind, name }: KnownEffect): boolean {
  return kind === "sleep" && name === SIGNAL_WAIT;
}

/** The names of Triad's own effects up to feature level 3. */
const LEGACY_KINDS_BY_NAME: ReadonlyMap<string, KindName> = new Map([
  ...([
    ["generate", "model"],
    ["model", "model"],
    ["turn.embed", "embedding"],
    ["turn.compare", "comparison"],
  ] as const),
  ...([
    ["a2a.send", "message"],
    ["a2a.answer", "message"],
    ["a2a.open", "poll"],
    ["a2a.wait", "poll"],
  ] as const),
  ...([
    ["mcp", "listing"],
    ["needsApproval", "note"],
  ] as const),
]);

/** @param input the arguments as JSON text */
export const writeApprovalQuestion = (tool: string, input: string): string =>
  `May the tool "${tool}" be called with ${input}?`;

/**
 * Parses the tool call out of a question that `writeApprovalQuestion` has written, possibly for a
 * remote agent. The arguments may be cut off.
 */
export function approvalIn(
  question: string,
): { readonly name: string; readonly arguments: string } | undefined {
  const [, name, rest = ""] = /May the tool "([^\n]+?)" be called with (.*)/s.exec(question) ?? [];
  return name === undefined ? undefined : { name, arguments: rest.replace(/\?$/, "") };
}

/** Returns an effect's own kind, even while a person is asked whether the effect has happened. */
export function kindOf({ kind, name, question, call }: KnownEffect): KindName {
  if (kind !== undefined) return kind;
  if (call !== undefined) return "agent";
  if (typeof question === "string" && name === SLEEP) return "sleep";
  if (typeof question === "string" && name === "ask")
    return approvalIn(question) === undefined ? "question" : "approval";
  return (
    LEGACY_KINDS_BY_NAME.get(name) ??
    (name.startsWith(TOOL_PREFIX) ? "tool" : name.startsWith("turn.") ? "note" : "effect")
  );
}

/** Returns how an effect is treated now. A call counts as a question while a person is asked. */
export function effectKind(effect: KnownEffect): EffectKind {
  if (isSignalWait(effect)) return WAIT_FOR_SIGNAL;
  const kind = KINDS[kindOf(effect)];
  return kind.endedBy === "worker" && typeof effect.question === "string" ? KINDS.question : kind;
}

/** Whether this is a call of a tool or a service that an agent's code or its model has made. */
export function isAgentsDeed(effect: KnownEffect): boolean {
  const { work, isOwn } = KINDS[kindOf(effect)];
  return work === "deed" && isOwn !== true;
}

/**
 * The call that an approval is for. Undefined for any other effect, and for an approval that a
 * remote agent asks for.
 */
export function approvedCall(
  effect: KnownEffect & {
    readonly toolCall?: string;
    readonly approves?: ReturnType<typeof approvalIn>;
  },
): ReturnType<typeof approvalIn> {
  return effect.kind !== undefined || effect.toolCall === undefined || kindOf(effect) !== "approval"
    ? effect.approves
    : approvalIn(effect.question ?? "");
}

/** The name of the tool, or that of any other effect. */
export const calledName = (effect: KnownEffect): string =>
  kindOf(effect) === "tool" || kindOf(effect) === "browser"
    ? effect.name.slice(TOOL_PREFIX.length)
    : effect.name;

/** Whether it waits for a time or a signal, and nobody is asked. */
export function isSleep(effect: KnownEffect): boolean {
  return effectKind(effect).endedBy === "time";
}

/** A text as it is, any other value as JSON. */
export function textOf(value: Json): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** The model that the input of a call names. */
export function modelOf(input: string = ""): string | undefined {
  return findStringField(input, "model") || undefined;
}

/** The model for people. Of `openai-compatible:URL#name`, the name is enough. */
export function modelName(input?: string): string | undefined {
  const model = modelOf(input);
  return model === undefined ? undefined : withoutServer(model);
}

/** Stands for a `model` that is a function, in the manifest and in the input of a call. */
export const PICKED_MODEL = "picked for each request";

export const withoutServer = (model: string): string => model.replace(/^.*#/s, "");

function withModel(title: string, input?: string): string {
  const model = modelName(input);
  return model === undefined ? title : `${title}, ${model}`;
}

/** Finds a field by text search, because the input may be cut off. */
function findStringField(input: string, name: string): string {
  const [, escapedValue] = new RegExp(`"${name}":"((?:[^"\\\\]|\\\\.)*)`, "s").exec(input) ?? [];
  if (escapedValue === undefined) return "";
  try {
    return JSON.parse(`"${escapedValue}"`) as string;
  } catch {
    return escapedValue; // cut off within an escape sequence
  }
}

function formatPrompt(input: string): string {
  return decodeModelCall({ input })?.messages.map(formatMessage).join("\n\n") ?? input;
}

/**
 * If a tool stops to ask a question, its result has the question in this field. The tool's call
 * continues in a later effect.
 */
export const ASKED = "triad:asked";

/** @param value the recorded result of a tool */
export const hasOnlyAsked = (value: string): boolean =>
  value.startsWith(`{"${ASKED}":`) || value.startsWith(`devalue [{"${ASKED}":`);

/** The note with which a hand-written step lets the chat UI see its subagents. */
export const SHOW_CALLS_NOTE = "turn.showCalls";
