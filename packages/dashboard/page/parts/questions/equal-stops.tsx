/**
 * Offers to give one answer to all tasks that the same change of the code has stopped. A task stops
 * and asks an operator when its new code no longer fits its recorded calls.
 */
import type { QuestionList } from "@triad/protocol";
import { describeRedo, describeStopQuestion } from "@triad/protocol/internal";
import { answerEach, type OpenQuestion, readAllQuestions } from "@triad/protocol/words";
import { useEffect, useState } from "preact/hooks";
import { ask } from "../../cluster.ts";
import { plural, shortId } from "../../format.ts";
import { personName } from "../../person.ts";
import { Dialog } from "../controls/dialog.tsx";
import { Failed, Loading } from "../controls/states.tsx";
import { useAnswer } from "../hooks/use-answer.ts";
import { idempotencyKey } from "../hooks/use-sending.ts";
import { NamedValues } from "../values/named-values.tsx";

const REDOS_SHOWN = 10;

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

/** "redo" makes new calls although the recorded ones have happened, so it may pay twice. */
function RedoneCalls({ stops }: { readonly stops: readonly OpenQuestion[] }) {
  return (
    <>
      <p class="tone-warn">The recorded calls have happened, and are not undone.</p>
      <ul class="redone-calls">
        {stops.slice(0, REDOS_SHOWN).map(({ task, waiting: { question = "", member } }) => (
          <li key={`${task}/${member}`}>
            Task <code>{shortId(task)}</code>
            <NamedValues of={Object.fromEntries(describeRedo(question))} />
          </li>
        ))}
        {stops.length > REDOS_SHOWN ? (
          <li>and {plural(stops.length - REDOS_SHOWN, "more task")}</li>
        ) : null}
      </ul>
    </>
  );
}

/** Only the stops that are counted here get the answer, and none that arrives later. */
function Confirmation({ path, answer }: { readonly path: string; readonly answer: string }) {
  const [stops, setStops] = useState<readonly OpenQuestion[]>();
  const [answered, setAnswered] = useState<number>();
  const [error, setError] = useState<unknown>();
  useEffect(() => {
    readAllQuestions((after) =>
      ask<QuestionList>(after === undefined ? path : `${path}&after=${encodeURIComponent(after)}`),
    ).then(setStops, setError);
  }, []);
  if (stops === undefined)
    return error === undefined ? <Loading what="the stops" /> : <Failed error={error} />;

  const { advice } = describeStopQuestion(stops[0]?.waiting.question ?? "");
  const answerAll = (): void => {
    setAnswered(0);
    answerEach(stops, (stop) => sendAnswer(stop, answer), setAnswered).catch(setError);
  };
  return (
    <>
      <p>{advice.find((line) => line.startsWith(`"${answer}"`))}</p>
      {answer === "redo" ? <RedoneCalls stops={stops} /> : null}
      <button
        type="button"
        class="primary"
        aria-disabled={answered !== undefined}
        onClick={answered === undefined ? answerAll : undefined}
      >
        Answer “{answer}” for {plural(stops.length, "task")}
      </button>
      <p role="status">{answered === undefined ? "" : `${plural(answered, "stop")} answered.`}</p>
      {error === undefined ? null : (
        <Failed error={error} note="Not all stops have got the answer." />
      )}
    </>
  );
}

export function EqualStops({ group, choices, isOpen }: EqualStopsProps) {
  const path = `/v1/questions?stop=${encodeURIComponent(group)}`;
  const { total = 0 } = useAnswer<QuestionList>(`${path}&limit=1`).value ?? {};
  const [answer, setAnswer] = useState<string>();
  return (
    <>
      {!isOpen || total < 2 ? null : (
        <details>
          <summary>Answer all {total} equal stops</summary>
          <div class="decision">
            {choices.map((choice) => (
              <button key={choice} type="button" onClick={() => setAnswer(choice)}>
                {choice} for all …
              </button>
            ))}
          </div>
        </details>
      )}
      {answer === undefined ? null : (
        <Dialog title="Answer all equal stops" onClose={() => setAnswer(undefined)}>
          <Confirmation path={path} answer={answer} />
        </Dialog>
      )}
    </>
  );
}
