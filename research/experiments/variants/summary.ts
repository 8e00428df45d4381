/** Turns the rows of `experiment variants` into its summary. */
import type { BarPanel } from "../../../bench/shared/picture/panel.ts";
import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap, type Estimate, pairedBootstrap, shown } from "../../shared/estimates.ts";
import type { Check, Row, Summary, Table } from "../harness/experiment.ts";
import { ALONE, AS_WRITTEN, FALL, OURS, SPLIT, WAYS } from "./runs.ts";
import { BBH, EQUAL, ONE_TASK, UNRELATED } from "./teams.ts";

const KINDS = [BBH, ONE_TASK, UNRELATED];
const MAIN = 100;
const HARM_MAX = 100;
const ALARMS_MAX = 0.05;

const horizonsOf = ({ parameters }: Row): readonly number[] =>
  parameters["horizons"] as readonly number[];
const partOf = (rows: readonly Row[], part: string): readonly Row[] =>
  rows.filter(({ parameters }) => parameters["part"] === part);

/** One value for each team that ran so long. */
function scoresOf(
  rows: readonly Row[],
  kind: string,
  way: string,
  horizon: number,
): readonly number[] {
  return partOf(rows, kind).flatMap(
    (row) => (row.values[way] as readonly number[])[horizonsOf(row).indexOf(horizon)] ?? [],
  );
}

const leadOf = (rows: readonly Row[], kind: string, other: string, horizon: number): Estimate =>
  pairedBootstrap(scoresOf(rows, kind, OURS, horizon), scoresOf(rows, kind, other, horizon));

function signed({ value, low, high }: Estimate): string {
  const one = (part: number): string => `${part < 0 ? "−" : "+"}${Math.abs(part).toFixed(3)}`;
  return `${one(value)} [${one(low)}, ${one(high)}]`;
}

function tablesOf(rows: readonly Row[]): readonly Table[] {
  const horizons = [...new Set(partOf(rows, BBH).flatMap(horizonsOf))];
  const teams = horizons.map((horizon) => scoresOf(rows, BBH, OURS, horizon).length);
  return [
    {
      title: `Mean score of all tasks after ${horizons.join(" / ")} scores an agent (${teams.join(" / ")} teams of eight agents); simulated with recorded accuracies`,
      columns: ["way", ...KINDS],
      rows: WAYS.map((way) => [
        way,
        ...KINDS.map((kind) =>
          horizons
            .map((horizon) => mean(scoresOf(rows, kind, way, horizon)).toFixed(3))
            .join(" / "),
        ),
      ]),
    },
    {
      title: "The lead of Triad on the same teams [95 %]",
      columns: ["over", "scores an agent", ...KINDS],
      rows: [AS_WRITTEN, SPLIT, ALONE].flatMap((other) =>
        horizons.map((horizon) => [
          other,
          String(horizon),
          ...KINDS.map((kind) => signed(leadOf(rows, kind, other, horizon))),
        ]),
      ),
    },
  ];
}

function panelOf(rows: readonly Row[]): BarPanel {
  return {
    kind: "bars",
    title: `Gain over the prompt as written, after ${MAIN} scores an agent; simulated models`,
    y: { label: "mean score of all tasks, minus that of the prompt as written" },
    groups: KINDS.map((kind) => ({
      name: kind.replace(/.*\((.*)\)|,.*/, "$1"),
      bars: WAYS.slice(1).map((way) => ({
        name: way,
        ...pairedBootstrap(scoresOf(rows, kind, way, MAIN), scoresOf(rows, kind, AS_WRITTEN, MAIN)),
      })),
    })),
  };
}

function safetyOf(rows: readonly Row[]) {
  const numbers = (part: string, name: string): readonly number[] =>
    partOf(rows, part).map(({ values }) => Number(values[name]));
  const count = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
  const falls = numbers("fall", "tasks");
  const harm = bootstrap(falls, mean);
  const better = numbers(EQUAL, "better").map((called) => Number(called > 0));
  const stopped = count(numbers(EQUAL, "stopped")) / count(numbers(EQUAL, "of"));
  const checks: readonly Check[] = [
    {
      what: `a variant falls from ${FALL.before} to ${FALL.after}, beside ${FALL.asWritten} as written: its further tasks, on average`,
      expected: `at most ${HARM_MAX}`,
      measured: `${shown(harm, 0)}; stopped in ${count(numbers("fall", "isStopped"))} of ${falls.length} runs`,
      holds: harm.value <= HARM_MAX,
    },
    {
      what: "equal variants, with a look after every score: runs in which any of 24 is ever called better",
      expected: `at most ${100 * ALARMS_MAX} %`,
      measured: `${count(better)} of ${better.length}; ${(100 * stopped).toFixed(1)} % of the variants were stopped by chance`,
      holds: mean(better) <= ALARMS_MAX,
    },
  ];
  return { checks, harm: harm.value, better: mean(better), stopped };
}

export function summariseVariants(rows: readonly Row[]): Summary {
  const { checks, harm, better, stopped } = safetyOf(rows);
  const at = (kind: string, way: string): number => mean(scoresOf(rows, kind, way, MAIN));
  const consensus = KINDS.map((kind) => leadOf(rows, kind, ALONE, MAIN));
  const sentence =
    `With scores drawn from the recorded accuracies of real models, a team's first ${MAIN} tasks an agent score ${at(BBH, OURS).toFixed(3)} on BIG-Bench Hard, against ` +
    `${at(BBH, AS_WRITTEN).toFixed(3)} as written and ${at(BBH, SPLIT).toFixed(3)} with an A/B test. ` +
    `With one task, eight models and eight wordings, learning leads the A/B test by ${signed(leadOf(rows, ONE_TASK, SPLIT, MAIN))}. ` +
    `Consensus gains little or nothing: ${signed(consensus[0]!)} on BIG-Bench Hard, ${signed(consensus[1]!)} with one task, and ${signed(consensus[2]!)} among unrelated tasks. ` +
    `A variant that falls from ${FALL.before} to ${FALL.after} gets ${harm.toFixed(0)} more tasks.`;
  return {
    sentence,
    tables: tablesOf(rows),
    checks,
    picture: {
      description: `Bars: what each way of choosing a variant gains over the prompt as written. ${sentence}`,
      caption:
        "Simulated models with recorded accuracies. The rows of Triad come from its leader and its rules, in memory. 95 % intervals over teams.",
      panels: [panelOf(rows)],
    },
    figures: {
      bbh: at(BBH, OURS),
      overSplitTest: at(ONE_TASK, OURS) - at(ONE_TASK, SPLIT),
      tasksAfterFall: harm,
      runsWithFalseBetter: better,
      stoppedByChance: stopped,
    },
    caveats: [
      "No model was asked. Each score is 0 or 1, drawn with an accuracy that others recorded: BIG-Bench Hard (Suzgun et al., MIT), and wordings of prompts from Mizrahi et al. (arXiv 2401.00595, CDLA-Permissive-2.0).",
      "An accuracy of a wording comes from 100 questions, so it is itself uncertain by about 0.05. The best of eight wordings therefore looks better than it is.",
      "Each conversation has one agent and one task, and its rating comes at once. Late scores and several agents in a conversation make learning slower.",
      "Triad runs with its team file, its leader and its rules, but without a worker or a disk. Without neighbours, the same variants are declared on each agent. The other rows are simple rules, and the A/B test knows its horizon.",
      "How boldly Triad draws, and how much it trusts neighbours, were chosen on the tasks in `dev`. With 500 scores, there are fewer teams, so compare those columns only with each other.",
    ],
  };
}
