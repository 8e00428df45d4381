/**
 * Answers many open questions at once, for the CLI and the dashboard. A task *stops* and asks an
 * operator when its code has changed and no longer fits its recorded calls. One deployment can stop
 * many tasks for the same reason, and the operator then gives all of them the same answer.
 */
import type { OpenQuestion, QuestionList } from "./api-types.ts";

const AT_ONCE = 8;

/**
 * Reads all pages before any question is answered. Otherwise a task that stops again after its
 * answer could appear on a later page, and get a second answer.
 */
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

/**
 * Returns how many questions have accepted the answer. The others were answered or cancelled in the
 * meantime.
 */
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
