/** Runs scores on a task. These functions need no cluster: the caller says how a model is asked. */
import { messageOf, REASON_LENGTH_MAX, TriadError } from "@triad/protocol";
import { wholeCharacters } from "../../core/index.ts";
import type { Scored, ScoredTask, ScoreFunction, ScoreTools } from "./score-types.ts";

interface NamedScore {
  readonly name: string;
  readonly score: ScoreFunction;
}

/** @throws what the score throws, or TriadError TRIAD_STEP_INVALID if it returns no score */
export async function runScore(
  { name, score: run }: NamedScore,
  task: ScoredTask,
  tools: ScoreTools,
): Promise<Scored> {
  const result = await run(task, tools);
  const { score: rawScore, reason } =
    typeof result === "object" && result !== null && "score" in result ? result : { score: result };
  const score = typeof rawScore === "boolean" ? Number(rawScore) : (rawScore ?? null);
  if (score !== null && !(typeof score === "number" && score >= 0 && score <= 1)) {
    const what = typeof score === "number" ? score : `a value of type ${typeof score}`;
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `the score "${name}" returned ${what}; return 0 to 1, null, or { score, reason }`,
    );
  }
  return typeof reason === "string" && reason !== ""
    ? { score, reason: wholeCharacters(reason.slice(0, REASON_LENGTH_MAX)) }
    : { score };
}

/**
 * All scores of a team, whatever their shares. One that fails has an `error`.
 * @param toolsOf gets each score with its model
 */
export async function runScores<S extends NamedScore>(
  team: { readonly scores?: readonly S[] },
  task: ScoredTask,
  toolsOf: (score: S) => ScoreTools,
): Promise<Readonly<Record<string, Scored>>> {
  const results = (team.scores ?? []).map(async (score) => {
    const result = await runScore(score, task, toolsOf(score)).catch((error: unknown) => ({
      score: null,
      error: messageOf(error),
    }));
    return [score.name, result] as const;
  });
  return Object.fromEntries(await Promise.all(results));
}
