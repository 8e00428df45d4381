/** Describes scores and attempts in words. Pure. */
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

/** "12 attempts, none succeeded". */
export function describeAttempts({
  failures = 0,
  triple,
}: Pick<AgentView, "failures" | "triple">): string {
  const done = triple.context.steps;
  if (failures + done === 0) return "no attempt yet";
  if (failures === 0) return `${plural(done, "step")} done`;
  return `${plural(done + failures, "attempt")}, ${done === 0 ? "none" : whole(done)} succeeded`;
}
