/**
 * The commands that print reports: `triad questions` (open questions to people), `triad usage`
 * (costs and errors) and `triad history` (the cluster's crashes, leaders and deployments).
 */
import {
  costWords,
  dueWords,
  type HistoryEntry,
  historyWords,
  limits,
  plural,
  questionWords,
  TriadError,
  type UsageFilter,
  type UsageReport,
  whole,
} from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../connection/connect.ts";
import { parseIntegerInRange } from "../settings/values.ts";
import { EXIT } from "../terminal/exit-code.ts";
import { hint } from "../terminal/hints.ts";
import { data, json, note, styled, table } from "../terminal/output.ts";

interface Flags extends ClusterFlags, Omit<UsageFilter, "days"> {
  readonly json?: boolean;
  readonly limit?: string;
  readonly days?: string;
  readonly per?: "agent" | "model" | "day" | "tool";
}

function parseCount(flag: string, text: string, max: number): number {
  const parsed = parseIntegerInRange(text, 1, max);
  if (!parsed.ok) throw new TriadError("TRIAD_USAGE", `${flag} ${parsed.problem}`);
  return parsed.value;
}

function buildFilter({ agent, model, space }: Flags): Omit<UsageFilter, "days"> {
  return Object.fromEntries(
    Object.entries({ agent, model, space }).filter(([, value]) => value !== undefined),
  );
}

export async function runQuestions(flags: Flags): Promise<number> {
  const limit = parseCount("--limit", flags.limit ?? "20", limits.QUESTIONS_LISTED_MAX);
  const list = await (await connectCluster(flags)).questions({ ...buildFilter(flags), limit });
  const rows = list.questions.map(({ task, dueAt, waiting }) => [
    task,
    dueWords(dueAt, Date.now()),
    waiting.agent,
    questionWords(waiting),
  ]);
  if (flags.json === true) json(list);
  else if (rows.length === 0) data("no open questions");
  else {
    data(
      table(["TASK", "DUE", "AGENT", "QUESTION"], rows, {
        texts: ["QUESTION"],
        optional: ["AGENT"],
      }),
    );
    if (list.total > rows.length)
      note(`only the first ${rows.length} of ${whole(list.total)} are shown; --limit shows more`);
    note(`to read one in full: ${hint(`tasks show ${list.questions[0]?.task}`)}`);
  }
  return EXIT.done;
}

export async function runUsage(flags: Flags): Promise<number> {
  const { per = "agent" } = flags;
  const days = parseCount("--days", flags.days ?? "30", limits.USAGE_DAYS_MAX);
  const report = await (await connectCluster(flags)).usage({ ...buildFilter(flags), days });
  if (flags.json === true) json(report);
  else data(per === "tool" ? formatToolUsage(report) : formatUsage(report, per));
  const failed = (report.tools ?? []).reduce((sum, tool) => sum + tool.failedCalls, 0);
  if (failed > 0 && per !== "tool" && flags.json !== true)
    note(`${plural(failed, "tool call")} failed: ${hint("usage --per tool")}`);
  if (report.incompleteUntil !== undefined)
    note(`sums up to ${report.incompleteUntil} were removed to make room`);
  return EXIT.done;
}

function formatToolUsage({ tools = [] }: UsageReport): string {
  if (tools.length === 0) return "no tool was called";
  const rows = tools.map(({ name, agent, calls, failedCalls, totalMs }) => [
    name,
    agent,
    calls,
    failedCalls,
    Math.round(totalMs / calls),
  ]);
  return table(["TOOL", "AGENT", "CALLS", "CALLS FAILED", "MEAN MS"], rows, { texts: ["TOOL"] });
}

function formatUsage(report: UsageReport, per: "agent" | "model" | "day"): string {
  const rows = [...report[`${per}s`], { name: "(all)", ...report.total }].map((row) => [
    row.name || "(reported by steps)",
    ...(per === "model" ? [] : [row.steps, row.failedAttempts]),
    ...[row.calls, row.failedCalls, row.tokensIn + row.tokensOut, costWords(row)],
  ]);
  const title = per.toUpperCase();
  const head = [
    title,
    ...(per === "model" ? [] : ["STEPS", "FAILED"]),
    "CALLS",
    "CALLS FAILED",
    "TOKENS",
    "COST",
  ];
  return table(head, rows, { texts: [title], optional: ["TOKENS"] });
}

export async function runHistory(flags: Flags): Promise<number> {
  const limit = parseCount("--limit", flags.limit ?? "20", limits.HISTORY_KEPT);
  const client = await connectCluster(flags);
  const history: HistoryEntry[] = [];
  while (history.length < limit) {
    const before = history.at(-1)?.n;
    const page = await client.history(before === undefined ? {} : { before });
    if (page.length === 0) break;
    history.push(...page.slice(0, limit - history.length));
  }
  // Sort by time. That a coordinator is down is recorded only after a while, so the entry may have
  // a later number than the entries that followed from it.
  const rows = history
    .toSorted((a, b) => b.at.localeCompare(a.at))
    .map((entry) => {
      const { state, text } = historyWords(entry);
      return [entry.at.replace(/\.\d+Z$/, "Z"), state === "bad" ? styled("red", text) : text];
    });
  if (flags.json === true) json({ history });
  else data(table(["WHEN", "WHAT"], rows));
  return EXIT.done;
}
