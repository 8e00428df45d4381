/**
 * Compares ways to choose an answer, question by question, on the half that was not used for
 * learning. Each arm is a list of right and wrong answers in the order of the questions, so that
 * two arms can be compared in pairs.
 */

import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap, type Estimate, pairedBootstrap } from "../../shared/estimates.ts";
import type { Answerer } from "../team/answerers.ts";
import { isRight, type Question } from "../team/questions/question.ts";

/** One entry per question: 1 for right, 0 for wrong or no answer. */
export type Marks = readonly number[];

/** An agent's quality at a skill, from the capability matrix. */
export type QualityOf = (agent: string, skill: string) => number;

export const marksOf = (
  questions: readonly Question[],
  answer: (question: Question) => string | undefined,
): Marks => questions.map((question) => (isRight(answer(question), question.gold) ? 1 : 0));

const ableFor = (answerers: readonly Answerer[], question: Question): readonly Answerer[] =>
  answerers.filter(({ kinds }) => kinds.includes(question.kind));

/**
 * The agent with the most right answers on the learning half. Choosing it by the other half would
 * use results that were not known yet.
 */
export function bestSingle(
  answerers: readonly Answerer[],
  learn: readonly Question[],
): Answerer | undefined {
  const right = (answerer: Answerer): number =>
    mean(marksOf(learn, ({ text }) => answerer.answer(text)));
  return answerers.reduce<Answerer | undefined>(
    (best, next) => (best === undefined || right(next) > right(best) ? next : best),
    undefined,
  );
}

/**
 * A random agent that can answer the question. Each mark is the expected value, so it can be a
 * fraction.
 */
export const randomAble = (questions: readonly Question[], answerers: readonly Answerer[]): Marks =>
  questions.map((question) =>
    mean(
      ableFor(answerers, question).map(({ answer }) =>
        isRight(answer(question.text), question.gold) ? 1 : 0,
      ),
    ),
  );

/** Right if any agent was right. No way to choose can do better. */
export const oracle = (questions: readonly Question[], answerers: readonly Answerer[]): Marks =>
  questions.map((question) =>
    ableFor(answerers, question).some(({ answer }) => isRight(answer(question.text), question.gold))
      ? 1
      : 0,
  );

/** The answer with the largest sum of weights. If there is a tie, the first one wins. */
export function weighedVote(
  question: Question,
  answerers: readonly Answerer[],
  weightOf: (agent: string) => number,
): string | undefined {
  const sums = new Map<string, number>();
  for (const { name, answer } of ableFor(answerers, question)) {
    const said = answer(question.text)?.normalize("NFC").trim();
    if (said !== undefined) sums.set(said, (sums.get(said) ?? 0) + weightOf(name));
  }
  let best: string | undefined;
  for (const [said, sum] of sums)
    if (best === undefined || sum > (sums.get(best) ?? 0)) best = said;
  return best;
}

/**
 * The answer of the agent with the highest learned quality for this kind. Uses only the capability
 * matrix, not times and loads as the router does.
 */
export function byMatrix(
  question: Question,
  answerers: readonly Answerer[],
  quality: QualityOf,
): string | undefined {
  const able = ableFor(answerers, question);
  const best = able.reduce<Answerer | undefined>(
    (held, next) =>
      held === undefined || quality(next.name, question.kind) > quality(held.name, question.kind)
        ? next
        : held,
    undefined,
  );
  return best?.answer(question.text);
}

export interface ArmScore {
  readonly arm: string;
  /** Whether the cluster answered, or the result was computed from the agents' answers. */
  readonly by: "cluster" | "computed";
  readonly accuracy: Estimate;
  /** The difference from the best single agent, question by question. */
  readonly lead: Estimate;
}

/** The intervals are percentile bootstraps over questions. */
export function scoreArm(arm: string, by: ArmScore["by"], marks: Marks, single: Marks): ArmScore {
  return { arm, by, accuracy: bootstrap(marks, mean), lead: pairedBootstrap(marks, single) };
}
