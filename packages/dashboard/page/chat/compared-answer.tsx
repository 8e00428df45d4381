/** One side of the view that compares two tasks: the task's answer, duration, tokens and cost. */
import type { TaskView } from "@triad/protocol/words";
import { costWords, duration, whole } from "../format.ts";
import { useAnswer } from "../parts/hooks/use-answer.ts";
import { useChanges } from "../parts/hooks/use-changes.ts";
import { Answered } from "../parts/questions/answered.tsx";
import { Markdown } from "../parts/values/markdown.tsx";
import { TaskStatus } from "../parts/values/status.tsx";
import { hrefs } from "../route.ts";
import { OpenQuestions } from "./turn.tsx";

const READ_EVERY_MS = 300;

function listFigures({ openedAt, endedAt, usage }: TaskView): readonly string[] {
  return [
    ...(openedAt && endedAt ? [duration(Date.parse(endedAt) - Date.parse(openedAt))] : []),
    ...(usage ? [`${whole(usage.tokensIn + usage.tokensOut)} tokens`, costWords(usage)] : []),
  ];
}

export function ComparedAnswer({ title, task }: { readonly title: string; readonly task: string }) {
  const version = useChanges(
    (row) => row.task === task || row.calledBy?.task === task,
    READ_EVERY_MS,
    task,
  );
  const answer = useAnswer<TaskView>(`/v1/tasks/${encodeURIComponent(task)}`, version);
  return (
    <section class="card stack is-tight" aria-label={title}>
      <h2>{title}</h2>
      <Answered answer={answer} what="the task">
        {(view) => (
          <>
            <p class="badges">
              <TaskStatus of={view} />
              <span class="quiet">{listFigures(view).join(" · ")}</span>
              <a href={hrefs.conversation(view.conversation, task)}>See its run</a>
            </p>
            {view.endedAt === undefined ? (
              <OpenQuestions task={task} version={String(version)} />
            ) : null}
            {view.output === undefined ? null : (
              <Markdown text={view.output} label={`${title}: answer`} />
            )}
            {view.error === undefined ? null : (
              <p class="tone-bad" dir="auto">
                {view.error.message}
              </p>
            )}
          </>
        )}
      </Answered>
    </section>
  );
}
