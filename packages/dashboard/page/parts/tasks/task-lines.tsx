/**
 * Lists the tasks of a conversation with their state, cost and questions, and with buttons to
 * change them.
 */

import { answererWords, labelInput, summarizeJson } from "@triad/protocol/internal";
import {
  type AskedView,
  answerWords,
  describeFailedCall,
  refusalWords,
  type TaskTimelineView,
} from "@triad/protocol/words";
import { costWords, duration, plural, shortId, whole } from "../../format.ts";
import { summarizeQuestion } from "../../question-text.ts";
import { hrefs } from "../../route.ts";
import { TaskScores } from "../scores/task-scores.tsx";
import { Ago } from "../values/ago.tsx";
import { Id } from "../values/copy-id.tsx";
import { Files } from "../values/files.tsx";
import { getFailedCallClass, TaskStatus } from "../values/status.tsx";
import { GoesOn } from "./goes-on.tsx";
import { TaskActions } from "./task-actions.tsx";

/** A question that an agent has asked a person, with its answer if there is one. */
export function Asked({
  conversation,
  task,
  asked,
}: {
  readonly conversation: string;
  readonly task: string;
  readonly asked: AskedView;
}) {
  const { agent, step, answer, endedAt } = asked;
  const answerer = answererWords(asked);
  const by = answerer === undefined ? "" : ` by ${answerer}`;
  return (
    <li>
      <a href={hrefs.conversation(conversation, task, step)}>{agent}</a> asked:{" "}
      <span dir="auto">{summarizeQuestion(asked)}</span>{" "}
      {endedAt === undefined ? (
        <span class="quiet">not answered</span>
      ) : (
        <>
          <strong dir="auto">
            {answer === undefined ? "no answer in time" : answerWords(answer)}
          </strong>{" "}
          <span class="quiet">
            {answer === undefined ? "" : `answered${by} `}
            <Ago at={endedAt} />
          </span>
        </>
      )}
    </li>
  );
}

/** One entry of `steps` may stand for several steps, so the count is the last step's number. */
export const stepCount = ({ steps, stepsLeftOut }: TaskTimelineView): number =>
  steps.at(-1)?.n ?? stepsLeftOut;

function formatMetrics(task: TaskTimelineView): string {
  const { openedAt, endedAt, usage } = task;
  return [
    ...(endedAt === undefined
      ? []
      : [`took ${duration(Date.parse(endedAt) - Date.parse(openedAt))}`]),
    plural(stepCount(task), "step"),
    ...(usage === undefined
      ? []
      : [`${whole(usage.tokensIn + usage.tokensOut)} tokens`, costWords(usage)]),
  ].join(" · ");
}

function describeOrigin({ timer, reportOf, startedBy, actor }: TaskTimelineView): string {
  if (timer !== undefined) return `timer "${timer}" was due`;
  if (reportOf !== undefined) return "reported";
  return startedBy ? "started" : actor ? "sent" : "asked";
}

function TaskLine({
  conversation,
  task,
  hasActions,
}: {
  readonly conversation: string;
  readonly task: TaskTimelineView;
  readonly hasActions: boolean;
}) {
  const { status, error, calledBy, refusal, steeredBy } = task;
  const asked = task.asked?.filter((one) => !one.isFromSubagent) ?? [];
  const failedStep = stepCount(task) + 1;
  return (
    <li class="task-line">
      <TaskStatus of={task} isShort />
      <div class="task-line-text">
        <p dir="auto">{summarizeJson(labelInput(task)) || "(empty)"}</p>
        <p class="quiet">
          <Id id={task.task} what="task id" /> · {describeOrigin(task)} <Ago at={task.openedAt} /> ·{" "}
          {formatMetrics(task)}
          {task.user === undefined ? null : (
            <>
              {" · for "}
              <a href={hrefs.user(task.user, task.task)}>
                <bdi>{task.user}</bdi>
              </a>
            </>
          )}
        </p>
        <Files of={task.outputFiles} />
        <GoesOn of={task} />
        {calledBy === undefined ? null : (
          <p class="quiet">
            called by{" "}
            <a href={hrefs.conversation(calledBy.conversation, calledBy.task, calledBy.step)}>
              step {calledBy.step}
            </a>{" "}
            of {shortId(calledBy.task)}
          </p>
        )}
        {asked.length === 0 ? null : (
          <ul class="asked" aria-label="Questions to people">
            {asked.map((one) => (
              <Asked
                key={`${one.step}/${one.member}/${one.n}`}
                conversation={conversation}
                task={task.task}
                asked={one}
              />
            ))}
          </ul>
        )}
        {task.failedCalls?.map((call) => (
          <p key={`${call.kind}:${call.name}`} class={getFailedCallClass(call, status)}>
            <a href={hrefs.conversation(conversation, task.task, call.step)}>In step {call.step}</a>
            , the {describeFailedCall(call)}
          </p>
        ))}
        <TaskScores task={task} />
        {refusal === undefined ? null : <p class="tone-warn">{refusalWords(refusal)}</p>}
        {steeredBy === undefined ? null : (
          <p class="quiet">A newer message took over. Nothing was undone.</p>
        )}
        {error === undefined || steeredBy !== undefined ? null : (
          <p class="tone-bad" dir="auto">
            <code>{error.code}</code> {error.message}
          </p>
        )}
        {status === "failed" ? (
          <a href={hrefs.conversation(conversation, task.task, failedStep)}>See what it did</a>
        ) : null}
        {hasActions ? <TaskActions of={task} /> : null}
      </div>
    </li>
  );
}

/** Newest first. */
export function TaskLines({
  conversation,
  tasks,
  leadingTask,
}: {
  readonly conversation: string;
  readonly tasks: readonly TaskTimelineView[];
  /** The head of the view has its buttons. */
  readonly leadingTask: TaskTimelineView | undefined;
}) {
  return (
    <ul class="task-lines">
      {tasks.toReversed().map((task) => (
        <TaskLine
          key={task.task}
          conversation={conversation}
          task={task}
          hasActions={task !== leadingTask}
        />
      ))}
    </ul>
  );
}
