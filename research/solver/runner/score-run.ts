/**
 * Summarises the cluster's answers, and compares them with results that are computed from the same
 * agents' answers.
 */
import type { AgentView } from "@triad/client";
import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap } from "../../shared/estimates.ts";
import {
  type ArmScore,
  bestSingle,
  byMatrix,
  type Marks,
  marksOf,
  oracle,
  type QualityOf,
  randomAble,
  scoreArm,
  weighedVote,
} from "../score/arms.ts";
import type { Answerer } from "../team/answerers.ts";
import type { Halves } from "../team/data/source.ts";
import { KINDS } from "../team/questions/kinds.ts";
import type { Question } from "../team/questions/question.ts";
import { readKind } from "../team/questions/read-kind.ts";
import type { Look } from "./lesson.ts";
import type { KindSummary, SetSummary } from "./summary.ts";

/** The cluster's answers to the second half, by question id. Failed tasks have no entry. */
export interface ClusterAnswers {
  /** The agent behind each routed answer. */
  readonly routedTo: ReadonlyMap<string, string>;
  readonly routed: ReadonlyMap<string, string>;
  readonly majority: ReadonlyMap<string, string>;
  readonly weighted: ReadonlyMap<string, string>;
}

export interface RunResult {
  readonly halves: Halves;
  readonly answerers: readonly Answerer[];
  readonly answers: ClusterAnswers;
  readonly looks: readonly Look[];
  readonly agents: readonly AgentView[];
}

export const qualityIn =
  (agents: readonly AgentView[]): QualityOf =>
  (agent, skill) =>
    agents.find(({ id }) => id === agent)?.triple.capabilities[skill]?.quality ?? 0;

const setOf = ({ id, kind }: Question): string =>
  id.startsWith("own/") ? "own" : kind === "word_problem" ? "gsm8k" : "bbh";

/** The answer of the agent that the router would choose for the question's true kind. */
function answerOfPick(
  look: Look | undefined,
  answerers: readonly Answerer[],
  question: Question,
): string | undefined {
  const name = look?.picks.get(question.kind);
  return answerers.find((answerer) => answerer.name === name)?.answer(question.text);
}

function armsOf(
  run: RunResult,
  learn: readonly Question[],
  use: readonly Question[],
): readonly ArmScore[] {
  const { answerers, answers, looks, agents } = run;
  const able = answerers.filter(({ kinds }) => use.some(({ kind }) => kinds.includes(kind)));
  const quality = qualityIn(agents);
  const single = bestSingle(able, learn);
  const singleMarks = marksOf(use, ({ text }) => single?.answer(text));
  const replayed = able.filter((answerer) => answerer.replayed);
  // If one agent is much better than the others, the value of voting only shows without it.
  const others = able.filter((answerer) => answerer !== single);
  const second = bestSingle(others, learn);
  const computed = (arm: string, marks: Marks): ArmScore =>
    scoreArm(arm, "computed", marks, singleMarks);
  const cluster = (arm: string, said: ReadonlyMap<string, string>): ArmScore =>
    scoreArm(
      arm,
      "cluster",
      marksOf(use, ({ id }) => said.get(id)),
      singleMarks,
    );
  return [
    computed("an able agent by lot", randomAble(use, able)),
    computed(`best single agent: ${single?.name ?? "none"}`, singleMarks),
    cluster("majority of all able", answers.majority),
    cluster("weighted vote, log odds", answers.weighted),
    computed(
      "weighted vote, quality",
      marksOf(use, (question) =>
        weighedVote(question, able, (agent) => quality(agent, question.kind)),
      ),
    ),
    computed(
      `without that agent, best single: ${second?.name ?? "none"}`,
      marksOf(use, ({ text }) => second?.answer(text)),
    ),
    computed(
      "without that agent, weighted vote, quality",
      marksOf(use, (question) =>
        weighedVote(question, others, (agent) => quality(agent, question.kind)),
      ),
    ),
    ...(replayed.length === 0 || replayed.length === able.length
      ? []
      : [
          computed(
            "best of the kind, replayed alone",
            marksOf(use, (question) => byMatrix(question, replayed, quality)),
          ),
        ]),
    computed(
      "routed, kind given",
      marksOf(use, (question) => answerOfPick(looks.at(-1), answerers, question)),
    ),
    cluster("routed, kind read from the text", answers.routed),
    computed("oracle: any able agent right", oracle(use, able)),
  ];
}

function summariseSet(set: string, run: RunResult): SetSummary {
  const learn = run.halves.learn.filter((question) => setOf(question) === set);
  const use = run.halves.use.filter((question) => setOf(question) === set);
  const curve = run.looks.map((look) => ({
    questions: look.questions,
    accuracy: bootstrap(
      marksOf(use, (question) => answerOfPick(look, run.answerers, question)),
      mean,
    ),
  }));
  const kindRead = mean(use.map(({ text, kind }) => (readKind(text) === kind ? 1 : 0)));
  const answeredBy = Map.groupBy(use, ({ id }) => run.answers.routedTo.get(id) ?? "nobody");
  return {
    set,
    learn: learn.length,
    use: use.length,
    kindRead,
    arms: armsOf(run, learn, use),
    answeredBy: Object.fromEntries(
      [...answeredBy].map(([agent, questions]) => [agent, questions.length]),
    ),
    curve,
  };
}

export function summariseSets(run: RunResult): readonly SetSummary[] {
  const sets = [...new Set(run.halves.use.map(setOf))];
  return sets.map((set) => summariseSet(set, run));
}

export function summariseKinds({
  halves,
  answerers,
  looks,
  agents,
}: RunResult): readonly KindSummary[] {
  const quality = qualityIn(agents);
  return KINDS.flatMap((kind): readonly KindSummary[] => {
    const use = halves.use.filter((question) => question.kind === kind);
    if (use.length === 0) return [];
    const able = answerers.filter(({ kinds }) => kinds.includes(kind));
    const accuracyOf = ({ answer }: Answerer): number =>
      mean(marksOf(use, ({ text }) => answer(text)));
    const picked = looks.at(-1)?.picks.get(kind) ?? "none";
    const scores = able.map((answerer) => ({
      agent: answerer.name,
      accuracy: accuracyOf(answerer),
      quality: quality(answerer.name, kind),
    }));
    return [
      {
        kind,
        questions: use.length,
        picked,
        accuracy: scores.find(({ agent }) => agent === picked)?.accuracy ?? 0,
        agents: scores,
      },
    ];
  });
}
