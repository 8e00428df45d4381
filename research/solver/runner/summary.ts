/** The results of a run: one object for `--json`, and tables for people. */
import { type Estimate, shown } from "../../shared/estimates.ts";
import type { ArmScore } from "../score/arms.ts";

export interface CurvePoint {
  readonly questions: number;
  readonly accuracy: Estimate;
}

export interface SetSummary {
  readonly set: string;
  readonly learn: number;
  readonly use: number;
  /** The share of questions whose kind was recognised correctly. */
  readonly kindRead: number;
  readonly arms: readonly ArmScore[];
  /** The number of routed answers by agent. */
  readonly answeredBy: Readonly<Record<string, number>>;
  readonly curve: readonly CurvePoint[];
}

export interface KindSummary {
  readonly kind: string;
  readonly questions: number;
  /** The agent that the router would choose at the end. */
  readonly picked: string;
  readonly accuracy: number;
  /**
   * For each agent that can answer this kind: its accuracy on the second half, and the quality that
   * the cluster learned.
   */
  readonly agents: readonly {
    readonly agent: string;
    readonly accuracy: number;
    readonly quality: number;
  }[];
}

export interface SolverSummary {
  readonly data: string;
  readonly learn: "exam" | "routed";
  readonly without: readonly string[];
  readonly tasks: number;
  /** The number of tasks without an answer, by error code. */
  readonly failed: Readonly<Record<string, number>>;
  readonly sets: readonly SetSummary[];
  readonly kinds: readonly KindSummary[];
  readonly wallSeconds: number;
}

const DIGITS = 3;

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((title, i) =>
    Math.max(title.length, ...rows.map((row) => row[i]?.length ?? 0)),
  );
  const line = (cells: readonly string[]): string =>
    `  ${cells.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join("  ")}`.trimEnd();
  return [line(head), line(widths.map((width) => "─".repeat(width))), ...rows.map(line)].join("\n");
}

function setTables({ set, learn, use, kindRead, arms, answeredBy, curve }: SetSummary): string {
  const armRows = arms.map(({ arm, by, accuracy, lead }) => [
    arm,
    by,
    shown(accuracy, DIGITS),
    shown(lead, DIGITS),
  ]);
  const by = Object.entries(answeredBy).sort(([, a], [, b]) => b - a);
  const curveRows = curve.map(({ questions, accuracy }) => [
    String(questions),
    shown(accuracy, DIGITS),
  ]);
  return [
    `${set}: ${learn} questions to learn from, ${use} to use; kind recognised correctly: ${kindRead.toFixed(DIGITS)}`,
    table(["arm", "by", "accuracy [95 %]", "gain over the best single agent"], armRows),
    `  routed answers came from: ${by.map(([agent, count]) => `${agent} ${count}`).join(", ")}`,
    "",
    `${set}: accuracy of the router's choice while it learned`,
    table(["questions learned from, all sets", "accuracy [95 %]"], curveRows),
  ].join("\n");
}

function kindTable(kinds: readonly KindSummary[]): string {
  const rows = kinds.map(({ kind, questions, picked, accuracy, agents }) => [
    kind,
    String(questions),
    picked,
    accuracy.toFixed(2),
    agents
      .filter(({ agent }) => agent !== picked)
      .map(({ agent, accuracy: own }) => `${agent} ${own.toFixed(2)}`)
      .join(", "),
  ]);
  return table(["kind", "used", "the router's choice", "right", "others"], rows);
}

export function printSummary(summary: SolverSummary): void {
  const failed = Object.entries(summary.failed).map(([code, count]) => `${count} ${code}`);
  const learned =
    summary.learn === "exam" ? "every able agent answered" : "only the router's choice answered";
  const lines = [
    `data: ${summary.data}; learning: ${learned}${summary.without.length === 0 ? "" : `; without ${summary.without.join(", ")}`}`,
    `${summary.tasks} tasks in ${summary.wallSeconds.toFixed(0)} s; without an answer: ${failed.length === 0 ? "none" : failed.join(", ")}`,
    'Agents named "replayed" give recorded answers of a real language model; tools calculate their answers.',
    "",
    ...summary.sets.flatMap((set) => [setTables(set), ""]),
    kindTable(summary.kinds),
  ];
  process.stdout.write(`${lines.join("\n")}\n`);
}
