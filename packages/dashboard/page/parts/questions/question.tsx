/** Shows one question to a person, the controls to answer it, and the state of the answer. */

import type { OpenStepView } from "@triad/protocol";
import { describeStopQuestion, parseObject } from "@triad/protocol/internal";
import { type OpenQuestion, textOf, type WaitingView } from "@triad/protocol/words";
import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";
import { RequestError } from "../../cluster.ts";
import { dateTime } from "../../format.ts";
import { personName } from "../../person.ts";
import { questionEnd } from "../../question-end.ts";
import { splitQuestion } from "../../question-text.ts";
import { useMay } from "../../reader.ts";
import { hrefs } from "../../route.ts";
import type { ShownStep } from "../../step-times.ts";
import { Progress } from "../controls/progress.tsx";
import { Failed } from "../controls/states.tsx";
import { useAnswer } from "../hooks/use-answer.ts";
import { useChanges } from "../hooks/use-changes.ts";
import { idempotencyKey, type Sent, useSending } from "../hooks/use-sending.ts";
import { Ago, Due } from "../values/ago.tsx";
import { LongText } from "../values/long-text.tsx";
import { FieldsOr, NamedValues } from "../values/named-values.tsx";
import { AnswerControls, type Word } from "./answer-controls.tsx";
import { EqualStops } from "./equal-stops.tsx";
import { StopChange } from "./stop-change.tsx";

/** A longer question gets a box of its own. */
const LINE_LENGTH = 400;
const READ_EVERY_MS = 1_000;

/** A question (`waiting`), with the task that asks it. */
export interface Asked {
  readonly task: string;
  readonly waiting: WaitingView;
  /** The task's input and address, where the view does not show the task itself. */
  readonly about?: { readonly text: string; readonly href: string } & Partial<
    Pick<OpenQuestion, "conversation" | "askedAt">
  > & {
      readonly user?: string | undefined;
    };
  /** The time at which the question is due, if the task's own deadline is taken into account. */
  readonly dueAt?: string | undefined;
}

export interface QuestionProps extends Asked {
  readonly name: string;
  /** Whether the view's latest data has this question. If not, it may be over. */
  readonly isListed: boolean;
  /** Is told the state of the user's answer, even if the question is no longer shown by then. */
  readonly onSent?: (sent: Sent) => void;
  /** Stands below the answers. */
  readonly children?: ComponentChildren;
}

/** The question's step, with only the question's own effect. */
const toEffectPath = (task: string, { step, n }: WaitingView): string =>
  `/v1/tasks/${encodeURIComponent(task)}/steps/${step}?request=false&after=${n - 1}&limit=1`;

/**
 * Says how the question has ended, if this user did not answer it. The step is read only if the
 * view's data no longer has the question.
 */
function useEndMessage(
  { task, waiting, isListed }: QuestionProps,
  isAnswered: boolean,
): string | undefined {
  const version = useChanges((row) => row.task === task, READ_EVERY_MS, task);
  const path = toEffectPath(task, waiting);
  const { value } = useAnswer<ShownStep>(isListed || isAnswered ? undefined : path, version);
  return value === undefined ? undefined : questionEnd(waiting, value);
}

/** The question is over, and no further answer can change that. */
const isFinal = (error: unknown): boolean =>
  error instanceof RequestError &&
  (error.code === "TRIAD_EFFECT_NOT_WAITING" || error.code === "TRIAD_TASK_NOT_FOUND");

/**
 * The message for a failed answer. Unless the cluster has rejected it with a 4xx status, the answer
 * may have been stored, and only its confirmation lost.
 */
export function refusalOf(summary: string, error: unknown): string {
  const isRefused = error instanceof RequestError && error.status >= 400 && error.status < 500;
  return isRefused
    ? `Your answer “${textOf(summary)}” was not stored.`
    : `It is not known whether your answer “${textOf(summary)}” was stored. You can answer again: only one answer counts.`;
}

function useAnswering({ task, waiting: { n, step, member, questionId }, onSent }: QuestionProps) {
  const { sent, send, miss } = useSending(onSent);
  const answer = (decision: Word, summary: string): void => {
    const by = personName.value.trim();
    const question = { step, member, ...(questionId === undefined ? {} : { questionId }) };
    const body = {
      ...decision,
      ...question,
      idempotencyKey: idempotencyKey(),
      ...(by === "" ? {} : { by }),
    };
    send(
      by === "" ? summary : `${summary}, by ${by}`,
      `/v1/tasks/${encodeURIComponent(task)}/effects/${n}`,
      { method: "POST", body },
    );
  };
  return { sent, answer, miss };
}

/**
 * Fetches the whole question. A list has only the beginning of a long question, and lacks the diff
 * of a stopped task. The user can't answer until the whole text has arrived.
 */
function useWholeQuestion({ task, waiting: listed }: Asked): {
  readonly waiting: WaitingView;
  readonly error: unknown;
} {
  const lacksChange = listed.stop !== undefined && listed.change === undefined;
  // `wholeAt` is set only on a truncated question. It is the API path of the full text.
  const path = listed.wholeAt ?? (lacksChange ? toEffectPath(task, listed) : undefined);
  const { value, error } = useAnswer<OpenStepView>(path, listed.questionId);
  const fullQuestion = value?.waitingFor?.find(
    ({ n, member, questionId }) =>
      n === listed.n && member === listed.member && questionId === listed.questionId,
  );
  return { waiting: fullQuestion ?? listed, error };
}

/** What is asked, and all that belongs to it. @param label the id for the question's title */
function QuestionText({
  waiting,
  label,
}: {
  readonly waiting: WaitingView;
  readonly label: string;
}) {
  const { agent, question, error, change, stop, tool } = waiting;
  const {
    title,
    warning,
    input = question === undefined ? waiting.input : undefined,
  } = splitQuestion(waiting);
  const isLong = title.length > LINE_LENGTH;
  return (
    <>
      <p id={label} class="question-text" dir="auto">
        <span class="quiet">{agent} asks:</span>{" "}
        <strong>
          <bdi>{isLong ? "" : title}</bdi>
        </strong>
      </p>
      {isLong ? <LongText text={title} label="Question" /> : null}
      {tool !== undefined ? (
        <NamedValues of={tool.arguments} />
      ) : input === undefined || input === "{}" ? null : (
        <FieldsOr text={input}>
          <LongText text={input} label="Input of the call" />
        </FieldsOr>
      )}
      {warning ? <LongText text={warning} label="Earlier calls" /> : null}
      {error === undefined ? null : <LongText text={error} label="Error of the call" />}
      {change === undefined ? null : <StopChange change={change} />}
      {stop === undefined ? null : (
        <ul class="stop-advice quiet">
          {describeStopQuestion(question ?? "").advice.map((line) => (
            <li key={line}>{line}</li>
          ))}
        </ul>
      )}
    </>
  );
}

/** The task in which the question came up. */
function TaskSummary({
  task,
  about,
  id,
}: Required<Pick<Asked, "task" | "about">> & { readonly id: string }) {
  return (
    <div id={id} class="question-about">
      <FieldsOr text={about.text}>
        <p dir="auto">
          <a href={about.href}>{about.text}</a>
        </p>
      </FieldsOr>
      <small class="quiet">
        {/* A message is itself the link to its task, but fields can't be. */}
        Task <code>{parseObject(about.text) ? <a href={about.href}>{task}</a> : task}</code>
        {about.user === undefined ? null : (
          <>
            {" "}
            for{" "}
            <a href={hrefs.user(about.user, task)}>
              <bdi>{about.user}</bdi>
            </a>
          </>
        )}
        {about.askedAt === undefined ? null : (
          <>
            , asked <Ago at={about.askedAt} />
          </>
        )}
      </small>
    </div>
  );
}

export function Question(props: QuestionProps) {
  const { waiting, error } = useWholeQuestion(props);
  const { task, name, about, dueAt: until = waiting.until } = props;
  const { sent, answer, miss } = useAnswering(props);
  // The reader's own answer may be in the view's data before the cluster has confirmed it.
  const endMessage = useEndMessage(props, sent.state === "sending" || sent.state === "stored");
  const labelId = useId();
  const mayAnswer = useMay("answer");
  const isAnswered =
    sent.state === "sending" ||
    sent.state === "stored" ||
    (sent.state === "refused" && isFinal(sent.error));
  const isOpen = endMessage === undefined && !isAnswered;
  return (
    <fieldset
      class={`question ${isOpen ? "" : "is-over"}`}
      aria-labelledby={labelId}
      aria-describedby={about && `${labelId}-about`}
      tabIndex={-1}
    >
      <QuestionText waiting={waiting} label={labelId} />
      {until === undefined ? null : (
        <p class="quiet">
          It waits until <time dateTime={until}>{dateTime(until)}</time> (<Due at={until} />
          ).
        </p>
      )}
      {waiting.detached ? (
        <p class="quiet">No step waits for this call, so your answer is only recorded.</p>
      ) : null}
      {waiting.answeredBy === "user" ? <p class="quiet">Only the task’s user may answer.</p> : null}
      {error === undefined ? null : (
        <Failed error={error} note="The rest of this question could not be loaded." />
      )}
      <div class="decision">
        {mayAnswer && waiting.wholeAt === undefined ? (
          <AnswerControls
            name={name}
            waiting={waiting}
            isOpen={isOpen}
            send={answer}
            onMissed={miss}
          />
        ) : null}
        <Progress sent={sent} done="Answered" end={endMessage} />
      </div>
      {sent.state === "refused" ? (
        <Failed error={sent.error} note={refusalOf(sent.said, sent.error)} />
      ) : null}
      {mayAnswer && waiting.stop !== undefined ? (
        <EqualStops group={waiting.stop} choices={waiting.choices ?? []} isOpen={isOpen} />
      ) : null}
      {about && <TaskSummary task={task} about={about} id={`${labelId}-about`} />}
      {props.children}
    </fieldset>
  );
}
