/**
 * The answerers as plain functions: tools answer by rules, and recorded systems repeat their
 * recorded answers. Without recordings there is a hasty answerer that takes the first choice. The
 * team makes agents of them. The benchmark runner also calls them directly where it needs no
 * cluster.
 *
 * Invariant: an answerer without an answer returns none and never guesses for another one.
 */
import { BBH_SYSTEMS, GSM8K_SYSTEMS, replayingAgent } from "./data/recorded.ts";
import type { QuestionSource } from "./data/source.ts";
import { KINDS, type Kind } from "./questions/kinds.ts";
import { splitOptions } from "./questions/options.ts";
import type { Question } from "./questions/question.ts";
import { TOOLS } from "./tools/index.ts";

/** The reader's skill. A task that requires it first has its kind determined. */
export const READING = "reading";
/**
 * Names of agents to leave out, separated by commas. The runner also sets it for workers, so that
 * both use the same agents.
 */
export const WITHOUT_VARIABLE = "TRIAD_SOLVER_WITHOUT";

export interface Answerer {
  readonly name: string;
  readonly replayed: boolean;
  /** Whether it calculates its answers. A tool understands only its own kind of question. */
  readonly tool: boolean;
  readonly kinds: readonly Kind[];
  /** Answers from the question's text alone. */
  readonly answer: (text: string) => string | undefined;
}

/**
 * Takes the first choice, or the last word. It always answers and is seldom right, so the
 * capability matrix should learn to avoid it.
 */
const hasty: Answerer = {
  name: "hasty",
  replayed: false,
  tool: false,
  kinds: TOOLS.map(({ kind }) => kind),
  answer: (text) => {
    const { body, options } = splitOptions(text);
    return options[0]?.answer ?? body.split(/[\s:]+/).findLast((word) => /\w/.test(word));
  },
};

/** Looks up recorded answers by the question's text, because an agent is given nothing else. */
function replayed(
  systems: readonly string[],
  kinds: readonly Kind[],
  questions: readonly Question[],
): readonly Answerer[] {
  const byText = new Map(questions.map((question) => [question.text, question.recorded]));
  return systems.map((system) => {
    const name = replayingAgent(system);
    return { name, replayed: true, tool: false, kinds, answer: (text) => byText.get(text)?.[name] };
  });
}

/** @param without names to leave out, to see how the team does without them */
export function answerersFor(
  { kind, halves }: QuestionSource,
  without: ReadonlySet<string> = new Set(),
): readonly Answerer[] {
  const tools = TOOLS.map(
    ({ name, kind: only, answer }): Answerer => ({
      name,
      replayed: false,
      tool: true,
      kinds: [only],
      answer,
    }),
  );
  const all = [...halves.learn, ...halves.use];
  const bbhKinds = KINDS.filter((known) => known !== "word_problem");
  const others =
    kind === "own"
      ? [hasty]
      : [
          ...replayed(BBH_SYSTEMS, bbhKinds, all),
          ...replayed(GSM8K_SYSTEMS, ["word_problem"], all),
        ];
  // Tools come last: before anything is learned the order decides, and it must not favour the good
  // ones.
  return [...others, ...tools].filter(({ name }) => !without.has(name));
}
