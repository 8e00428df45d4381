/** The capability matrix in virtual time, with simulated models and users. A run takes milliseconds. */
import { SeededRandom } from "@triad/testkit";
import { mean } from "../../../bench/shared/statistics.ts";
import { type Attempt, CapabilityMatrix } from "../../shared/capability-matrix.ts";
import { EventQueue } from "../latency/event-queue.ts";
import { AGENTS, countTasksUntilWon, MODELS, PHASE_TASKS, PHASES } from "./scenario.ts";

/** No setting of the router was chosen on these. */
export const VIRTUAL_SEEDS: readonly number[] = Array.from({ length: 30 }, (_, i) => 201 + i);

const SKILL = "translate";
const CLIENTS = 8;
const PLACES = 64;
const HOP_MS = 30;
const HOSTILE_USER = 1;

interface Task extends Attempt {
  readonly agent: number;
  readonly user: number;
}

/** Each client sends one task after the other. Each task has a new user, or the hostile one. */
class Clients {
  readonly random: SeededRandom;
  readonly #matrix: CapabilityMatrix;
  readonly #inFlight: number[];
  #users = HOSTILE_USER;

  constructor(agents: number, seed: number) {
    this.random = new SeededRandom(seed);
    this.#inFlight = Array.from({ length: agents }, () => 0);
    const rows = this.#inFlight.map(() => CapabilityMatrix.declare([SKILL], 0.8));
    this.#matrix = new CapabilityMatrix(rows, PLACES);
  }

  /** A success that takes this time, give or take a half. */
  succeed(ms: number, costUsd = 0.001): Attempt {
    return { measure: { serviceMs: ms * this.random.between(0.5, 1.5), costUsd } };
  }

  send(
    count: number,
    act: (agent: number, user: number) => Attempt,
    hostileShare = 0,
  ): readonly Task[] {
    const tasks: Task[] = [];
    const running = new EventQueue<Task>();
    const begin = (now: number): void => {
      const user = this.random.unit() < hostileShare ? HOSTILE_USER : ++this.#users;
      const agent = this.#matrix.choose(SKILL, this.#inFlight, this.random.unit(), user);
      const task = { agent, user, ...act(agent, user) };
      this.#inFlight[agent]!++;
      tasks.push(task);
      running.add(now + HOP_MS + (task.measure?.serviceMs ?? 0), task);
    };
    while (tasks.length < CLIENTS) begin(0);
    for (let ended = running.take(); ended !== undefined; ended = running.take()) {
      const { agent, user } = ended.value;
      this.#inFlight[agent]!--;
      this.#matrix.learn(agent, SKILL, ended.value, user);
      if (tasks.length < count) begin(ended.at);
    }
    return tasks;
  }
}

const computeFirstAgentsShare = (tasks: readonly Task[]): number =>
  mean(tasks.map(({ agent }) => Number(agent === 0)));

/** 1 if the work follows the best agent in each phase of the live scenario. */
function runPhases(seed: number): number {
  const clients = new Clients(AGENTS.length, seed);
  const counts = PHASES.map((phase) => {
    const tasks = clients.send(PHASE_TASKS, (agent) => {
      const model = MODELS[AGENTS[agent]!];
      const behaviour = agent === 0 ? phase.quick : model;
      return behaviour === "fails"
        ? {}
        : clients.succeed(behaviour.ms, model.usdPerMillion / 1_000);
    });
    return countTasksUntilWon(
      tasks.map(({ agent }) => AGENTS[agent]!),
      phase.best,
    );
  });
  return Number(counts.every((count) => count <= PHASE_TASKS));
}

/** The second agent's share of the last 300 of 600 rated tasks. */
function runRatings(seed: number, ms: readonly number[], pleased: readonly number[]): number {
  const clients = new Clients(2, seed);
  const tasks = clients.send(600, (agent) => ({
    ...clients.succeed(ms[agent]!),
    rating: Number(clients.random.unit() < pleased[agent]!),
  }));
  return 1 - computeFirstAgentsShare(tasks.slice(300));
}

/** After 200 tasks, one user sends 70 % of 800 more. The quick agent's share of the other users'. */
function runHostileUser(seed: number, hostile: Attempt): number {
  const clients = new Clients(2, seed);
  const act = (agent: number, user: number): Attempt =>
    user === HOSTILE_USER && agent === 0 ? hostile : clients.succeed(200 * (agent + 1));
  clients.send(200, act);
  const tasks = clients.send(800, act, 0.7);
  return computeFirstAgentsShare(tasks.filter(({ user }) => user !== HOSTILE_USER));
}

export interface VirtualScenario {
  readonly what: string;
  /** The mean over the seeds must reach this. */
  readonly least: number;
  readonly run: (seed: number) => number;
}

export const VIRTUAL_SCENARIOS: Readonly<Record<string, VirtualScenario>> = {
  phases: {
    what: "runs in which the work follows in all five phases",
    least: 28 / 30,
    run: runPhases,
  },
  better: {
    what: "share of an agent that pleases 95 % against 70 %, and is thrice as slow",
    least: 0.85,
    run: (seed) => runRatings(seed, [1_000, 3_000], [0.7, 0.95]),
  },
  faster: {
    what: "share of an agent that pleases as many, and is twice as fast",
    least: 0.85,
    run: (seed) => runRatings(seed, [2_000, 1_000], [0.85, 0.85]),
  },
  failing: {
    what: "share of the quick agent, while one user sends 70 % of the tasks and they fail there",
    least: 0.9,
    run: (seed) => runHostileUser(seed, {}),
  },
  huge: {
    what: "the same, if they take and cost a hundred times as much",
    least: 0.9,
    run: (seed) => runHostileUser(seed, { measure: { serviceMs: 20_000, costUsd: 0.1 } }),
  },
  displeased: {
    what: "the same, if that user rates them all badly",
    least: 0.9,
    run: (seed) => runHostileUser(seed, { measure: { serviceMs: 200, costUsd: 0.001 }, rating: 0 }),
  },
};
