/** `ListTasks` of A2A 1.0, from the cluster's own list. */
import { z } from "zod";
import { idOf } from "../../api/http/access-check.ts";
import { taskFilter } from "../../api/http/shapes/task-filter.ts";
import { openQuestions } from "../parts/questions.ts";
import { readParams } from "../session/json-rpc.ts";
import type { Session, Standing } from "../session/session.ts";
import { ShownTask, stateName, stateOf } from "./shown-task.ts";

const ANY_STATE = "TASK_STATE_UNSPECIFIED";

const query = z.object({
  contextId: z.string().default(""),
  status: z.string().default(ANY_STATE),
  statusTimestampAfter: z.iso.datetime({ offset: true }).optional(),
  pageSize: z.int().min(1).max(100).default(50),
  pageToken: z.string().default(""),
  includeArtifacts: z.literal(false, "a list has no artifacts; use GetTask").optional(),
});

/** A page may be short although others follow. Counting all tasks would read them all, so `totalSize` counts the page. */
export async function listTasks(session: Session, params: unknown): Promise<object> {
  const { contextId, status, statusTimestampAfter: since, pageSize, pageToken } = readParams(query, params);
  const { caller, ports } = session;
  session.needs("read", "Listing tasks");
  const given = Object.entries({ q: contextId, space: caller.space, after: pageToken, limit: String(pageSize) });
  const filter = readParams(taskFilter, Object.fromEntries(given.filter(([, value]) => value !== "")));
  const page = await (await ports.reads.current()).tasks(filter);
  const fits = (standing: Standing): boolean =>
    (contextId === "" || standing.task.conversation === idOf(caller, contextId)) &&
    (status === ANY_STATE || status === stateName(stateOf(standing))) &&
    (since === undefined || standing.task.endedAt === null || standing.task.endedAt >= Date.parse(since));
  const tasks = page.tasks
    .flatMap(({ task }) => ports.state.task(task) ?? [])
    .map((task) => ({ task, question: openQuestions(ports.state, task)[0], output: undefined }))
    .filter(fits)
    .map((standing) => new ShownTask(session, false, standing.task.id).whole(standing));
  return { tasks, nextPageToken: page.next ?? "", pageSize, totalSize: tasks.length };
}
