/** The size limits of calls before `defaults: "0.8"`, which has raised them. */
import { type FactsDelta, limits, utf8Length } from "@triad/protocol";

export interface FactsSize {
  readonly bytes: number;
  readonly bytesMax: number;
}

/** Measures the facts that one call has changed as JSON, against the lower limit for tools. */
export function measureSmallFacts(facts: FactsDelta | undefined): FactsSize {
  const bytes = facts === undefined ? 0 : utf8Length(JSON.stringify(facts));
  return { bytes, bytesMax: limits.TOOL_FACT_BYTES_MAX };
}

export const isSmallQuestion = (question: string): boolean =>
  question.length <= limits.QUESTION_LENGTH_MAX;
