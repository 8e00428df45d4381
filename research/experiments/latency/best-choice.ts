/**
 * How often the best agent of a large team gets the task. All agents have one skill and the same
 * speed, and each has its own chance of a good answer. Tasks come one at a time, so load plays no
 * part, and each is rated at once. Our rows come from the product's leader, with its shortlist of
 * candidates.
 */
import { defineAgent, defineTeam, manifestOf } from "@triad/agent-worker";
import type { Dispatch } from "@triad/protocol";
import { SeededRandom } from "@triad/testkit";
import { mean } from "../../../bench/shared/statistics.ts";
import { MemoryLeader } from "../../../packages/coordinator/src/memory/memory-leader.ts";
import { bootstrap, shown } from "../../shared/estimates.ts";
import { finishStep } from "../../shared/finish-step.ts";
import type { Measurement, Row, Table } from "../harness/experiment.ts";
import { DECLARED } from "./learned-policy.ts";
import { OURS, PAPERS } from "./measure.ts";
import { paperAverage } from "./policies.ts";

export const TEAM_SIZES: readonly number[] = [10, 100, 500, 1_000];
const CHANCES = [0.35, 0.95] as const;
/** An agent this close to the best one is nearly as good. */
const NEAR = 0.05;
const KNOWLEDGE: Readonly<Record<string, (chance: number, random: SeededRandom) => number>> = {
  "true values": (chance) => chance,
  "values within 0.1": (chance, random) => Math.min(1, chance + random.between(-0.1, 0.1)),
  "the same value": () => DECLARED,
};

/** Returns the agent that got the task, and learns the outcome. */
type Serve = (outcomeOf: (agent: number) => number) => number;

function ours(declared: readonly number[], random: SeededRandom): Serve {
  const agents = declared.map((answer, i) =>
    defineAgent({ name: `a${i}`, instructions: "Answer.", capabilities: { answer } }),
  );
  const dispatches: Dispatch[] = [];
  let tasks = 0;
  const worker = {
    wallMs: () => 1 + tasks,
    run: (dispatch: Dispatch) => void dispatches.push(dispatch),
    abort: () => undefined,
  };
  const leader = new MemoryLeader(
    manifestOf(defineTeam({ name: "crowd", model: "openai:simulated", agents })),
    worker,
    () => random.unit(),
  );
  return (outcomeOf) => {
    const task = `t${++tasks}`;
    leader.submit(task, { conversation: task, input: "", requires: { answer: 1 } });
    const dispatch = dispatches.pop();
    if (dispatch === undefined) throw new Error(`task ${task} got no agent`);
    const agent = Number(dispatch.agent.slice(1));
    finishStep(leader, dispatch, outcomeOf(agent));
    return agent;
  };
}

/** Without load, equation 6 takes the highest C. */
function papers(declared: readonly number[]): Serve {
  const capabilities = [...declared];
  return (outcomeOf) => {
    const agent = capabilities.indexOf(Math.max(...capabilities));
    capabilities[agent] = paperAverage(capabilities[agent]!, outcomeOf(agent));
    return agent;
  };
}

/**
 * Of the second half of the tasks: the shares that went to the best agent and to one that is nearly
 * as good, and the mean chance.
 */
function sharesOf(
  serve: Serve,
  chances: readonly number[],
  tasks: number,
  random: SeededRandom,
): readonly number[] {
  const best = Math.max(...chances);
  const all = Array.from(
    { length: tasks },
    () => chances[serve((agent) => Number(random.unit() < chances[agent]!))]!,
  );
  const got = all.slice(tasks / 2);
  const shares = [
    got.map((chance) => Number(chance === best)),
    got.map((chance) => Number(chance >= best - NEAR)),
    got,
  ];
  return shares.map((values) => Math.round(mean(values) * 1e4) / 1e4);
}

export function measureBestChoice(agents: number, tasks: number, seed: number): Measurement {
  const random = new SeededRandom(seed);
  const chances = Array.from({ length: agents }, () => random.between(...CHANCES));
  const values = Object.entries(KNOWLEDGE).map(([knowledge, declare]) => {
    const declared = chances.map((chance) => declare(chance, random));
    const of = (serve: Serve): readonly number[] =>
      sharesOf(serve, chances, tasks, new SeededRandom(seed).fork());
    return [
      knowledge,
      { [OURS]: of(ours(declared, random.fork())), [PAPERS]: of(papers(declared)) },
    ];
  });
  return {
    clock: "virtual",
    model: "simulated",
    where: "leader in memory",
    values: Object.fromEntries(values),
  };
}

const choiceRows = (rows: readonly Row[]): readonly Row[] =>
  rows.filter(({ parameters }) => parameters["part"] === "choice");

function valuesOf(
  rows: readonly Row[],
  agents: number,
  knowledge: string,
  policy: string,
  k: number,
): readonly number[] {
  const own = choiceRows(rows).filter(({ parameters }) => parameters["agents"] === agents);
  return own.map(
    ({ values }) => (values[knowledge] as Readonly<Record<string, readonly number[]>>)[policy]![k]!,
  );
}

export function choiceTable(rows: readonly Row[]): Table {
  const tasks = Number(choiceRows(rows)[0]?.parameters["tasks"]);
  const cellsOf = (agents: number, knowledge: string, policy: string): readonly string[] => [
    shown(bootstrap(valuesOf(rows, agents, knowledge, policy, 0), mean), 2),
    ...[1, 2].map((k) => mean(valuesOf(rows, agents, knowledge, policy, k)).toFixed(2)),
  ];
  return {
    title:
      `How often the best agent is chosen, in the second half of ${tasks} rated tasks without load; simulated agents that are right in ${CHANCES.join(" to ")} of their tasks. ` +
      "The paper reports 0.94 for few agents, and 0.61 for 500",
    columns: [
      "the agents declare",
      "agents",
      ...[OURS, PAPERS].flatMap((name) => [
        `${name}: the best [95 %]`,
        `one within ${NEAR}`,
        "right answers",
      ]),
    ],
    rows: Object.keys(KNOWLEDGE).flatMap((knowledge) =>
      TEAM_SIZES.map((agents) => [
        knowledge,
        String(agents),
        ...[OURS, PAPERS].flatMap((policy) => cellsOf(agents, knowledge, policy)),
      ]),
    ),
  };
}

export function choiceSentence(rows: readonly Row[]): string {
  const along = (k: number): string =>
    TEAM_SIZES.map((agents) =>
      mean(valuesOf(rows, agents, "values within 0.1", OURS, k)).toFixed(2),
    ).join(", ");
  return `Among ${TEAM_SIZES.join(", ")} agents that declare their quality to within 0.1, the very best one gets ${along(0)} of the tasks, and one within ${NEAR} of it ${along(1)}.`;
}
