/**
 * The step of the internal agent that computes one score of an ended task. It loads that task's
 * history and tool calls, and runs the score's function. The step's `quality` is the score, and its
 * output is the reason.
 */
import {
  CLUSTER_VOICE,
  type Dispatch,
  limits,
  type StoredBody,
  spoken,
  TriadError,
} from "@triad/protocol";
import { textToValue } from "../results/stored-value.ts";
import type { StepResult, Turn } from "../turn.ts";
import { runScore } from "./run-scores.ts";
import type { ScoredTask, ScoreFunction, ScoreTools } from "./score-types.ts";

/** What the scoring agent needs of a turn beside the public part. */
export interface ScoringTurn {
  readonly scoring: Pick<Dispatch, "scored" | "variant">;
  /** The latest events of the conversation, oldest first. */
  latestEvents(count: number): Promise<Dispatch["events"]>;
  readBody(body: StoredBody): Promise<string>;
}

const HISTORY_EVENTS = 96;

function parseStoredValue(text: string): unknown {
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
  // `scored` is the ended task. Each score is a variant of this agent.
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
  // `spoken` keeps only the events of the visible conversation.
  const events = spoken(await turn.latestEvents(HISTORY_EVENTS));
  const historyEvents = events.filter(
    ({ task, type, text }) =>
      text !== "" && (type === "observed" || (task !== scored.task && type !== "ended")),
  );
  let remainingBytes = limits.RECALL_BODIES_BYTES_MAX;
  const loadFullText = async (beginning: string, body: StoredBody | undefined): Promise<string> => {
    if (body === undefined) return beginning;
    remainingBytes -= body.bytes;
    return remainingBytes >= 0 ? turn.readBody(body) : `${beginning}… [the rest is not loaded]`;
  };
  const toolCalls = calls.map(async ({ input, result, body, ...call }) => ({
    ...call,
    input: parseStoredValue(input),
    ...(result === undefined ? {} : { result: parseStoredValue(await loadFullText(result, body)) }),
  }));
  const history = historyEvents
    .filter(({ by }) => by !== CLUSTER_VOICE)
    .map(async ({ by, text, body }) => ({ by, text: await loadFullText(text, body) }));
  const loaded = await Promise.all([Promise.all(history), Promise.all(toolCalls)]);
  const task: ScoredTask = {
    ...rest,
    error,
    refusal,
    conversation: turn.conversation,
    user: turn.user,
    input: turn.input,
    facts: turn.facts,
    output: typeof output === "string" ? output : await turn.readBody(output),
    history: loaded[0],
    toolCalls: loaded[1],
  };
  const tools: ScoreTools = { generate: turn.generate.bind(turn), signal: turn.signal };
  const { score: quality, reason = "" } = await runScore({ name, score }, task, tools);
  return turn.finish({ output: reason, ...(quality === null ? {} : { quality }) });
}
