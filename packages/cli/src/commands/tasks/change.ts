/** `triad tasks answer`, `tasks cancel` and `tasks retry`: a person changes a task. */
import { userInfo } from "node:os";
import {
  batchesOf,
  type ChangedTask,
  changeableAmong,
  changeWords,
  type TaskChange,
  type TaskFilter,
  type TaskRow,
  TriadError,
  whole,
  withoutCalled,
} from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { parseIntegerInRange } from "../../settings/values.ts";
import { EXIT, errorLine, exitCodeOf } from "../../terminal/exit-code.ts";
import { data, json, note } from "../../terminal/output.ts";
import { withProgress } from "../../terminal/progress.ts";
import { sendConfirmed } from "./confirmed-answer.ts";
import { eachTask, filterOf, type ListFlags } from "./list.ts";

/**
 * Upper bound for effect and member numbers. The coordinator checks whether the task waits at that
 * number.
 */
const NUMBER_MAX = 999_999;

type Flags = ClusterFlags & { readonly json?: boolean };

export interface AnswerFlags extends Flags {
  readonly reason?: string;
  readonly effect?: string;
  readonly question?: string;
  readonly member?: string;
  readonly by?: string;
}

export async function runTasksAnswer(
  id: string,
  answer: string,
  flags: AnswerFlags,
): Promise<number> {
  const n = parseIntegerFlag("--effect", flags.effect, 1);
  const member = parseIntegerFlag("--member", flags.member, 0);
  const by = flags.by ?? userName();
  const options = {
    questionId: flags.question,
    ...(n === undefined ? {} : { n }),
    ...(member === undefined ? {} : { member }),
    ...(by === undefined ? {} : { by }),
  };
  const { reason } = flags;
  if (reason !== undefined && answer.trim().toLowerCase() !== "no")
    throw new TriadError("TRIAD_USAGE", "tasks answer: --reason requires the answer no");
  const client = await connectCluster(flags);
  const value = reason === undefined ? answer : { no: reason };
  const task = await sendConfirmed(client, {
    task: id,
    n,
    member,
    proposal: `Answer ${JSON.stringify(answer)}`,
    send: (question) => client.answer(id, value, { ...options, ...question }),
  });
  if (flags.json === true) json(task);
  else data(`${task.task}  ${task.status}`);
  return EXIT.done;
}

function parseIntegerFlag(flag: string, text: string | undefined, min: number): number | undefined {
  if (text === undefined) return undefined;
  const parsed = parseIntegerInRange(text, min, NUMBER_MAX);
  if (!parsed.ok) throw new TriadError("TRIAD_USAGE", `tasks answer: ${flag} ${parsed.problem}`);
  return parsed.value;
}

/** The user who runs the command. Undefined if the user id has no name, as in many containers. */
export function userName(): string | undefined {
  try {
    return userInfo().username || undefined;
  } catch {
    return undefined;
  }
}

export async function runTasksChange(
  change: TaskChange,
  ids: readonly string[],
  flags: ListFlags & { readonly all?: boolean },
): Promise<number> {
  const filter = filterOf(flags);
  const isAll = flags.all === true;
  if (isAll ? ids.length > 0 : ids.length === 0 || Object.keys(filter).length > 0)
    throw new TriadError(
      "TRIAD_USAGE",
      `tasks ${change}: give either task ids, or --all with any filters`,
    );
  if (isAll) return changeAll(change, filter, flags);
  const client = await connectCluster(flags);
  return changeEach(ids, flags, (id) => client[change](id));
}

/** Finds all tasks first, so that one that fails again is not retried again. */
async function changeAll(change: TaskChange, filter: TaskFilter, flags: Flags): Promise<number> {
  const status = changeableAmong(change, filter.status);
  if (status.length === 0)
    throw new TriadError(
      "TRIAD_USAGE",
      `tasks ${change}: --status must be one of ${changeableAmong(change).join(", ")}`,
    );
  const client = await connectCluster(flags);
  const tasks: ChangedTask[] = [];
  await withProgress(`${change} all tasks that match`, async (say) => {
    const rows: TaskRow[] = [];
    await eachTask(client, { ...filter, status, oldChats: false }, (row) => rows.push(row) > 0);
    const ids = withoutCalled(rows);
    for (const batch of batchesOf(ids)) {
      tasks.push(...(await client.changeTasks(change, batch)));
      say(`${whole(tasks.length)} of ${whole(ids.length)}`);
    }
  });
  const refusals = tasks.flatMap(({ error }) => error ?? []);
  for (const { code, message } of refusals) note(`${code}: ${message}`);
  if (flags.json === true) json({ tasks });
  else data(changeWords(change, tasks));
  return refusals.length === 0 ? EXIT.done : EXIT.failed;
}

/** Changes each task, and continues after an error. The exit code is that of the first error. */
async function changeEach(
  ids: readonly string[],
  flags: Flags,
  change: (
    id: string,
  ) => Promise<{ readonly task: string; readonly status: string; readonly undoing?: string }>,
): Promise<number> {
  let code: number = EXIT.done;
  for (const id of ids) {
    try {
      const task = await change(id);
      if (flags.json === true) json(task);
      else
        data(
          `${task.task}  ${task.undoing === undefined ? task.status : `undoes its work, and is then ${task.undoing}`}`,
        );
    } catch (error) {
      if (ids.length === 1) throw error;
      note(errorLine(error));
      if (code === EXIT.done) code = exitCodeOf(error);
    }
  }
  return code;
}
