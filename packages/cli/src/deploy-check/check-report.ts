/**
 * Builds the report of `triad deploy --check`. The check gives one forecast for each waiting task,
 * such as "would stop". Forecasts with the same verdict and cause form a group, so the report stays
 * small however many tasks wait.
 */
import type { CheckVerdict, TaskForecast } from "@triad/agent-worker/replay";

/** The most groups for each verdict. Tasks with further causes share one more group. */
const GROUPS_MAX = 100;
export const TASKS_LISTED_MAX = 10_000;
const TEXT_LENGTH_MAX = 2_000;

/** Tasks with the same verdict and cause. The texts are those of the task `example`. */
export interface CheckGroup extends Omit<TaskForecast, "task"> {
  count: number;
  readonly example: string;
  /** The first tasks of the group. */
  readonly tasks: string[];
}

export interface CheckReport {
  /** The version of the code that was checked. */
  readonly version: string;
  readonly checked: number;
  readonly counts: Readonly<Record<CheckVerdict, number>>;
  /** The largest first. */
  readonly groups: readonly CheckGroup[];
}

export class CheckReportBuilder {
  checked = 0;
  private readonly counts = { fits: 0, stops: 0, asksAgain: 0, unknown: 0 };
  private readonly groups = new Map<CheckVerdict, Map<string, CheckGroup>>();

  add(forecast: TaskForecast): void {
    const group = this.findGroup(forecast);
    this.checked++;
    this.counts[forecast.verdict]++;
    group.count++;
    if (group.tasks.length < TASKS_LISTED_MAX) group.tasks.push(forecast.task);
  }

  build(version: string): CheckReport {
    const groups = [...this.groups.values()].flatMap((byCause) => [...byCause.values()]);
    const { checked, counts } = this;
    return { version, checked, counts, groups: groups.sort((a, b) => b.count - a.count) };
  }

  private findGroup(forecast: TaskForecast): CheckGroup {
    const { task, verdict, agent } = forecast;
    const byCause = this.groups.get(verdict) ?? new Map<string, CheckGroup>();
    this.groups.set(verdict, byCause);

    const cause = describeCause(forecast);
    const hasRoom = byCause.has(cause) || byCause.size < GROUPS_MAX;
    const key = hasRoom ? cause : "";
    const reason = `These tasks have various other causes. The example's cause: ${forecast.reason}`;
    const group =
      byCause.get(key) ?? createGroup(hasRoom ? forecast : { task, verdict, agent, reason });
    byCause.set(key, group);
    return group;
  }
}

function createGroup({ task, reason, call, ...rest }: TaskForecast): CheckGroup {
  return {
    ...rest,
    reason: reason.slice(0, TEXT_LENGTH_MAX),
    ...(call && { call: { ...call, input: call.input.slice(0, TEXT_LENGTH_MAX) } }),
    count: 0,
    example: task,
    tasks: [],
  };
}

/** Words with digits are left out, because ids, amounts and times differ between equal causes. */
function describeCause({ agent, kind, reason, recorded, call, hasFailed }: TaskForecast): string {
  const words = [reason, recorded?.name, call?.name].join(" ").slice(0, TEXT_LENGTH_MAX).split(" ");
  return [agent, kind, hasFailed, ...words.filter((word) => !/\d/.test(word))].join(" ");
}
