/**
 * Implements `ListTasks` of A2A 1.0 on top of the cluster's own task list.
 *
 * A2A wants the tasks sorted by their last change, and their total number. Both would require
 * reading all tasks. So the tasks are read in batches of a limited size, and are sorted only within
 * a batch. A page token names its batch and the last task that was sent.
 */
import { isId, type TaskStatus } from "@triad/protocol";
import { z } from "zod";
import { conversationOf, reaches } from "../../api/access/owners.ts";
import { taskFilter } from "../../api/http/shapes/task-filter.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import { listOpenQuestions } from "../parts/questions.ts";
import { readParams } from "../session/json-rpc.ts";
import type { Session } from "../session/session.ts";
import { ShownTask, stateName, stateOf, updatedAt } from "./shown-task.ts";

/** How many pages of the cluster's task list make one batch. */
export const PAGES_READ = 10;
export const ROWS_READ = 200;
/** A page ends after this much text of artifacts, in UTF-16 units. */
const ARTIFACTS_LENGTH_MAX = 4_000_000;

const ANY_STATE = "TASK_STATE_UNSPECIFIED";
const OPEN = ["queued", "running", "waiting"] as const;
/** The statuses that a task in each state may have. */
const STATUSES: Readonly<Record<string, readonly TaskStatus[]>> = {
  [ANY_STATE]: [],
  TASK_STATE_SUBMITTED: OPEN,
  TASK_STATE_WORKING: OPEN,
  TASK_STATE_INPUT_REQUIRED: OPEN,
  TASK_STATE_AUTH_REQUIRED: OPEN,
  TASK_STATE_COMPLETED: ["completed"],
  TASK_STATE_REJECTED: ["completed"],
  TASK_STATE_FAILED: ["failed", "expired"],
  TASK_STATE_CANCELED: ["cancelled"],
};

/**
 * A page token has the number of tasks in earlier batches, the time and id of the last task that
 * was sent, and the cursor at which the batch begins. A token from feature level 2 has only the
 * cursor.
 */
const TOKEN = /^(\d{1,15}) (\d{1,16}) (\S*) (.*)$/;

const query = z.object({
  contextId: z.string().default(""),
  status: z.enum(Object.keys(STATUSES)).default(ANY_STATE),
  statusTimestampAfter: z.iso.datetime({ offset: true }).optional(),
  pageSize: z.int().min(1).max(100).default(50),
  pageToken: z.string().default(""),
  includeArtifacts: z.boolean().default(false),
});

export async function listTasks(
  session: Session,
  params: unknown,
  baseUrl: string,
): Promise<object> {
  const {
    contextId,
    status,
    statusTimestampAfter: since,
    pageSize,
    pageToken,
    includeArtifacts,
  } = readParams(query, params);
  const { state } = session.ports;
  session.needs("read", "Listing tasks");
  const [, earlierCount = "0", lastAt = "0", lastId = "", batchCursor = pageToken] =
    TOKEN.exec(pageToken) ?? [];
  const { found: batch, next } = await readBatch(session, contextId, status, batchCursor);
  const matching = batch
    .map((task) => ({
      task,
      question: listOpenQuestions(state, task)[0],
      output: undefined,
      at: updatedAt(state, task),
    }))
    .filter(
      (one) =>
        (status === ANY_STATE || status === stateName(stateOf(one))) &&
        (since === undefined || one.at >= Date.parse(since)),
    )
    .sort((a, b) => b.at - a.at || (a.task.id < b.task.id ? 1 : -1));
  const remaining = matching.filter(
    ({ at, task }) =>
      lastId === "" || at < Number(lastAt) || (at === Number(lastAt) && task.id < lastId),
  );
  const tasks: object[] = [];
  let length = 0;
  for (const entry of remaining.slice(0, pageSize)) {
    const snapshot = includeArtifacts ? await session.standing(entry.task.id) : entry;
    tasks.push({
      ...new ShownTask(session, false, entry.task.id, baseUrl).whole(snapshot),
      ...(includeArtifacts ? {} : { artifacts: undefined }),
    });
    length += snapshot.output?.length ?? 0;
    if (length > ARTIFACTS_LENGTH_MAX) break;
  }
  const totalSize = Number(earlierCount) + matching.length;
  const last = tasks.length < remaining.length ? remaining[tasks.length - 1] : undefined;
  const nextBatchToken = next === undefined ? "" : `${totalSize} 0  ${next}`;
  return {
    tasks,
    nextPageToken:
      last === undefined
        ? nextBatchToken
        : `${earlierCount} ${last.at} ${last.task.id} ${batchCursor}`,
    pageSize,
    totalSize,
  };
}

async function readBatch(
  { caller, ports }: Session,
  context: string,
  status: string,
  after: string,
): Promise<{ readonly found: readonly TaskRecord[]; readonly next?: string | undefined }> {
  const reads = await ports.reads.current();
  const readAccessibleTasks = (rows: readonly { readonly task: string }[]): readonly TaskRecord[] =>
    rows
      .flatMap(({ task }) => ports.state.task(task) ?? [])
      .filter((task) => reaches(caller, { task, state: ports.state }));
  if (context !== "")
    return {
      found: isId(context)
        ? readAccessibleTasks(ports.state.conversationTasks(conversationOf(caller, context)))
        : [],
    };
  const tasksById = new Map<string, TaskRecord>();
  let next: string | undefined = after;
  for (let pages = 0; pages < PAGES_READ && next !== undefined; pages++) {
    const { space, user = "" } = caller;
    const filters = Object.entries({
      status: STATUSES[status]?.join(),
      space,
      user,
      after: next,
      oldChats: "false",
      limit: String(ROWS_READ),
    });
    const page = await reads.tasks(
      readParams(taskFilter, Object.fromEntries(filters.filter(([, value]) => value !== ""))),
    );
    for (const task of readAccessibleTasks(page.tasks)) tasksById.set(task.id, task);
    next = page.next;
  }
  // The cursor of the next batch may contain the id of another user's task, so an end user gets
  // only the first batch.
  return { found: [...tasksById.values()], next: caller.user === undefined ? next : undefined };
}
