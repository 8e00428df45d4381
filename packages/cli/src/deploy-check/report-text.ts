/** The result of `triad deploy --check`, for people. */
import type { CheckVerdict } from "@triad/agent-worker/replay";
import { plural, whole } from "@triad/protocol/words";
import { clip } from "../terminal/output.ts";
import type { CheckGroup, CheckReport } from "./check-report.ts";

/** The most groups that are shown for each verdict. */
const GROUPS_SHOWN = 10;
const UNKNOWN_TASKS_SHOWN = 10;
const INPUT_COLUMNS = 300;

/** The most serious verdict comes last, where a terminal still shows it. */
const LABELS: readonly (readonly [CheckVerdict, string])[] = [
  ["fits", "fits"],
  ["unknown", "unknown"],
  ["asksAgain", "asks again"],
  ["stops", "stops"],
];

function formatGroups(label: string, groups: readonly CheckGroup[]): readonly string[] {
  const shown = groups.slice(0, GROUPS_SHOWN).map((group) => formatGroup(label, group));
  const hidden = groups.length - shown.length;
  if (hidden === 0) return shown;
  return [...shown, `${label}: ${plural(hidden, "more group")}; --json lists them`];
}

export function formatCheckReport({ version, checked, counts, groups }: CheckReport): string {
  if (checked === 0) return "No task is waiting or scheduled, so there is nothing to check.";

  const sections = LABELS.flatMap(([verdict, label]) =>
    formatGroups(
      label,
      groups.filter((group) => group.verdict === verdict),
    ),
  );
  const sums = LABELS.map(([verdict, label]) => `${label} ${whole(counts[verdict])}`).join(", ");
  const what = groups.some(({ hasFailed }) => hasFailed)
    ? "waiting or failed task"
    : "waiting task";
  const count = (kind: CheckGroup["kind"]): number =>
    groups.reduce((sum, group) => sum + (group.kind === kind ? group.count : 0), 0);
  const amounts = ([undefined, "report", "schedule", "timer", "actor"] as const).flatMap((kind) =>
    count(kind) === 0 ? [] : plural(count(kind), kind ?? what),
  );
  const summary = `Checked ${amounts.join(", ")} against version ${version}:\n${sums}`;
  const lastLines = counts.unknown === 0 ? summary : `${summary}\n${nameUnknownTasks(groups)}`;
  return [...sections, lastLines].join("\n\n");
}

/** Without this line, a report with no stop would read as a pass. */
function nameUnknownTasks(groups: readonly CheckGroup[]): string {
  const unknown = groups.filter(({ verdict }) => verdict === "unknown");
  const count = unknown.reduce((sum, group) => sum + group.count, 0);
  const shown = unknown.flatMap(({ tasks }) => tasks).slice(0, UNKNOWN_TASKS_SHOWN);
  const more = count > shown.length ? ` and ${whole(count - shown.length)} more` : "";
  return `The check could not verify ${plural(count, "task")} (unknown), which may stop: ${shown.join(", ")}${more}`;
}

function formatGroup(label: string, group: CheckGroup): string {
  const {
    verdict,
    count,
    agent,
    example,
    reason,
    recorded,
    call,
    remedy,
    hasFailed,
    kind = "task",
  } = group;
  const title = `${label}: ${plural(count, hasFailed ? "failed task" : kind)} of ${agent}, such as ${example}`;
  if (verdict === "fits") return title;

  const details = [
    hasFailed ? `After a retry: ${reason}` : reason,
    recorded && `Recorded: ${recorded.name} (effect ${recorded.effect})`,
    call && `Now: ${call.name} ${clip(call.input, INPUT_COLUMNS)}`,
    remedy && `Remedy: ${remedy}`,
  ];
  return [title, ...details.flatMap((line) => (line ? `  ${line}` : []))].join("\n");
}
