/**
 * Simulates one run of one policy in virtual time. The steps of a chain run one after the other. An
 * attempt occupies a slot of its agent from the choice to its end. Steps without a free slot wait
 * in the coordinator's own waiting queue.
 *
 * - The run lasts until every task has ended: all its steps succeeded, or one failed for good.
 * - An agent never runs more steps than it has slots.
 * - Under every policy, a failed step retries on the same agent after the product's backoff.
 */
import {
  type PlacementResult,
  WaitingQueue,
} from "../../../packages/coordinator/src/leader/live/waiting-queue.ts";
import { EventQueue } from "./event-queue.ts";
import { serviceMsOf } from "./models.ts";
import type { Policy } from "./policies.ts";
import { CAPACITY, type World } from "./world.ts";

/**
 * A valid setting of a team file. With the product's default of 3, many tasks would fail early,
 * which would look fast.
 */
export const ATTEMPTS_MAX = 20;
/** The product's defaults. */
export const BACKOFF_MS = 200;
const BACKOFF_MS_MAX = 30_000;
const BACKOFF_JITTER = 0.25;

/** The result of a task; times in milliseconds. */
export interface TaskOutcome {
  readonly latencyMs: number;
  readonly completed: boolean;
  readonly waitingMs: number;
  readonly serviceMs: number;
  readonly backoffMs: number;
  readonly hopMs: number;
  readonly attempts: number;
}

interface Running {
  readonly number: number;
  step: number;
  attempt: number;
  /** The fixed agent, set by a policy that binds its steps or by the first attempt. */
  agent: number | undefined;
  waitingSinceMs: number;
  /** Totals of the task so far. */
  sums: {
    waitingMs: number;
    serviceMs: number;
    backoffMs: number;
    hopMs: number;
    attempts: number;
  };
}

type Happening =
  | { readonly kind: "arrives"; readonly task: number }
  | { readonly kind: "retries"; readonly task: number }
  | {
      readonly kind: "ends";
      readonly task: number;
      readonly agent: number;
      readonly serviceMs: number;
    };

/** @param hopMs the time to route, commit and dispatch one attempt */
export function simulate(world: World, policy: Policy, hopMs: number): readonly TaskOutcome[] {
  return new Simulation(world, policy, hopMs).run();
}

class Simulation {
  readonly #world: World;
  readonly #policy: Policy;
  readonly #hopMs: number;
  readonly #events = new EventQueue<Happening>();
  readonly #waiting = new WaitingQueue();
  readonly #inFlight: number[];
  readonly #running: Running[];
  readonly #outcomes: TaskOutcome[] = [];
  #nowMs = 0;

  constructor(world: World, policy: Policy, hopMs: number) {
    this.#world = world;
    this.#policy = policy;
    this.#hopMs = hopMs;
    this.#inFlight = world.agents.map(() => 0);
    this.#running = world.tasks.map((_, number) => ({
      number,
      step: 0,
      attempt: 1,
      agent: undefined,
      waitingSinceMs: 0,
      sums: { waitingMs: 0, serviceMs: 0, backoffMs: 0, hopMs: 0, attempts: 0 },
    }));
  }

  run(): readonly TaskOutcome[] {
    for (const [task, { arrivalMs }] of this.#world.tasks.entries())
      this.#events.add(arrivalMs, { kind: "arrives", task });
    for (let next = this.#events.take(); next !== undefined; next = this.#events.take()) {
      this.#nowMs = next.at;
      if (next.value.kind === "ends") this.#ended(next.value);
      else this.#wait(this.#running[next.value.task]!);
      while (this.#waiting.hasUntried) this.#place();
    }
    return this.#outcomes;
  }

  #wait(running: Running): void {
    running.waitingSinceMs = this.#nowMs;
    this.#waiting.add(String(running.number));
  }

  #place(): void {
    this.#waiting.tryTasks(
      (id) => this.#tryOne(this.#running[Number(id)]!),
      () => false,
    );
  }

  #tryOne(running: Running): PlacementResult {
    const step = this.#world.tasks[running.number]!.steps[running.step]!;
    const { agent, group, bound } =
      running.agent === undefined
        ? this.#policy.choose(step, {
            inFlight: this.#inFlight,
            waiting: this.#waitingAhead(running),
          })
        : { agent: running.agent, group: "", bound: true };
    if (bound) running.agent = agent;
    if (this.#inFlight[agent]! >= CAPACITY) {
      return { kind: "full", agent: String(agent), wants: bound ? "kept" : group };
    }
    this.#start(running, agent);
    return { kind: "placed" };
  }

  #waitingAhead({ number }: Running): readonly number[] {
    return this.#inFlight.map((steps, agent) =>
      this.#waiting.countAhead(String(number), String(agent), steps < CAPACITY),
    );
  }

  #start(running: Running, agent: number): void {
    const step = this.#world.tasks[running.number]!.steps[running.step]!;
    const { normal } = step.attempt(running.attempt);
    const serviceMs = serviceMsOf(
      this.#world.agents[agent]!.speed,
      normal,
      step.contextTokens,
      step.answerTokens,
    );
    this.#inFlight[agent]! += 1;
    running.agent = agent;
    running.sums.waitingMs += this.#nowMs - running.waitingSinceMs;
    running.sums.hopMs += this.#hopMs;
    running.sums.serviceMs += serviceMs;
    running.sums.attempts += 1;
    this.#events.add(this.#nowMs + this.#hopMs + serviceMs, {
      kind: "ends",
      task: running.number,
      agent,
      serviceMs,
    });
  }

  #ended({ task, agent, serviceMs }: Extract<Happening, { kind: "ends" }>): void {
    const running = this.#running[task]!;
    const { arrivalMs, steps } = this.#world.tasks[task]!;
    const step = steps[running.step]!;
    const { outcome, backoffJitter } = step.attempt(running.attempt);
    this.#inFlight[agent]! -= 1;
    this.#waiting.slotFreed();
    if (outcome >= this.#world.agents[agent]!.success[step.skill]!) {
      this.#policy.learnFailed(agent, step);
      if (running.attempt >= ATTEMPTS_MAX) this.#close(running, arrivalMs, false);
      else this.#retry(running, backoffJitter);
      return;
    }
    this.#policy.learnCommitted(agent, step, serviceMs);
    running.step += 1;
    running.attempt = 1;
    running.agent = undefined;
    if (running.step < steps.length) this.#wait(running);
    else this.#close(running, arrivalMs, true);
  }

  #retry(running: Running, jitter: number): void {
    const backoffMs =
      Math.min(BACKOFF_MS_MAX, BACKOFF_MS * 2 ** (running.attempt - 1)) *
      (1 + BACKOFF_JITTER * jitter);
    running.attempt += 1;
    running.sums.backoffMs += backoffMs;
    this.#events.add(this.#nowMs + backoffMs, { kind: "retries", task: running.number });
  }

  #close(running: Running, arrivalMs: number, completed: boolean): void {
    this.#outcomes[running.number] = {
      latencyMs: this.#nowMs - arrivalMs,
      completed,
      ...running.sums,
    };
  }
}
