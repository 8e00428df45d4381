/**
 * `triad tasks list` shows open tasks first, then the latest that ended. `triad conversations list`
 * shows the same by conversation.
 */

import type { TaskFilter, TaskRow, TaskStatus, TriadClient } from "@triad/client";
import {
  costWords,
  describeWait,
  duration,
  FAILED_CALL_FILTER,
  findMainWait,
  isRetriedCall,
  type Labels,
  labelInput,
  labelsOf,
  plural,
  RATING_SCORE,
  TASK_STATUSES,
  TriadError,
  usd,
} from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { parseAgeMs, parseIntegerInRange } from "../../settings/values.ts";
import { questionLines, rowQuestions } from "../../tasks/standstill.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { hint } from "../../terminal/hints.ts";
import { clip, data, json, note, table, windowColumns } from "../../terminal/output.ts";
import { throttleProgress } from "../../terminal/progress.ts";

const LIMIT_DEFAULT = 20;
const LIMIT_MAX = 10_000;
/** Rows per request to a coordinator. */
const PAGE = 200;
/**
 * More and longer questions would push the table out of the window. `tasks show` has the whole
 * text.
 */
const QUESTIONS_SHOWN = 3;
const QUESTION_COLUMNS = 160;

export interface ListFlags extends ClusterFlags, Labels {
  readonly status?: readonly string[];
  readonly agent?: string;
  readonly refused?: boolean;
  readonly failedCall?: string;
  readonly score?: string;
  readonly below?: string;
  readonly above?: string;
  readonly variant?: string;
  readonly find?: string;
  readonly since?: string;
  readonly limit?: string;
  readonly json?: boolean;
}

export async function runTasksList(flags: ListFlags): Promise<number> {
  const limit = parseLimit("tasks list", flags.limit);
  const filter = filterOf(flags);
  const rows: TaskRow[] = [];
  const isComplete = await eachTask(
    await connectCluster(flags),
    filter,
    (row) => rows.push(row) < limit,
  );
  if (flags.json === true) {
    json({ tasks: rows });
    return EXIT.done;
  }
  if (rows.length === 0) data("no tasks found");
  else
    data(
      formatTable(
        rows,
        flags.score ?? ((flags.below ?? flags.above) === undefined ? undefined : RATING_SCORE),
      ),
    );
  const questions = rows.flatMap(rowQuestions);
  for (const { task, waiting } of questions.slice(0, QUESTIONS_SHOWN)) {
    const [question = "", ...instructions] = questionLines(task, waiting);
    data(
      ["", clip(question, Math.min(windowColumns(), QUESTION_COLUMNS)), ...instructions].join("\n"),
    );
  }
  if (questions.length > QUESTIONS_SHOWN)
    data(`\n${plural(questions.length - QUESTIONS_SHOWN, "more question")}: ${hint("questions")}`);
  if (!isComplete) note(`only the first ${rows.length} are shown; --limit shows more`);
  return EXIT.done;
}

const FIT = { texts: ["ASKED"], optional: ["STEPS", "COST", "AGENT", "TOOK"] };

/** @param score the name of a score to show */
function formatTable(rows: readonly TaskRow[], score: string | undefined): string {
  const head = ["TASK", "STATUS", "TOOK", "COST", "STEPS", "AGENT", "ASKED"];
  if (score === undefined) return table(head, rows.map(formatRow), FIT);
  const scored = rows.map((row) =>
    formatRow(row).toSpliced(2, 0, row.scores?.[score]?.score?.toFixed(2) ?? ""),
  );
  return table(head.toSpliced(2, 0, "SCORE"), scored, FIT);
}

function formatRow(row: TaskRow): readonly (string | number)[] {
  const took = Date.parse(row.endedAt ?? new Date().toISOString()) - Date.parse(row.openedAt);
  return [
    row.task,
    formatStatus(row),
    duration(took),
    row.usage === undefined ? usd(0) : costWords(row.usage),
    row.steps,
    row.lastAgent ?? "",
    labelInput(row),
  ];
}

/** Adds what the status does not say, such as why the task waits. */
function formatStatus(row: TaskRow): string {
  const { status, startAt, refusal, steeredBy, failedCalls } = row;
  if (refusal !== undefined) return `${status}, refused`;
  if (steeredBy !== undefined) return `${status}, steered`;
  if (status === "completed" && failedCalls !== undefined)
    return `${status}, ${failedCalls.every(isRetriedCall) ? "after a retry" : "a call failed"}`;
  const wait = status === "queued" ? undefined : findMainWait(row);
  if (row.waitingFor !== undefined) return status;
  if (wait?.calledTask !== undefined) return `${status}, ${describeWait(wait, trimToMinute)}`;
  if (wait !== undefined) return describeWait(wait, trimToMinute);
  return startAt === undefined ? status : `${status} until ${trimToMinute(startAt)}`;
}

const trimToMinute = (at: string): string => at.replace(/:\d\d\.\d+Z$/, "Z");

/** Conversations are sorted by their latest task, in the order of the task list. */
export async function runConversationsList(flags: Omit<ListFlags, "status">): Promise<number> {
  const limit = parseLimit("conversations list", flags.limit);
  const filter = filterOf(flags);
  const latest = new Map<string, TaskRow>();
  const isComplete = await eachTask(await connectCluster(flags), filter, (row) => {
    if (!latest.has(row.conversation)) latest.set(row.conversation, row);
    return latest.size < limit;
  });
  const latestTasks = [...latest.values()];
  if (flags.json === true) {
    json({
      conversations: latestTasks.map((row) => ({
        conversation: row.conversation,
        latestTask: row,
      })),
    });
    return EXIT.done;
  }
  const rows = latestTasks.map((row) => [
    row.conversation,
    row.status,
    formatAge(row),
    row.lastAgent ?? "",
    labelInput(row),
  ]);
  const fit = { texts: ["ASKED LAST"], optional: ["AGENT"] };
  data(
    rows.length === 0
      ? "no conversations found"
      : table(["CONVERSATION", "STATUS", "AGO", "AGENT", "ASKED LAST"], rows, fit),
  );
  if (!isComplete) note(`only the first ${rows.length} are shown; --limit shows more`);
  return EXIT.done;
}

const formatAge = ({ openedAt, endedAt = openedAt }: TaskRow): string =>
  duration(Math.max(0, Date.now() - Date.parse(endedAt)));

export function parseLimit(command: string, text: string | undefined): number {
  const limit = parseIntegerInRange(text ?? String(LIMIT_DEFAULT), 1, LIMIT_MAX);
  if (!limit.ok) throw new TriadError("TRIAD_USAGE", `${command}: --limit ${limit.problem}`);
  return limit.value;
}

function parseScoreBound(flag: string, text: string): number {
  const value = text.trim() === "" ? Number.NaN : Number(text);
  if (!(value >= 0 && value <= 1))
    throw new TriadError("TRIAD_USAGE", `${flag} must be a number from 0 to 1, not "${text}"`);
  return value;
}

export function filterOf({
  status,
  agent,
  refused,
  failedCall,
  find,
  since,
  score,
  below,
  above,
  variant,
  ...others
}: ListFlags): TaskFilter {
  const span = since === undefined ? undefined : parseAgeMs(since);
  if (span?.ok === false) throw new TriadError("TRIAD_USAGE", `--since ${span.problem}`);
  const statuses = (status ?? []).flatMap((word) => word.split(","));
  const unknown = statuses.find((word) => !(TASK_STATUSES as readonly string[]).includes(word));
  if (unknown !== undefined)
    throw new TriadError(
      "TRIAD_USAGE",
      `--status must be one of ${TASK_STATUSES.join(", ")}, not "${unknown}"`,
    );
  return {
    ...(statuses.length === 0 ? {} : { status: statuses as TaskStatus[] }),
    ...(agent === undefined ? {} : { agent }),
    ...(failedCall === undefined ? {} : { failedCall: checkFailedCall(failedCall) }),
    ...(refused === true ? { refusal: "any" } : {}),
    ...(score === undefined ? {} : { score }),
    ...(below === undefined ? {} : { below: parseScoreBound("--below", below) }),
    ...(above === undefined ? {} : { above: parseScoreBound("--above", above) }),
    ...(variant === undefined ? {} : { variant }),
    ...labelsOf(others),
    ...(find === undefined ? {} : { q: find }),
    ...(span === undefined ? {} : { from: new Date(Date.now() - span.value).toISOString() }),
  };
}

/** Reads page by page until `take` returns false. Returns false if there may be more tasks. */
export async function eachTask(
  client: TriadClient,
  filter: TaskFilter,
  take: (row: TaskRow) => boolean,
): Promise<boolean> {
  const report = throttleProgress(note);
  let searched = 0;
  for (let after: string | undefined; ; ) {
    const {
      tasks,
      next,
      examined = 0,
    } = await client.tasks({
      ...filter,
      limit: PAGE,
      ...(after === undefined ? {} : { after }),
    });
    for (const [i, row] of tasks.entries())
      if (!take(row)) return next === undefined && i === tasks.length - 1;
    if (next === undefined) return true;
    after = next;
    searched += examined;
    report(`${plural(searched, "task")} searched so far`);
  }
}

function checkFailedCall(filter: string): string {
  if (FAILED_CALL_FILTER.test(filter)) return filter;
  throw new TriadError(
    "TRIAD_USAGE",
    "--failed-call must be any, tool, model, tool:NAME or model:NAME",
  );
}
