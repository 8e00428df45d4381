/** A trace lists all that a program, its services and its users have seen, in order. */
import type { Json } from "@triad/protocol";

export type Trace = readonly Observation[];

export interface Observation {
  /** `exception`: the run has hung or thrown. That fails even if both versions do it. */
  readonly kind: ExactKind | ViewKind | "exception";
  /** The call, agent, action or task that was observed. */
  readonly name: string;
  readonly value: Json;
}

/** What a model, a service or the program's code gets, and what people do. */
export const EXACT_KINDS = ["model", "request", "result", "action"] as const;
type ExactKind = (typeof EXACT_KINDS)[number];

/** Objects of Triad. They may gain fields, and their messages for people may change. */
type ViewKind = "error" | "reply" | "inbox" | "task" | "step" | "tree" | "conversation";

export type Observe = (kind: Observation["kind"], name: string, value: unknown) => void;
