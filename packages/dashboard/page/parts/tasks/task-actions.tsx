/** The buttons that retry a failed task and cancel an open one. */
import { labelInput, summarizeJson } from "@triad/protocol/internal";
import { END_STATUSES, type TaskTimelineView } from "@triad/protocol/words";
import { shortId } from "../../format.ts";
import { useMay } from "../../reader.ts";
import { Aimed } from "../controls/aimed.tsx";
import { Operation } from "../controls/operation.tsx";
import { Progress } from "../controls/progress.tsx";
import { Failed } from "../controls/states.tsx";
import { idempotencyKey, useSending } from "../hooks/use-sending.ts";

const ENDED: ReadonlySet<string> = new Set(END_STATUSES);
const INPUT_LENGTH = 200;

function Retry({ path }: { readonly path: string }) {
  const { sent, send, miss } = useSending();
  const retry = (): void =>
    send("Retry", `${path}/retry`, { method: "POST", body: { idempotencyKey: idempotencyKey() } });
  if (!useMay("submit")) return null;
  return (
    <div class="decision">
      <Aimed label="Retry the task" isOn={sent.state !== "sending"} onMissed={miss}>
        <button type="button" onClick={retry}>
          Retry
        </button>
      </Aimed>
      <Progress sent={sent} done="Done" />
      {sent.state === "refused" ? <Failed error={sent.error} /> : null}
    </div>
  );
}

interface TaskActionsProps {
  readonly of: Pick<
    TaskTimelineView,
    "task" | "status" | "input" | "reportOf" | "startedBy" | "isForChatAgent"
  >;
}

export function TaskActions({ of: view }: TaskActionsProps) {
  const { task, status, isForChatAgent } = view;
  const path = `/v1/tasks/${encodeURIComponent(task)}`;
  const input = summarizeJson(labelInput(view)).slice(0, INPUT_LENGTH) || "(empty)";
  return (
    // With the key, an open dialog never comes to be about another task.
    <div key={task} class="task-actions">
      {status === "failed" && !isForChatAgent ? <Retry path={path} /> : null}
      <Operation
        name="Cancel"
        title="Cancel the task"
        means={
          <>
            The task <code>{shortId(task)}</code>, “<bdi>{input}</bdi>”, ends without a result. Its
            calls that have an <code>undo</code> are undone.
          </>
        }
        path={path}
        request={{ method: "DELETE" }}
        permission="submit"
        isOffered={!ENDED.has(status)}
      />
    </div>
  );
}
