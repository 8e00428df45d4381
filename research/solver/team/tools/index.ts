/**
 * The deterministic tools. Each is one agent and answers one kind of question by the rules of the
 * task, without guessing.
 */
import type { Kind } from "../questions/kinds.ts";
import { orderedAdjectives } from "./adjective-order.ts";
import { countObjects } from "./counting.ts";
import { truthOfExpression, valueOfArithmetic } from "./expressions.ts";
import { freeTime } from "./free-time.ts";
import { returnsToStart } from "./navigate.ts";
import { whatHoldsInOrder } from "./ordering.ts";
import { closeBrackets, sortWords } from "./sequences.ts";
import { nameShape } from "./shapes.ts";
import { lastHolder } from "./tracking.ts";
import { tellsTheTruth } from "./web-of-lies.ts";

export interface Tool {
  /** The agent's name. */
  readonly name: string;
  readonly kind: Kind;
  /** Returns undefined if the tool can't read the question. */
  readonly answer: (text: string) => string | undefined;
}

export const TOOLS: readonly Tool[] = [
  { name: "tool-truth", kind: "boolean_expressions", answer: truthOfExpression },
  { name: "tool-arithmetic", kind: "multistep_arithmetic", answer: valueOfArithmetic },
  { name: "tool-sort", kind: "word_sorting", answer: sortWords },
  { name: "tool-brackets", kind: "dyck_languages", answer: closeBrackets },
  { name: "tool-walk", kind: "navigate", answer: returnsToStart },
  { name: "tool-liars", kind: "web_of_lies", answer: tellsTheTruth },
  { name: "tool-swaps", kind: "tracking_shuffled_objects", answer: lastHolder },
  { name: "tool-count", kind: "object_counting", answer: countObjects },
  { name: "tool-order", kind: "logical_deduction", answer: whatHoldsInOrder },
  { name: "tool-hours", kind: "temporal_sequences", answer: freeTime },
  { name: "tool-adjectives", kind: "hyperbaton", answer: orderedAdjectives },
  { name: "tool-shapes", kind: "geometric_shapes", answer: nameShape },
];
