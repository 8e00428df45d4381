/**
 * The learning half of the demo: asks questions in a fixed order and gives feedback on each answer.
 * At some points, it records which agent the router would now choose for each kind of question. The
 * cluster stores what it learned; this process only keeps these records.
 */
import type { TriadClient } from "@triad/client";
import type { Answerer } from "../team/answerers.ts";
import { KIND_EXAMPLES } from "../team/questions/examples.ts";
import { KINDS, type Kind } from "../team/questions/kinds.ts";
import type { Question } from "../team/questions/question.ts";
import { readKind } from "../team/questions/read-kind.ts";
import { type Asker, inLanes } from "./ask.ts";

/** The parts of the learning half after which the router's choices are recorded. */
const LOOKS: readonly number[] = [0, 1 / 32, 1 / 16, 1 / 8, 1 / 4, 1 / 2, 1];

export interface Look {
  /** The number of questions so far. */
  readonly questions: number;
  /** The agent that the router would choose for each kind. */
  readonly picks: ReadonlyMap<Kind, string>;
}

export interface LessonOptions {
  readonly client: TriadClient;
  readonly asker: Asker;
  readonly answerers: readonly Answerer[];
  readonly learn: "exam" | "routed";
  readonly concurrency: number;
  readonly onQuestion: () => void;
}

/** Mixes the kinds evenly: any part of the list contains the same part of each kind. */
export function interleaved(questions: readonly Question[]): readonly Question[] {
  const perKind = Map.groupBy(questions, ({ kind }) => kind);
  const placed = [...perKind.values()].flatMap((some) =>
    some.map((question, i) => ({ question, place: (i + 0.5) / some.length })),
  );
  return placed.sort((a, b) => a.place - b.place).map(({ question }) => question);
}

/**
 * Asks the router which agent it would choose for each kind, without running a task. Kinds that no
 * agent can answer are left out.
 */
export async function picksOf(
  client: TriadClient,
  answerers: readonly Answerer[],
): Promise<ReadonlyMap<Kind, string>> {
  const served = KINDS.filter((kind) => answerers.some(({ kinds }) => kinds.includes(kind)));
  const picks = await Promise.all(
    served.map(async (kind) => {
      const { agent } = await client.explain({
        input: KIND_EXAMPLES[kind][0] ?? kind,
        requires: { [kind]: 1 },
      });
      return [kind, agent] as const;
    }),
  );
  return new Map(picks);
}

async function learnFrom(
  question: Question,
  { asker, answerers, learn }: LessonOptions,
): Promise<void> {
  if (learn === "routed") {
    await asker.teach(await asker.routed(question));
    return;
  }
  const kind = readKind(question.text);
  if (kind === undefined) return;
  for (const { name } of answerers.filter(({ kinds }) => kinds.includes(kind))) {
    const answered = await asker.examined(question, kind, name);
    // An agent that could not read the question has handed it on. The other agent gets its feedback
    // when it is tested itself.
    if (answered.task.steps.at(-1)?.agent === name) await asker.teach(answered);
  }
}

/**
 * Teaches with all of these questions.
 * @returns the router's choices over time, beginning before the first question
 */
export async function teachBy(
  questions: readonly Question[],
  options: LessonOptions,
): Promise<readonly Look[]> {
  const looks: Look[] = [];
  let taught = 0;
  for (const until of LOOKS.map((part) => Math.round(part * questions.length))) {
    if (looks.length > 0 && until <= taught) continue;
    await inLanes(questions.slice(taught, until), options.concurrency, async (question) => {
      await learnFrom(question, options);
      options.onQuestion();
    });
    taught = until;
    looks.push({ questions: taught, picks: await picksOf(options.client, options.answerers) });
  }
  return looks;
}
