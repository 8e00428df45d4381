/**
 * Lists open questions to people. A question that has ended stays in its position until the user
 * leaves the view or removes it. Otherwise the next question would move to where the user is about
 * to click.
 */
import { labelInput } from "@triad/protocol/internal";
import { type OpenQuestion, plural } from "@triad/protocol/words";
import { useRef, useState } from "preact/hooks";
import { urgent } from "../../open-questions.ts";
import { personName, setPersonName } from "../../person.ts";
import { useMay } from "../../reader.ts";
import { hrefs } from "../../route.ts";
import { useStore } from "../../store.ts";
import { Failed } from "../controls/states.tsx";
import { type Asked, Question } from "./question.tsx";
import { FoldedContext } from "./question-context.tsx";

/** With this many questions in the list, further ones wait until the user removes ended ones. */
const SHOWN_MAX = 50;

export function Name() {
  const name = useStore(personName);
  return (
    <label class="person">
      Your name{" "}
      <input
        dir="auto"
        maxLength={64}
        autocomplete="name"
        placeholder="stored with the answer"
        value={name}
        onInput={(event) => setPersonName(event.currentTarget.value)}
      />
    </label>
  );
}

/** Converts a question of the API's list into the props of `Question`. */
export function toQuestionProps({
  task,
  conversation,
  input,
  reportOf,
  startedBy,
  user,
  askedAt,
  dueAt,
  waiting,
}: OpenQuestion): Asked {
  return {
    task,
    waiting,
    dueAt,
    about: {
      text: labelInput({ input, reportOf, startedBy }) || task,
      href: hrefs.conversation(conversation, task),
      conversation,
      askedAt,
      user,
    },
  };
}

/** A key that identifies the question among those of all tasks. */
export const nameOf = ({ task, waiting: { step, member, n, questionId = "" } }: Asked): string =>
  [task, step, member, n, questionId].join("/");

interface QuestionsProps {
  readonly of: readonly Asked[];
  /**
   * These are only the most urgent questions. One that is no longer among them may still be open.
   */
  readonly isPart?: boolean;
}

export function Questions({ of: open, isPart = false }: QuestionsProps) {
  const mayAnswer = useMay("answer");
  const visibleQuestions = useRef(new Map<string, Asked>());
  const [, setRemovals] = useState(0);
  const list = useRef<HTMLUListElement>(null);
  const openByKey = new Map(open.map((asked) => [nameOf(asked), asked]));
  for (const [name, asked] of openByKey)
    if (visibleQuestions.current.has(name) || visibleQuestions.current.size < SHOWN_MAX)
      visibleQuestions.current.set(name, asked);
  if (visibleQuestions.current.size === 0) return null;
  const unlistedKeys = [...visibleQuestions.current.keys()].filter((name) => !openByKey.has(name));
  const remove = (): void => {
    for (const name of unlistedKeys) visibleQuestions.current.delete(name);
    setRemovals((before) => before + 1);
    list.current?.focus(); // The button may be gone.
  };
  return (
    <div class="questions">
      {mayAnswer ? <Name /> : null}
      <ul ref={list} tabIndex={-1} aria-label="Questions">
        {[...visibleQuestions.current].map(([name, asked]) => (
          <li key={name}>
            <Question {...asked} name={name} isListed={openByKey.has(name)}>
              {asked.about?.conversation === undefined ? null : (
                <FoldedContext conversation={asked.about.conversation} />
              )}
            </Question>
          </li>
        ))}
      </ul>
      {unlistedKeys.length === 0 ? null : (
        <p>
          <button type="button" onClick={remove}>
            Remove{" "}
            {plural(
              unlistedKeys.length,
              isPart ? "closed or less urgent question" : "closed question",
            )}
          </button>
        </p>
      )}
    </div>
  );
}

/** The most urgent questions of all tasks, and a link to the others in the inbox. */
export function UrgentQuestions() {
  const { questions, total, error } = useStore(urgent);
  const more = total - questions.length;
  return (
    <>
      <Questions of={questions.map(toQuestionProps)} isPart={more > 0} />
      {more > 0 ? (
        <p>
          <a href={hrefs.inbox()}>{plural(more, "more question")} in the inbox</a>
        </p>
      ) : null}
      {error === undefined ? null : (
        <Failed error={error} note="The open questions can't be read now." />
      )}
    </>
  );
}
