/**
 * Generates the agents, the tasks with their arrival times, and the random numbers of each attempt
 * from a seed. All policies run in the same world.
 *
 * - Random numbers belong to a (task, step, attempt), whatever order a policy runs them in (common
 *   random numbers).
 * - The same seed gives the same arrivals at every load, only scaled.
 */
import { SeededRandom } from "@triad/testkit";
import {
  ANSWER_TOKENS,
  CONTEXT_TOKENS,
  MODELS,
  type ModelSpeed,
  meanOf,
  meanServiceMs,
  quantileOf,
} from "./models.ts";

export type Spread = "equal" | "mixed";

export interface Setting {
  readonly pool: number;
  readonly chain: number;
  readonly load: number;
  readonly speeds: Spread;
  readonly skills: Spread;
  readonly seed: number;
  readonly tasks: number;
}

/** All skills. Each step needs one of them. */
export const SKILLS: readonly string[] = ["draft", "plan", "search", "verify"];
/** The number of steps that an agent can run at once. */
export const CAPACITY = 4;
/** The share of successful attempts if all skills are equal, and for the best of mixed skills. */
const SUCCESS = 0.95;
/** The share for the worst of mixed skills. */
const SUCCESS_LOW = 0.35;

export interface SimulatedAgent {
  readonly name: string;
  readonly speed: ModelSpeed;
  /** The share of successful attempts, by skill. */
  readonly success: Readonly<Record<string, number>>;
  readonly meanServiceMs: number;
}

export interface AttemptDraws {
  /** A sample of the standard normal distribution. */
  readonly normal: number;
  /** The attempt succeeds if this is below the agent's success rate. */
  readonly outcome: number;
  readonly backoffJitter: number;
}

export interface SimulatedStep {
  readonly skill: string;
  readonly contextTokens: number;
  readonly answerTokens: number;
  /** Random numbers for policies that need them. */
  readonly picks: readonly [number, number];
  readonly explore: number;
  attempt(number: number): AttemptDraws;
}

export interface SimulatedTask {
  readonly arrivalMs: number;
  readonly steps: readonly SimulatedStep[];
}

export interface World {
  readonly agents: readonly SimulatedAgent[];
  readonly tasks: readonly SimulatedTask[];
}

/** Token counts of recorded answers, used instead of the trace's distribution. */
export type AnswerLengths = readonly number[] | undefined;

export function worldOf(setting: Setting, lengths: AnswerLengths = undefined): World {
  const random = new SeededRandom(setting.seed);
  const [agentsRandom, arrivals, tasksRandom] = [random.fork(), random.fork(), random.fork()];
  const answerMean =
    lengths === undefined
      ? meanOf(ANSWER_TOKENS)
      : lengths.reduce((sum, tokens) => sum + tokens, 0) / lengths.length;
  const agents = Array.from({ length: setting.pool }, (_, i) =>
    agentOf(setting, i, agentsRandom.fork(), answerMean),
  );
  const gapMs = meanGapMs(setting, agents);
  let arrivalMs = 0;
  const tasks = Array.from({ length: setting.tasks }, (): SimulatedTask => {
    arrivalMs -= gapMs * Math.log(1 - arrivals.unit());
    const ofTask = tasksRandom.fork();
    return {
      arrivalMs,
      steps: Array.from({ length: setting.chain }, () => stepOf(ofTask.fork(), lengths)),
    };
  });
  return { agents, tasks };
}

function agentOf(
  { speeds, skills }: Setting,
  number: number,
  random: SeededRandom,
  answerTokens: number,
): SimulatedAgent {
  const speed = MODELS[speeds === "equal" ? 0 : number % MODELS.length]!;
  const success = Object.fromEntries(
    SKILLS.map((skill) => [
      skill,
      skills === "equal" ? SUCCESS : random.between(SUCCESS_LOW, SUCCESS),
    ]),
  );
  return {
    name: `agent-${number}`,
    speed,
    success,
    meanServiceMs: meanServiceMs(speed, meanOf(CONTEXT_TOKENS), answerTokens),
  };
}

/**
 * The mean time between two tasks for the setting's load. Assumes that all agents get the same
 * share of steps and that failed steps are repeated until they succeed.
 */
function meanGapMs({ load, chain, pool }: Setting, agents: readonly SimulatedAgent[]): number {
  let workMs = 0;
  for (const { success, meanServiceMs } of agents) {
    for (const skill of SKILLS) workMs += meanServiceMs / success[skill]! / SKILLS.length / pool;
  }
  return (chain * workMs) / (load * pool * CAPACITY);
}

function stepOf(random: SeededRandom, lengths: AnswerLengths): SimulatedStep {
  const skill = random.pick(SKILLS);
  const contextTokens = quantileOf(CONTEXT_TOKENS, random.unit());
  const answerTokens =
    lengths === undefined ? quantileOf(ANSWER_TOKENS, random.unit()) : random.pick(lengths);
  const picks = [random.unit(), random.unit()] as const;
  const explore = random.unit();
  const attempts: AttemptDraws[] = [];
  return {
    skill,
    contextTokens,
    answerTokens,
    picks,
    explore,
    attempt(number) {
      while (attempts.length < number) {
        attempts.push({
          normal: normalOf(random),
          outcome: random.unit(),
          backoffJitter: random.unit(),
        });
      }
      return attempts[number - 1]!;
    },
  };
}

/** The Box–Muller transform. */
function normalOf(random: SeededRandom): number {
  const [radius, angle] = [1 - random.unit(), random.unit()];
  return Math.sqrt(-2 * Math.log(radius)) * Math.cos(2 * Math.PI * angle);
}
