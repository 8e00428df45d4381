/** Reads and answers equal stops, for the terminal and the dashboard. */
import type { OpenQuestion, QuestionList } from "./api-types.ts";

const AT_ONCE = 8;

/** Reads all pages first, so that a task which stops again gets no second answer. */
export async function readAllQuestions(
  readPage: (after: string | undefined) => Promise<QuestionList>,
): Promise<readonly OpenQuestion[]> {
  const all: OpenQuestion[] = [];
  let after: string | undefined;
  do {
    const page = await readPage(after);
    all.push(...page.questions);
    after = page.next;
  } while (after !== undefined);
  return all;
}

/** Returns how many have got the answer. Others were answered or cancelled meanwhile. */
export async function answerEach(
  questions: readonly OpenQuestion[],
  send: (question: OpenQuestion) => Promise<unknown>,
  onProgress: (count: number) => void,
): Promise<number> {
  const rest = questions.values();
  let count = 0;
  const work = async (): Promise<void> => {
    for (const question of rest) {
      try {
        await send(question);
        onProgress(++count);
      } catch (error) {
        if (Object(error).code !== "TRIAD_EFFECT_NOT_WAITING") throw error;
      }
    }
  };

  await Promise.all(Array.from({ length: AT_ONCE }, work));
  return count;
}
