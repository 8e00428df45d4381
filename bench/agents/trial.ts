/**
 * A trial is one measurement of one system, which starts with empty data. It has a process of its
 * own, with the simulated model and the customers.
 */
import type { SimulatedModel } from "./simulated-model.ts";
import type { Place, System } from "./system.ts";

/** The parts of `bench agents`. */
export const PARTS = [
  "chat",
  "answers",
  "task",
  "parallel",
  "waits",
  "steps",
  "long",
  "many",
  "idle",
] as const;
export type Part = (typeof PARTS)[number] | "effects" | "actors";

export const SYSTEM_TITLES = {
  "ai-sdk": "AI SDK alone",
  restate: "Restate",
  langgraph: "LangGraph.js, SQLite",
  dbos: "DBOS, PostgreSQL",
  start: "triad start",
  "start-whole": "triad start, no streaming",
  "start-object": "triad start, a model object",
  "start-chat": "triad start, a chat agent",
  dev: "triad dev",
  cluster: "Triad cluster",
} as const;
export type SystemName = keyof typeof SYSTEM_TITLES;

export const isPeer = (system: SystemName): boolean =>
  ["ai-sdk", "restate", "langgraph", "dbos"].includes(system);

export interface Trial {
  readonly part: Part;
  readonly system: SystemName;
  /** Whether Triad runs in its previous release. */
  readonly isPrevious?: boolean | undefined;
  /** Conversations, streams, tasks, rounds, seconds or idle actors, by the part. */
  readonly size: number;
  /** For `parallel`: the rounds of each task. For `actors`: the calls of each load. */
  readonly rounds?: number | undefined;
  /** How often the work is done between its cold and its warm measurement. Default: never. */
  readonly warm?: number | undefined;
  /** For `chat` and `answers`: the pause before each token. */
  readonly tokenMs?: number | undefined;
  /** The trial is ended after this time. */
  readonly limitSeconds: number;
}

/** The argument of a trial's process. */
export interface TrialOrder extends Trial {
  readonly place: Omit<Place, "modelUrl">;
}

/**
 * The figures by their names in the tables. A text says why there is no number, or lists errors.
 */
export type Figures = Readonly<Record<string, number | string>>;

/** Each line that a trial's process prints is one of these, as JSON. */
export type TrialLine =
  | { readonly progress: string }
  | { readonly figures: Figures }
  | { readonly failure: string };

/** What a measurement works with. The system is not started yet. */
export interface Stage<S extends System = System>
  extends Pick<Trial, "size" | "rounds" | "warm" | "tokenMs" | "limitSeconds"> {
  readonly system: S;
  readonly model: SimulatedModel;
  readonly folder: string;
  say(progress: string): void;
}
