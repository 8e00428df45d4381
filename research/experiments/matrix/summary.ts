/** The table and the chart of `experiment matrix`. */
import type { LinePanel } from "../../../bench/shared/picture/panel.ts";
import { mean } from "../../../bench/shared/statistics.ts";
import type { Check, Row, Summary } from "../harness/experiment.ts";
import {
  AGENTS,
  BEST_POSSIBLE,
  countTasksUntilWon,
  PHASE_TASKS,
  PHASES,
  type Phase,
  POLICIES,
  ROUTER,
  type TaskResult,
  WINDOW,
} from "./scenario.ts";
import { VIRTUAL_SCENARIOS } from "./virtual.ts";

type Run = readonly TaskResult[];

const listRuns = (rows: readonly Row[], policy: string, phase: Phase): readonly Run[] =>
  rows.flatMap(({ values }) =>
    values["policy"] === policy && values["phase"] === phase.name ? [values["tasks"] as Run] : [],
  );

const computeShare = (tasks: Run, name: string): number =>
  mean(tasks.map(({ agent }) => Number(agent === name)));

function measurePolicy(rows: readonly Row[], policy: string) {
  const tasks = PHASES.flatMap((phase) => listRuns(rows, policy, phase).flat());
  const completed = tasks.filter(({ hasFailed }) => !hasFailed);
  return {
    failedPercent: 100 * (1 - completed.length / tasks.length),
    waitMs: mean(completed.map(({ ms }) => ms)),
    usdPerThousand: 1_000 * mean(completed.map(({ costUsd }) => costUsd)),
  };
}

/** A quick run has too few tasks for this. */
function checkPhase(rows: readonly Row[], phase: Phase): readonly Check[] {
  const runs = listRuns(rows, ROUTER, phase).filter(({ length }) => length === PHASE_TASKS);
  if (runs.length === 0) return [];
  const counts = runs.map((run) =>
    countTasksUntilWon(
      run.map(({ agent }) => agent),
      phase.best,
    ),
  );
  return [
    {
      what: `${phase.name}: tasks until ${phase.best} has most of the last ${WINDOW} for good`,
      expected: `at most ${PHASE_TASKS} in each run`,
      measured: counts.join(", "),
      holds: counts.every((count) => count <= PHASE_TASKS),
    },
  ];
}

function checkVirtualRuns(rows: readonly Row[]): readonly Check[] {
  const { values = {} } = rows.find(({ clock }) => clock === "virtual") ?? {};
  const toPercent = (share: number): string => `${(100 * share).toFixed(0)} %`;
  return Object.entries(VIRTUAL_SCENARIOS).flatMap(([name, { what, least }]) => {
    const shares = values[name] as readonly number[] | undefined;
    if (shares === undefined) return [];
    return {
      what: `in virtual time, on ${shares.length} seeds: ${what}`,
      expected: `at least ${toPercent(least)}`,
      measured: toPercent(mean(shares)),
      holds: mean(shares) >= least,
    };
  });
}

function drawShares(rows: readonly Row[]): LinePanel {
  const windows = PHASES.flatMap((phase, k) =>
    Array.from({ length: PHASE_TASKS / WINDOW }, (_, i) => ({
      x: k * PHASE_TASKS + (i + 0.5) * WINDOW,
      tasks: listRuns(rows, ROUTER, phase).flatMap((run) =>
        run.slice(i * WINDOW, (i + 1) * WINDOW),
      ),
    })),
  ).filter(({ tasks }) => tasks.length > 0);
  return {
    kind: "lines",
    title: "Who answers, while the model of quick changes",
    x: { label: "tasks" },
    y: { label: "% of the tasks", to: 120, ticks: [0, 25, 50, 75, 100] },
    series: AGENTS.map((name) => ({
      name,
      points: windows.map(({ x, tasks }) => ({ x, y: 100 * computeShare(tasks, name) })),
    })),
    marks: PHASES.slice(1).map(({ name }, k) => ({
      axis: "x",
      at: (k + 1) * PHASE_TASKS,
      text: name,
    })),
  };
}

export function summariseMatrix(rows: readonly Row[]): Summary {
  const describe = (policy: string): string => {
    const { failedPercent, waitMs } = measurePolicy(rows, policy);
    return `${failedPercent.toFixed(1)} % and ${waitMs.toFixed(0)} ms with ${policy}`;
  };
  const sentence = `While the best of three simulated models fails, gets slow and recovers, the failed tasks and the mean wait are ${Object.keys(POLICIES).map(describe).join(", ")}. The agents declare one skill, and the tasks have only a text.`;
  const control = measurePolicy(rows, BEST_POSSIBLE).failedPercent;
  return {
    sentence,
    tables: [
      {
        title: "Over all phases",
        columns: [
          "policy",
          "failed tasks, %",
          "mean wait for an answer, ms",
          "USD for 1,000 answers",
        ],
        rows: Object.keys(POLICIES).map((policy) => {
          const { failedPercent, waitMs, usdPerThousand } = measurePolicy(rows, policy);
          return [policy, failedPercent.toFixed(1), waitMs.toFixed(0), usdPerThousand.toFixed(2)];
        }),
      },
    ],
    checks: [
      {
        what: `failed tasks with the ${BEST_POSSIBLE}`,
        expected: "0 %",
        measured: `${control} %`,
        holds: control === 0,
      },
      ...PHASES.flatMap((phase) => checkPhase(rows, phase)),
      ...checkVirtualRuns(rows),
    ],
    picture: {
      description: `Lines: each agent's share of the tasks. ${sentence}`,
      caption: "Simulated models on a live cluster, with eight clients. Means over the runs.",
      panels: [drawShares(rows)],
    },
    figures: measurePolicy(rows, ROUTER),
    caveats: [
      "The models are simulated. They take 200, 400 and 800 ms, give or take a half, and the slow one takes 1,600 ms. All answer equally well. Smaller differences take longer to find.",
      "Retries, `failover` and waiting for an outage are off, so each try of the broken agent is a failed task. With `failover`, another agent would take it.",
      "Waits include the time of the cluster, which shares its machine with the clients and with other work. The policies run one after the other, so a difference of a tenth is noise, and can put the router ahead of the best possible choice. The other policies learn nothing, and get 24 tasks in each phase.",
    ],
  };
}
