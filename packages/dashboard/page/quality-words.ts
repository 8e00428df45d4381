/** Describes scores and qualities in words. Pure. */
import { type AgentView, type CandidateScore, plural, whole } from "@triad/protocol/words";

/** The parts of a score with their names for people, in the order in which they are drawn. */
export const PARTS = [
  {
    key: "affinity",
    name: "text match",
    means: "how similar the text is to what the agent usually gets",
  },
  {
    key: "quality",
    name: "quality",
    means: "quality of its earlier results, including its chance of success",
  },
  { key: "incumbent", name: "previous agent", means: "it was the last agent in the conversation" },
  { key: "time", name: "time", means: "how long it takes, including its queue" },
  { key: "cost", name: "cost", means: "what it costs" },
] as const satisfies readonly {
  readonly key: keyof CandidateScore["parts"];
  readonly name: string;
  readonly means: string;
}[];

/** Weight of a quality's prior, in outcomes (docs/internals/theory.md). */
const PRIOR_WEIGHT = 8;

/** Near 0: based on many outcomes. 1: based on the prior alone. */
export function uncertainty(samples: number): number {
  return Math.sqrt(PRIOR_WEIGHT / (PRIOR_WEIGHT + Math.max(0, samples)));
}

export function qualityInWords(quality: number, samples: number): string {
  const how =
    quality >= 0.85
      ? "very good"
      : quality >= 0.65
        ? "good"
        : quality >= 0.45
          ? "fair"
          : quality >= 0.2
            ? "weak"
            : "poor";
  const sure =
    samples === 0
      ? "as declared by its author"
      : samples < 8
        ? "based on few results"
        : samples < 64
          ? "based on some results"
          : "based on many results";
  return `${how}, ${sure}`;
}

/** "12 attempts, none succeeded". */
export function attemptsInWords({
  failures = 0,
  triple,
}: Pick<AgentView, "failures" | "triple">): string {
  const done = triple.context.steps;
  if (failures + done === 0) return "no attempt yet";
  if (failures === 0) return `${plural(done, "step")} done`;
  return `${plural(done + failures, "attempt")}, ${done === 0 ? "none" : whole(done)} succeeded`;
}
