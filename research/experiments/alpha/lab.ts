/**
 * A live cluster that its log marks as an experiment's, with conversations that start at given values and then advance round by round. Every round is a
 * committed step: proposed over NATS, ordered and flushed by a majority, and applied by all coordinators. The recorded value is C as the leader has it in
 * Φ, which each dispatch contains.
 *
 * A run has two parts. In `prepare`, every member commits steps with its evidence, with a step size so small that nothing moves. In `play`, another team with
 * the same agents uses the run's real step size.
 */
import { randomUUID } from "node:crypto";
import { CONTEXT_DIM, limits, type NegotiationManifest, type TeamManifest } from "@triad/protocol";
import { TestCluster } from "@triad/testkit";
import { Load } from "../../../bench/shared/load.ts";
import { type Enlisted, type LabAgents, type LabResult, type LabTurn, LabWorker } from "./lab-worker.ts";

export interface Evidence {
  readonly vector: Uint8Array;
  readonly scale: number;
}

export interface Run {
  readonly conversation: string;
  /**
   * How the members get their start values. alone: one task for each member, after which C = E. chain: one task from the first member through all others and
   * back, in which no step settles anything before the next hand-off. An agent that is handed over to starts at 0, so C = 0, and E is EVIDENCE_SHARE of the
   * given evidence. The agents of a chain must be new to the cluster. none: no preparation.
   */
  readonly prepare: "alone" | "chain" | "none";
  readonly members: readonly { readonly agent: string; readonly evidence: Evidence }[];
  /** The agent of the n-th committed step, from 0. */
  readonly turnOf: (n: number) => string;
  readonly steps: number;
  readonly observe: (context: Float32Array) => number;
  /** If set, each step settles its agent's evidence again, as in a real team. Otherwise only the steps of `prepare` do. */
  readonly speaks?: boolean;
  /** The observed value of the acting agent before each step. */
  readonly seen: number[];
}

/** The share of new evidence that E takes if there was none before (protocol/src/negotiation/evidence.ts). */
export const EVIDENCE_SHARE = 0.25;
/** The step size for `prepare`, too small to change any float. */
const STANDSTILL = 1e-300;
/** If no step is settled for this long, the cluster has failed. */
const PATIENCE_MS = 60_000;
const RETRY_PAUSE_MS = 50;
const SUBMITS_AT_ONCE = 32;

/** ±value in the first coordinate. It is exact: the byte 127 stands for the whole scale. */
export function firstCoordinate(value: number): Evidence {
  const vector = new Uint8Array(CONTEXT_DIM);
  vector[0] = value < 0 ? 256 - 127 : 127;
  return { vector, scale: Math.abs(value) };
}

export type Outcome = { readonly kind: "played"; readonly msPerStep: number } | { readonly kind: "refused"; readonly code: string };

interface Part {
  readonly kind: "prepare" | "play";
  readonly runs: ReadonlyMap<string, Run>;
  /** Number of unfinished tasks. */
  left: number;
  movedMs: number;
  readonly done: PromiseWithResolvers<void>;
}

export class Lab implements AsyncDisposable {
  readonly #cluster: TestCluster;
  readonly #load: Load;
  readonly #signal: AbortSignal;
  #worker: LabWorker | undefined;
  #part: Part | undefined;

  private constructor(cluster: TestCluster, signal: AbortSignal) {
    this.#cluster = cluster;
    this.#load = new Load(cluster.info.http);
    this.#signal = signal;
  }

  static async begin(signal: AbortSignal): Promise<Lab> {
    const cluster = await TestCluster.start({ workers: 0, env: { TRIAD_EXPERIMENT: "1" } });
    const lab = new Lab(cluster, signal);
    try {
      await cluster.steady();
      const agents: LabAgents = {
        step: (turn) => lab.#step(turn),
        settled: (finished) => lab.#settled(finished),
        failed: (error) => lab.#part?.done.reject(error),
      };
      lab.#worker = await LabWorker.connect(cluster.info.nats, cluster.info.cluster, agents, signal);
      return lab;
    } catch (error) {
      await lab[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Gives the members of all runs their start values. */
  async prepare(runs: readonly Run[], negotiation: NegotiationManifest): Promise<void> {
    const enlisted = await this.#enlist(runs, { ...negotiation, alpha: STANDSTILL });
    if (!enlisted.ok) throw new Error(`the cluster refused the experiment's team: ${enlisted.code}`);
    const orders = runs.flatMap(({ conversation, members, prepare }): readonly Order[] => {
      if (prepare === "none") return [];
      if (prepare === "alone") return members.map(({ agent }) => ({ conversation, agent, steps: 1 }));
      return members.slice(0, 1).map(({ agent }) => ({ conversation, agent, steps: members.length + 1 }));
    });
    await this.#until("prepare", runs, orders);
    await this.#lab.leave();
  }

  /** Runs the steps of all runs at once, or says why the cluster refused the team. */
  async play(runs: readonly Run[], negotiation: NegotiationManifest): Promise<Outcome> {
    const enlisted = await this.#enlist(runs, negotiation);
    if (!enlisted.ok) {
      await this.#lab.leave();
      return { kind: "refused", code: enlisted.code };
    }
    const fromMs = performance.now();
    const orders = runs.map(({ conversation, turnOf, steps }) => ({ conversation, agent: turnOf(0), steps }));
    await this.#until("play", runs, orders);
    const msPerStep = (performance.now() - fromMs) / Math.max(...runs.map(({ steps }) => steps));
    await this.#lab.leave();
    return { kind: "played", msPerStep };
  }

  get #lab(): LabWorker {
    if (this.#worker === undefined) throw new Error("the lab was closed");
    return this.#worker;
  }

  #enlist(runs: readonly Run[], negotiation: NegotiationManifest): Promise<Enlisted> {
    const agents = [...new Set(runs.flatMap(({ members }) => members.map(({ agent }) => agent)))];
    const openers = new Set(
      runs.flatMap(({ members, prepare, turnOf }) => [
        turnOf(0),
        ...(prepare === "alone" ? members : members.slice(0, 1)).map(({ agent }) => agent),
      ]),
    );
    return this.#lab.enlist(manifestOf(agents, openers, negotiation));
  }

  /** Submits one task per order, and resolves when all of them have ended. */
  async #until(kind: Part["kind"], runs: readonly Run[], orders: readonly Order[]): Promise<void> {
    const part: Part = {
      kind,
      runs: new Map(runs.map((run) => [run.conversation, run])),
      left: orders.length,
      movedMs: performance.now(),
      done: Promise.withResolvers<void>(),
    };
    this.#part = part;
    const stop = (): void => part.done.reject(this.#signal.reason);
    this.#signal.addEventListener("abort", stop, { once: true });
    const watch = setInterval(() => {
      if (performance.now() - part.movedMs > PATIENCE_MS) part.done.reject(new Error(`no step was committed for ${PATIENCE_MS / 1000} s`));
    }, 1_000);
    try {
      this.#signal.throwIfAborted();
      await Promise.all([part.done.promise, this.#submitAll(orders)]);
    } finally {
      clearInterval(watch);
      this.#signal.removeEventListener("abort", stop);
      this.#part = undefined;
    }
  }

  async #submitAll(orders: readonly Order[]): Promise<void> {
    let next = 0;
    const submit = async (): Promise<void> => {
      for (let order = orders[next++]; order !== undefined; order = orders[next++]) await this.#submit(order);
    };
    await Promise.all(Array.from({ length: SUBMITS_AT_ONCE }, submit));
  }

  async #submit({ conversation, agent, steps }: Order): Promise<void> {
    const body = { input: "a round", conversation, requires: { [agent]: 1 }, maxTransitions: steps, idempotencyKey: randomUUID() };
    for (;;) {
      const answer = await this.#load.ask("POST", `${this.#load.nextUrl()}/v1/tasks`, { body, signal: this.#signal });
      if (answer.status === 202 || answer.status === 200) return;
      if (answer.status !== 503 && answer.status !== 429) throw new Error(`submit: ${answer.status} ${answer.text.slice(0, 300)}`);
      await new Promise((resolve) => setTimeout(resolve, RETRY_PAUSE_MS));
    }
  }

  #step({ agent, conversation, step, context }: LabTurn): LabResult {
    const part = this.#part;
    const run = part?.runs.get(conversation);
    if (part === undefined || run === undefined) throw new Error(`no coordinator knows conversation ${conversation}`);
    if (part.kind === "prepare") return preparation(run, agent, step);
    run.seen[step - 1] = run.observe(context);
    const evidence = run.speaks === true ? run.members.find((one) => one.agent === agent)?.evidence : undefined;
    return {
      ...(evidence === undefined ? {} : { evidence }),
      next: step < run.steps ? { kind: "handoff", to: run.turnOf(step) } : { kind: "finish" },
    };
  }

  #settled(finished: boolean): void {
    const part = this.#part;
    if (part === undefined) return;
    part.movedMs = performance.now();
    if (finished && --part.left === 0) part.done.resolve();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker?.[Symbol.asyncDispose]();
    this.#load[Symbol.dispose]();
    await this.#cluster[Symbol.asyncDispose]();
  }
}

function preparation({ conversation, members, prepare }: Run, agent: string, step: number): LabResult {
  const member = members.find((one) => one.agent === agent);
  if (member === undefined) throw new Error(`${agent} is not a member of ${conversation}`);
  if (prepare === "alone" || step > members.length) return { evidence: member.evidence, next: { kind: "finish" } };
  const to = members[step % members.length]!.agent;
  return { evidence: step === 1 ? firstCoordinate(0) : member.evidence, next: { kind: "handoff", to } };
}

interface Order {
  readonly conversation: string;
  /** The agent of the first step. */
  readonly agent: string;
  readonly steps: number;
}

/** `openers` are the agents that begin a task. Each needs its own skill, so that the task finds it. The others get hand-offs by name. */
function manifestOf(agents: readonly string[], openers: ReadonlySet<string>, negotiation: NegotiationManifest): TeamManifest {
  return {
    name: "lab",
    skills: [...openers],
    negotiation,
    agents: agents.map((name) => ({
      name,
      prompt: { template: "{{input:text:required}}", version: 1 },
      capabilities: openers.has(name) ? { [name]: 1 } : {},
      examples: [],
      timeoutMs: limits.TIMEOUT_MS_DEFAULT,
      retry: { attempts: 1, backoffMs: 0 },
      concurrency: limits.CONCURRENCY_MAX,
    })),
    idf: new Uint8Array(0),
    prototypes: {},
  };
}
