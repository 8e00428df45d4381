/** The demo's summary: the documented JSON and the table for people. */
import { styleText } from "node:util";
import type { ChaosReport } from "./chaos.ts";
import type { RunScores } from "./score-run.ts";

export interface Summary extends Omit<RunScores, "recallByTask"> {
  readonly data: string;
  readonly nlu: string;
  /**
   * The model that wrote the answers; null for the rules. With a model, slots and replies come from
   * it, so the scores don't describe the rules.
   */
  readonly model: string | null;
  readonly dialogues: number;
  readonly turns: number;
  readonly tasks: number;
  readonly completed: number;
  readonly failed: number;
  /** Accepted, but their end was not seen. */
  readonly lost: number;
  /** Time from commit to commit of a step, in log time (resolution 1 ms). */
  readonly hopMs: { readonly p50: number; readonly p95: number; readonly p99: number };
  readonly commitMs: { readonly p50: number; readonly p99: number };
  readonly commitsPerSecond: number;
  readonly rssMb: Readonly<Record<string, number>>;
  readonly chainsVerified: number;
  /** null with --keep, because the logs can be read only after the cluster has stopped. */
  readonly doubleCommits: number | null;
  readonly audit: {
    readonly steps: number;
    readonly entriesCompared: number;
    readonly problems: readonly string[];
  } | null;
  readonly chaos?: ChaosReport;
  readonly wallSeconds: number;
}

const LABEL_CELLS = 36;
const percent = (share: number | null): string =>
  share === null || Number.isNaN(share) ? "—" : `${(share * 100).toFixed(1)} %`;
const ms = (value: number): string =>
  Number.isNaN(value) ? "—" : `${value.toFixed(value < 10 ? 2 : 0)} ms`;

function row(label: string, value: string): string {
  return `  ${styleText("dim", label.padEnd(LABEL_CELLS))}${value}`;
}

export function printSummary(s: Summary): void {
  const lines = [
    "",
    styleText("bold", "Summary"),
    row("data", s.data),
    row("messages are understood by", s.nlu === "oracle" ? "their correct labels" : s.nlu),
    ...(s.model === null ? [] : [row("answers are written by", s.model)]),
    row(
      "conversations",
      `${s.dialogues}, with ${s.turns} messages, in ${s.wallSeconds.toFixed(1)} s`,
    ),
    row("tasks, one per message", `${s.completed} completed, ${s.failed} failed, ${s.lost} lost`),
    row("histories that are intact", `${s.chainsVerified} of ${s.dialogues}`),
    row(
      "steps that were stored twice",
      s.doubleCommits === null
        ? "not checked, because the cluster is still running"
        : `${s.doubleCommits} of ${s.audit?.steps ?? 0}`,
    ),
    ...(s.audit?.problems ?? []).map((problem) => row("", styleText("red", problem))),
    row(
      "no fact lost in a hand-off",
      `${percent(s.contextKept)} of conversations, over ${s.handoffs} hand-offs`,
    ),
    ...s.lostFacts.map((lost) => row("", styleText("red", lost))),
    row(
      "details that need no repeating",
      `${percent(s.slotRecall)} of ${s.carriedSlots}, such as the day for the next booking`,
    ),
    row("details carried over wrongly", percent(s.wrongCarry)),
    row(
      "the right agent answers",
      `${percent(s.settledAccuracy)}; when the subject changes, ${percent(s.settledSwitchAccuracy)}`,
    ),
    row(
      "  as the router's first choice",
      `${percent(s.routingAccuracy)}; when the subject changes, ${percent(s.switchAccuracy)}`,
    ),
    row("  if the last agent always stayed", percent(s.incumbentAccuracy)),
    row("time of a step", `median ${ms(s.hopMs.p50)}; 99 % within ${ms(s.hopMs.p99)}`),
    row(
      "time of a write to the log",
      `median ${ms(s.commitMs.p50)}; 99 % within ${ms(s.commitMs.p99)}; ${s.commitsPerSecond.toFixed(0)} a second`,
    ),
    row(
      "memory, MB",
      Object.entries(s.rssMb)
        .map(([name, mb]) => `${name} ${mb}`)
        .join(", "),
    ),
    ...chaosRows(s.chaos),
    "",
    "--json FILE writes these figures and more. research/concierge/README.md explains them.",
    "",
  ];
  process.stdout.write(`${lines.join("\n")}\n`);
}

function chaosRows(chaos: ChaosReport | undefined): readonly string[] {
  if (chaos === undefined) return [];
  const { leaderKills, workerKills, pauses, inFlightAtFaults } = chaos;
  return [
    row(
      "chaos",
      `${leaderKills} leaders and ${workerKills} workers killed with kill -9, ${pauses} processes paused for 4 s; running tasks at each fault: ${inFlightAtFaults.join(", ")}`,
    ),
  ];
}
