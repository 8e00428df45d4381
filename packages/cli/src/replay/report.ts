/** The result of `triad replay`, for programs and for people. */
import { isDeepStrictEqual } from "node:util";
import {
  type Allowance,
  type ReplayAction,
  type Replayed,
  type ReplaySide,
  type ScoreChange,
  VERDICTS,
} from "@triad/agent-worker/replay";
import { intervalWords, plural, textOf, usd } from "@triad/protocol/words";
import { clip, styled, table, windowColumns } from "../terminal/output.ts";

export interface Report {
  readonly conversations: number;
  /** The number of tasks with each verdict. */
  readonly verdicts: Readonly<Record<string, number>>;
  readonly scores: readonly ScoreChange[];
  /** The live calls that the replay has made, including those of judges. */
  readonly live: { readonly modelCalls: number; readonly reads: number; readonly costUsd: number };
  /** Why the exit code is 1. */
  readonly problems: readonly string[];
  /** The tasks that were left out for their size. */
  readonly tooLarge: readonly string[];
  readonly tasks: readonly Replayed[];
}

const COLUMNS_MAX = 160;
const LABEL_COLUMNS = 12;
const REASONS_SHOWN = 5;

const isCompared = ({ verdict }: Replayed): boolean =>
  verdict !== "unknown" && verdict !== "not replayable";

export function reportOf(
  tasks: readonly Replayed[],
  scores: readonly ScoreChange[],
  budget: Allowance,
  tooLarge: readonly string[],
): Report {
  const verdicts = Object.fromEntries(
    VERDICTS.map((verdict) => [verdict, tasks.filter((one) => one.verdict === verdict).length]),
  );
  const { failed = 0 } = verdicts;
  return {
    conversations: new Set(tasks.map(({ conversation }) => conversation)).size,
    verdicts,
    scores,
    live: {
      modelCalls: budget.modelCalls,
      reads: tasks.reduce((sum, { live }) => sum + live.reads, 0),
      costUsd: budget.spentUsd,
    },
    problems: [
      ...(failed === 0 ? [] : [`${plural(failed, "task")} failed that had not failed before`]),
      ...scores.flatMap(({ name, comparison }) =>
        comparison === "worse" ? [`the score ${name} is worse`] : [],
      ),
      ...[...budget.refusals].map((why) => `the replay is incomplete: ${why}`),
      ...(tasks.some(isCompared) ? [] : ["no task could be compared"]),
    ],
    tooLarge,
    tasks,
  };
}

/** @param show how many of the differing tasks are listed */
export function reportText(
  { conversations, verdicts, scores, live, tooLarge, tasks }: Report,
  show: number | "side by side",
): string {
  const liveCallsLine = `really called: ${plural(live.modelCalls, "model call")} for ${usd(live.costUsd)}, ${plural(live.reads, "read")}`;
  if (show === "side by side") return [...tasks.map(sideBySide), "", liveCallsLine].join("\n");
  const differing = tasks.filter(
    (one) => isCompared(one) && (one.verdict !== "same" || sumScoreDrops(one) > 0),
  );
  const worstFirst = differing.toSorted((a, b) => rankSeverity(b) - rankSeverity(a));
  return [
    `${plural(tasks.length, "task")} of ${plural(conversations, "conversation")}`,
    ...Object.entries(verdicts).flatMap(([verdict, count]) =>
      count === 0 ? [] : [`  ${verdict.padEnd(15)}${String(count).padStart(5)}`],
    ),
    ...scores.map((change) => scoreLine(change, tasks)),
    liveCallsLine,
    ...reasonLines(tasks),
    ...(tooLarge.length === 0 ? [] : [`left out for their size: ${tooLarge.join(", ")}`]),
    ...worstFirst.slice(0, show).map(formatSummary),
    ...(differing.length > show
      ? [
          `\n${differing.length - show} more differ. --show lists more, and --task ID shows one side by side.`,
        ]
      : []),
  ].join("\n");
}

function sumScoreDrops({ before, now }: Replayed): number {
  const pairs = Object.entries(now.scores ?? {}).map(
    ([name, { score }]) => [before.scores?.[name]?.score, score] as const,
  );
  return pairs.reduce(
    (sum, [old, fresh]) => sum + (old == null || fresh == null ? 0 : Math.max(0, old - fresh)),
    0,
  );
}

/** New failures come first, then lost scores, then other actions. */
const rankSeverity = (one: Replayed): number =>
  (one.verdict === "failed" ? 100 : 0) + sumScoreDrops(one) + VERDICTS.indexOf(one.verdict) / 1000;

function scoreLine(
  { name, tasks, before, now, difference, comparison, up, down, errors }: ScoreChange,
  all: readonly Replayed[],
): string {
  const error = all.flatMap(
    (one) => one.now.scores?.[name]?.error ?? one.before.scores?.[name]?.error ?? [],
  )[0];
  const failures = errors === 0 ? "" : `\n  it failed for ${plural(errors, "task")}: ${error}`;
  if (difference === null) return `${name}: no task has this score on both sides${failures}`;
  const outcome =
    up + down === 0 ? "unchanged" : comparison === "worse" ? styled("red", comparison) : comparison;
  const change = up + down === 0 ? "" : `, ${intervalWords(difference, true)}`;
  return `${name}: ${before?.toFixed(2)} -> ${now?.toFixed(2)}${change}, ${outcome} (${up} up, ${down} down, of ${tasks})${failures}`;
}

function reasonLines(tasks: readonly Replayed[]): readonly string[] {
  const groups = Map.groupBy(
    tasks.filter((one) => !isCompared(one)),
    ({ verdict, why }) => `${verdict}: ${why}`,
  );
  const common = [...groups].sort(([, a], [, b]) => b.length - a.length).slice(0, REASONS_SHOWN);
  return common.map(([reason, group]) => `${group.length} ${reason} (such as ${group[0]?.task})`);
}

const heading = ({ task, verdict, why }: Replayed): string =>
  `${task}  ${styled("bold", verdict)}${why === undefined ? "" : `: ${why}`}`;
const actionText = ({ name, input }: ReplayAction): string => `${name} ${JSON.stringify(input)}`;
const endText = ({ status, output, error }: ReplaySide): string =>
  status === "completed" ? output : `(${status}${error === undefined ? "" : `: ${error.message}`})`;

function formatSummary(one: Replayed): string {
  const { before, now } = one;
  const columns = Math.min(windowColumns(), COLUMNS_MAX) - LABEL_COLUMNS;
  const describeDifference = (side: ReplaySide, other: ReplaySide): string => {
    const uniqueActions = side.actions.filter(
      (action) => !other.actions.some((its) => isDeepStrictEqual(its, action)),
    );
    const agents = isDeepStrictEqual(side.agents, other.agents)
      ? ""
      : `[${side.agents.join(", ")}] `;
    return agents + (uniqueActions.map(actionText).join("; ") || endText(side));
  };
  const lines = Object.entries({
    user: now.input,
    before: describeDifference(before, now),
    now: describeDifference(now, before),
  });
  return [
    "",
    heading(one),
    ...lines.map(([label, text]) => `  ${label.padEnd(8)}${clip(text, columns)}`),
  ].join("\n");
}

function sideBySide(one: Replayed): string {
  const { before, now } = one;
  if (one.verdict === "not replayable") return heading(one);
  const width = Math.max(
    20,
    Math.floor((Math.min(windowColumns(), COLUMNS_MAX) - LABEL_COLUMNS) / 2) - 2,
  );
  const wrapLines = (text: string): string[] =>
    text.match(new RegExp(`\\S.{0,${width - 1}}(?=\\s|$)|\\S.{0,${width - 1}}`, "gu")) ?? [];
  const rows = (label: string, textsOf: (side: ReplaySide) => readonly string[]): string[][] => {
    const [left = [], right = []] = [before, now].map((side) => textsOf(side).flatMap(wrapLines));
    return Array.from({ length: Math.max(left.length, right.length) }, (_, i) => [
      i === 0 ? label : "",
      left[i] ?? "",
      right[i] ?? "",
    ]);
  };
  const changed = Object.keys({ ...before.facts, ...now.facts }).filter(
    (name) => !isDeepStrictEqual(before.facts[name], now.facts[name]),
  );
  const all = [
    ...rows("user", ({ input }) => [input]),
    ...rows("agents", ({ agents }) => [agents.join(", ")]),
    ...rows("calls", ({ toolCalls }) => toolCalls.map(actionText)),
    ...rows("actions", ({ actions }) => actions.map(actionText)),
    ...rows("facts", ({ facts }) =>
      changed.map((name) => `${name}: ${textOf(facts[name] ?? null)}`),
    ),
    ...rows("answer", (side) => [endText(side)]),
    ...rows("scores", ({ scores = {} }) =>
      Object.entries(scores).map(
        ([name, { score, error }]) => `${name}: ${error ?? score ?? "none"}`,
      ),
    ),
  ];
  return `${heading(one)}\n${table(["", "BEFORE", "NOW"], all)}`;
}
