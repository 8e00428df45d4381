/**
 * Offers to give one answer to all tasks that the same change of the code has stopped. A task stops
 * and asks an operator when its new code no longer fits its recorded calls.
 */
import type { QuestionList } from "@triad/protocol";
import { answerEach, type OpenQuestion, readAllQuestions } from "@triad/protocol/words";
import { useState } from "preact/hooks";
import { ask } from "../../cluster.ts";
import { plural } from "../../format.ts";
import { personName } from "../../person.ts";
import { Failed } from "../controls/states.tsx";
import { useAnswer } from "../hooks/use-answer.ts";
import { idempotencyKey } from "../hooks/use-sending.ts";

interface EqualStopsProps {
  readonly group: string;
  readonly choices: readonly string[];
  readonly isOpen: boolean;
}

function sendAnswer({ task, waiting }: OpenQuestion, answer: string): Promise<unknown> {
  const { n, step, member, questionId } = waiting;
  const by = personName.value.trim() || undefined;
  const body = { answer, step, member, questionId, by, idempotencyKey: idempotencyKey() };
  return ask(`/v1/tasks/${encodeURIComponent(task)}/effects/${n}`, { method: "POST", body });
}

export function EqualStops({ group, choices, isOpen }: EqualStopsProps) {
  const path = `/v1/questions?stop=${encodeURIComponent(group)}`;
  const { total = 0 } = useAnswer<QuestionList>(`${path}&limit=1`).value ?? {};
  const [answered, setAnswered] = useState<number>();
  const [error, setError] = useState<unknown>();

  const answerAll = async (answer: string): Promise<void> => {
    setAnswered(0);
    const stops = await readAllQuestions((after) =>
      ask<QuestionList>(after === undefined ? path : `${path}&after=${encodeURIComponent(after)}`),
    );
    await answerEach(stops, (stop) => sendAnswer(stop, answer), setAnswered);
  };

  if (error !== undefined)
    return <Failed error={error} note="Not all stops have got the answer." />;
  if (answered !== undefined) return <p role="status">{plural(answered, "stop")} answered.</p>;
  if (!isOpen || total < 2) return null;
  return (
    <details>
      <summary>Answer all {total} equal stops</summary>
      <div class="decision">
        {choices.map((choice) => (
          <button key={choice} type="button" onClick={() => answerAll(choice).catch(setError)}>
            {choice} for all
          </button>
        ))}
      </div>
    </details>
  );
}
