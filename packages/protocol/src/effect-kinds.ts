/**
 * The kinds of effects, each declared once. The rules, the views, the traces, the page, the terminal and the worker look here for what differs between them. A
 * record does not store its kind: the first one counts that `fits` the record.
 */
import type { EffectView } from "./api-types.ts";
import type { Json } from "./json.ts";
import { SLEEP } from "./limits.ts";
import { answerText, messageText, modelCallWords } from "./model-messages.ts";

/** What records, views and a worker's calls have in common. */
export interface KnownEffect {
  readonly name: string;
  readonly question?: string | null | undefined;
  /** Set if another task does the work. */
  readonly call?: unknown;
}

export interface EffectKind {
  readonly fits: (effect: KnownEffect) => boolean;
  /** Who ends it. The step's worker is needed only for what it ends itself. */
  readonly endedBy: "worker" | "person" | "time" | "task";
  /** `deed`: it may change something outside. `model`: it has a model's cost, and is called again if its result ended the attempt. `note`: it calls nothing. */
  readonly work?: "deed" | "model" | "note";
  /** OpenTelemetry's name for it, if it has one. */
  readonly operation?: "chat" | "embeddings" | "execute_tool";
  /** What the page calls its input and its result. */
  readonly labels: { readonly input: string; readonly output: string; readonly ended: "answered" | "returned" };
  readonly title: (effect: EffectView) => string;
  /** Its input and its result for people. Default: as they are. */
  readonly input?: (input: string) => string;
  readonly output?: (output: Json) => string;
}

export const TOOL_PREFIX = "tool:";

const MODEL_CALLS: ReadonlySet<string> = new Set(["generate", "model"]);
const RESULT = { input: "Input", output: "Result", ended: "returned" } as const;
const ANSWER = { input: "Question", output: "Answer", ended: "answered" } as const;

/** A call that the agent's own code makes. */
export const OWN_CALL: EffectKind = { fits: () => true, endedBy: "worker", work: "deed", labels: RESULT, title: ({ name }) => name };

const KINDS: readonly EffectKind[] = [
  {
    // Stored as a question that nobody is asked.
    fits: ({ name, question }) => name === SLEEP && typeof question === "string",
    endedBy: "time",
    labels: RESULT,
    title: ({ name, question }) => question?.replace(/^sleeps /, "sleep ") ?? name,
    input: () => "",
    output: () => "",
  },
  {
    fits: ({ call }) => call !== undefined,
    endedBy: "task",
    labels: RESULT,
    title: ({ call }) => `call of ${call?.agent ?? "another agent"}`,
    input: (input) => fieldOf(input, "input") || input,
    output: (output) => textOf(typeof output === "object" && output !== null && "output" in output ? (output["output"] as Json) : output),
  },
  {
    // Also an approval, and the question whether a call was made.
    fits: ({ question }) => typeof question === "string",
    endedBy: "person",
    labels: ANSWER,
    title: ({ name }) => (name === "ask" ? "question" : name),
  },
  {
    fits: ({ name }) => MODEL_CALLS.has(name),
    endedBy: "worker",
    work: "model",
    operation: "chat",
    labels: { input: "Prompt of the model call", output: "Model's answer", ended: "answered" },
    title: ({ input, fallback, isSummary }) => {
      const title = isSummary === true ? "model call for a summary" : "model call";
      return fallback === undefined
        ? withModel(title, input)
        : `${title}, ${withoutServer(fallback)} in place of ${modelName(input) ?? "the first"}`;
    },
    input: promptOf,
    output: answerText,
  },
  {
    fits: ({ name }) => name.startsWith(TOOL_PREFIX),
    endedBy: "worker",
    work: "deed",
    operation: "execute_tool",
    labels: RESULT,
    title: ({ name }) => `tool ${name.slice(TOOL_PREFIX.length)}`,
  },
  {
    fits: ({ name }) => name === "turn.embed",
    endedBy: "worker",
    work: "model",
    operation: "embeddings",
    labels: { input: "Text", output: "Vector", ended: "returned" },
    title: ({ input }) => withModel("vector of a text", input),
    input: (input) => fieldOf(input, "text"),
    output: (output) => textOf((output as { readonly vector?: Json }).vector ?? output),
  },
  {
    fits: ({ name }) => name === "turn.compare",
    endedBy: "worker",
    work: "model",
    operation: "embeddings",
    labels: { ...RESULT, input: "Text" },
    title: ({ input }) => withModel("comparison by meaning", input),
    input: (input) => fieldOf(input, "text"),
    output: (output) => {
      const { result, problem } = output as { readonly result?: Json; readonly problem?: Json };
      return textOf(result ?? problem ?? output);
    },
  },
  // Values that the step itself made, such as the time.
  { ...OWN_CALL, fits: ({ name }) => name.startsWith("turn."), work: "note" },
];

export function effectKind(effect: KnownEffect): EffectKind {
  return KINDS.find(({ fits }) => fits(effect)) ?? OWN_CALL;
}

/** Whether it ends when its time is up, and nobody is asked. */
export function isSleep(effect: KnownEffect): boolean {
  return effectKind(effect).endedBy === "time";
}

/** A text as it is, any other value as JSON. */
export function textOf(value: Json): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** The model that the input of a call names. */
export function modelOf(input: string = ""): string | undefined {
  return fieldOf(input, "model") || undefined;
}

/** The model for people. Of `openai-compatible:URL#name`, the name is enough. */
export function modelName(input?: string): string | undefined {
  const model = modelOf(input);
  return model === undefined ? undefined : withoutServer(model);
}

const withoutServer = (model: string): string => model.replace(/^.*#/s, "");

function withModel(title: string, input?: string): string {
  const model = modelName(input);
  return model === undefined ? title : `${title}, ${model}`;
}

/** Finds a field by text search, because the input may be cut off. */
function fieldOf(input: string, name: string): string {
  const [, found] = new RegExp(`"${name}":"((?:[^"\\\\]|\\\\.)*)`, "s").exec(input) ?? [];
  if (found === undefined) return "";
  try {
    return JSON.parse(`"${found}"`) as string;
  } catch {
    return found; // cut off within an escape sequence
  }
}

function promptOf(input: string): string {
  return modelCallWords({ input })?.sent.map(messageText).join("\n\n") ?? input;
}
