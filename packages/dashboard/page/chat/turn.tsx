/**
 * Shows one task as a turn of a chat: the message, what each agent said, and the questions to
 * people in between.
 */
import {
  describeRound,
  getRoundMessages,
  type QuestionList,
  type StepView,
  type TaskTimelineView,
  type TaskView,
  type TranscriptEvent,
} from "@triad/protocol/words";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { costWords, duration, whole } from "../format.ts";
import { questionChanges } from "../open-questions.ts";
import { Progress } from "../parts/controls/progress.tsx";
import { Failed } from "../parts/controls/states.tsx";
import { useAnswer } from "../parts/hooks/use-answer.ts";
import { useChanges } from "../parts/hooks/use-changes.ts";
import { idempotencyKey, useSending } from "../parts/hooks/use-sending.ts";
import { Questions, toQuestionProps } from "../parts/questions/questions.tsx";
import { GoesOn } from "../parts/tasks/goes-on.tsx";
import { TaskActions } from "../parts/tasks/task-actions.tsx";
import { Asked } from "../parts/tasks/task-lines.tsx";
import { Round } from "../parts/tasks/transcript.tsx";
import { Id } from "../parts/values/copy-id.tsx";
import { Files } from "../parts/values/files.tsx";
import { LongText } from "../parts/values/long-text.tsx";
import { Markdown } from "../parts/values/markdown.tsx";
import { FieldsOr, NamedValues } from "../parts/values/named-values.tsx";
import { TaskStatus } from "../parts/values/status.tsx";
import { hrefs, withQuery } from "../route.ts";
import { useStore } from "../store.ts";
import { isEnd, useLiveText } from "./use-live-text.ts";

const READ_EVERY_MS = 500;
/** Only the latest steps are shown here. The conversation's view has the earlier ones. */
const STEPS_SHOWN = 12;

function StepOutput({
  step: { n, agent, output, facts, outcome },
  view,
}: {
  readonly step: StepView;
  readonly view: TaskView;
}) {
  return (
    <div class="said">
      <p class="quiet">
        <strong>{agent}</strong> ·{" "}
        <a href={hrefs.conversation(view.conversation, view.task, n)}>step {n}</a>
        {outcome === "handoff" ? " · handed off" : ""}
      </p>
      {output === "" ? null : <Markdown text={output} label="Answer" />}
      {Object.keys(facts).length === 0 ? null : <NamedValues of={facts} />}
    </div>
  );
}

/**
 * What a model thought, said and called in one round. The text of a round without calls is the
 * answer, which follows.
 */
function RoundDetails({ event }: { readonly event: TranscriptEvent }) {
  const { by, text, seq } = event;
  const round = useMemo(() => describeRound(getRoundMessages(event)), [text]);
  if (round.calls.length === 0 && (round.thoughts ?? round.sources ?? round.remarks) === undefined)
    return null;
  return (
    <div class="said is-round">
      <p class="quiet">
        <strong>{by}</strong>
      </p>
      <Round
        round={round.calls.length === 0 ? { ...round, text: "" } : round}
        label={`Event ${seq}`}
      />
    </div>
  );
}

/** The questions of the task, and of the tasks that it called. */
export function OpenQuestions({
  task,
  version,
}: {
  readonly task: string;
  readonly version: string;
}) {
  const { value, error } = useAnswer<QuestionList>(
    withQuery("/v1/questions", { task }),
    `${version} ${useStore(questionChanges)}`,
  );
  return (
    <>
      <Questions
        of={(value?.questions ?? []).map((one) => (one.task === task ? one : toQuestionProps(one)))}
      />
      {error === undefined ? null : (
        <Failed error={error} note="Its questions can't be read now." />
      )}
    </>
  );
}

function Rating({ path }: { readonly path: string }) {
  const { sent, send } = useSending();
  const isRated = sent.state === "sending" || sent.state === "stored";
  const rate = (name: string, quality: number): void => {
    if (!isRated)
      send(name, `${path}/feedback`, {
        method: "POST",
        body: { quality, idempotencyKey: idempotencyKey() },
      });
  };
  return (
    <>
      <button type="button" aria-disabled={isRated} onClick={() => rate("good", 1)}>
        Good answer
      </button>
      <button type="button" aria-disabled={isRated} onClick={() => rate("bad", 0)}>
        Bad answer
      </button>
      <Progress sent={sent} done="Rated" />
      {sent.state === "refused" ? <Failed error={sent.error} /> : null}
    </>
  );
}

/** Shows the task's current state or its outcome, and the actions that are possible. */
function TaskFooter({ view, path }: { readonly view: TaskView; readonly path: string }) {
  const {
    task,
    conversation,
    status,
    error,
    usage,
    openedAt,
    endedAt,
    queuedBehind,
    awaits = [],
    steps,
  } = view;
  return (
    <>
      {error === undefined || view.steeredBy !== undefined ? null : (
        <p class="tone-bad">
          <code>{error.code}</code> <bdi>{error.message}</bdi>
        </p>
      )}
      {queuedBehind === undefined ? null : (
        <p>It waits for an earlier task of this conversation.</p>
      )}
      {awaits.map((call) => (
        <p key={call.task}>
          It waits for {call.agent ?? "an agent"}, whose task is {call.status}:{" "}
          <Id
            id={call.task}
            what="task id"
            href={hrefs.conversation(call.conversation, call.task)}
          />
        </p>
      ))}
      <div class="field-line turn-end">
        <TaskStatus of={view} />
        <GoesOn of={view} />
        {endedAt === undefined ? null : (
          <span>{duration(Date.parse(endedAt) - Date.parse(openedAt))}</span>
        )}
        {usage === undefined || usage.tokensIn + usage.tokensOut === 0 ? null : (
          <span>
            {whole(usage.tokensIn + usage.tokensOut)} tokens, {costWords(usage)}
          </span>
        )}
        {status === "completed" ? (
          <Rating path={path} />
        ) : (
          <a href={hrefs.conversation(conversation, task, (steps.at(-1)?.n ?? 0) + 1)}>
            See what it did
          </a>
        )}
        <TaskActions of={{ input: "", ...view }} />
      </div>
    </>
  );
}

export interface TurnProps
  extends Pick<
    TaskTimelineView,
    "task" | "input" | "status" | "asked" | "endedAt" | "reportOf" | "startedBy"
  > {
  readonly conversation: string;
  /** Its latest events of the type `round`. */
  readonly rounds: readonly TranscriptEvent[];
  /** Only one turn has a stream, because a browser opens few connections to a server. */
  readonly isFollowed: boolean;
}

export function Turn({
  task,
  conversation,
  input,
  status,
  endedAt,
  asked = [],
  reportOf,
  startedBy,
  rounds,
  isFollowed,
}: TurnProps) {
  const path = `/v1/tasks/${encodeURIComponent(task)}`;
  const live = useLiveText(task, isFollowed);
  const changes = useChanges(
    (row) => row.task === task || row.calledBy?.task === task,
    READ_EVERY_MS,
    task,
  );
  // The task is fetched again whenever this value changes.
  const version = endedAt ?? `${live.version} ${changes}`;
  const { value: view, error = live.error } = useAnswer<TaskView>(path, version);
  const steps = view?.steps ?? [];
  const lastStep = steps.at(-1)?.n ?? 0;
  const isOver = isEnd(view?.status ?? status);
  const item = useRef<HTMLLIElement>(null);
  // Questions and buttons disappear when the task ends. If one of them had the focus, this turn
  // gets it, so that a keyboard user keeps their position.
  const hadFocus = item.current?.contains(document.activeElement);
  useLayoutEffect(() => {
    if (hadFocus === true && document.activeElement === document.body)
      item.current?.focus({ preventScroll: true });
  });
  // One entry of `steps` may stand for several steps, from `joined.from` to `n`.
  const renderAnsweredQuestions = (n: number, from = n) => {
    const answers = asked.filter(
      (one) =>
        !one.isFromSubagent && one.step >= from && one.step <= n && one.endedAt !== undefined,
    );
    return answers.length === 0 ? null : (
      <ul key={`asked ${n}`} class="asked" aria-label="Questions to people">
        {answers.map((one) => (
          <Asked
            key={`${one.step}/${one.member}/${one.n}`}
            conversation={conversation}
            task={task}
            asked={one}
          />
        ))}
      </ul>
    );
  };
  const renderRounds = (n: number, from = n) =>
    rounds
      .filter(({ step }) => step >= from && step <= n)
      .map((event) => <RoundDetails key={`round ${event.seq}`} event={event} />);
  const origin = reportOf ? "Report of background tasks" : startedBy && "Started by an agent";
  return (
    <li ref={item} class="turn" tabIndex={-1}>
      <div class={origin === undefined ? "said is-own" : "said is-round"}>
        {origin === undefined ? null : <p class="quiet">{origin}</p>}
        <FieldsOr text={view?.input ?? input}>
          <LongText
            text={view?.input ?? input}
            label={reportOf ? "Report" : startedBy ? "Input" : "Asked"}
          />
        </FieldsOr>
        <Files of={view?.files} />
      </div>
      {steps.length > STEPS_SHOWN ? (
        <a href={hrefs.conversation(conversation, task)}>Earlier steps</a>
      ) : null}
      <div class="turn" aria-live="polite">
        {view &&
          steps
            .slice(-STEPS_SHOWN)
            .flatMap((step) => [
              renderAnsweredQuestions(step.n, step.joined?.from),
              ...renderRounds(step.n, step.joined?.from),
              <StepOutput key={step.n} step={step} view={view} />,
            ])}
      </div>
      <Files of={view?.outputFiles} />
      {isOver || live.step <= lastStep || live.text === "" ? null : (
        <div class="said">
          <p class="quiet">
            <strong>{live.agent}</strong> · step {live.step}
          </p>
          <Markdown text={live.text} label="Answer so far" />
        </div>
      )}
      {isOver ? (
        renderAnsweredQuestions(lastStep + 1)
      ) : (
        <OpenQuestions task={task} version={version} />
      )}
      {view === undefined ? null : <TaskFooter view={view} path={path} />}
      {error === undefined ? null : <Failed error={error} />}
    </li>
  );
}
