/** The step of the scoring agent. Its `quality` is the score, and its output the reason. */
import { CLUSTER_VOICE, type Dispatch, spoken, TriadError } from "@triad/protocol";
import { textToValue } from "../results/stored-value.ts";
import type { StepResult, Turn } from "../turn.ts";
import { runScore } from "./run-scores.ts";
import type { ScoredTask, ScoreFunction, ScoreTools } from "./score-types.ts";

/** What the scoring agent needs of a turn beside the public part. */
export interface ScoringTurn {
  readonly scoring: Pick<Dispatch, "scored" | "variant">;
  /** The latest events of the conversation, oldest first. */
  latestEvents(count: number): Promise<Dispatch["events"]>;
  readBody(body: Exclude<NonNullable<Dispatch["scored"]>["output"], string>): Promise<string>;
}

const HISTORY_EVENTS = 96;

function parsed(text: string): unknown {
  try {
    return textToValue(text);
  } catch {
    return text; // It was cut.
  }
}

export async function scoringStep(
  turn: Turn & ScoringTurn,
  scores: ReadonlyMap<string, ScoreFunction>,
): Promise<StepResult> {
  const { scored, variant: name = "" } = turn.scoring;
  const score = scores.get(name);
  if (scored === undefined)
    throw new TriadError(
      "TRIAD_AGENT_UNKNOWN",
      `"${turn.agent}" only computes scores, and takes no hand-offs`,
    );
  if (score === undefined)
    throw new TriadError("TRIAD_STEP_INVALID", `this version of the team has no score "${name}"`);
  const { output, calls, error, refusal, ...rest } = scored;
  const events = spoken(await turn.latestEvents(HISTORY_EVENTS));
  const earlier = events.filter(
    ({ task, type, text }) =>
      text !== "" && (type === "observed" || (task !== scored.task && type !== "ended")),
  );
  const task: ScoredTask = {
    ...rest,
    error,
    refusal,
    conversation: turn.conversation,
    user: turn.user,
    input: turn.input,
    facts: turn.facts,
    output: typeof output === "string" ? output : await turn.readBody(output),
    history: earlier.filter(({ by }) => by !== CLUSTER_VOICE).map(({ by, text }) => ({ by, text })),
    toolCalls: calls.map(({ input, result, ...call }) => ({
      ...call,
      input: parsed(input),
      ...(result === undefined ? {} : { result: parsed(result) }),
    })),
  };
  const tools: ScoreTools = { generate: turn.generate.bind(turn), signal: turn.signal };
  const { score: quality, reason = "" } = await runScore({ name, score }, task, tools);
  return turn.finish({ output: reason, ...(quality === null ? {} : { quality }) });
}
