/**
 * Runs chains through a live cluster with a real model behind every step. Nothing else runs, so all
 * model time that the workers report belongs to the chains that were submitted together. The rest
 * of their latency is Triad's own. Both arms ask the same questions.
 */
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { parseMetrics } from "@triad/client/metrics";
import { SeededRandom, TestCluster } from "@triad/testkit";
import type { Measurement } from "../harness/experiment.ts";
import {
  ARMS,
  type Arm,
  questionsOf,
  type RealOrder,
  type RealShape,
  SKILL,
} from "./real-order.ts";

/**
 * Chains that were submitted together. All values but `attempts` and `agents` are means over these
 * chains.
 */
export interface RealChain {
  readonly arm: Arm;
  readonly steps: number;
  readonly atOnce: number;
  readonly latencyMs: number;
  /**
   * The time of the model calls, as measured in the workers. If the model answers one call at a
   * time, this includes waiting for it.
   */
  readonly modelMs: number;
  readonly tokensIn: number;
  readonly tokensOut: number;
  /**
   * Attempts over all steps of all chains. Higher than the number of steps if a call was repeated.
   */
  readonly attempts: number;
  /** The number of agents that ran a step. */
  readonly agents: number;
}

/** The longest time for one chain. */
const CHAIN_MS_MAX = 1_200_000;

export class RealChains implements AsyncDisposable {
  readonly #cluster: TestCluster;
  readonly #client: TriadClient;

  private constructor(cluster: TestCluster, client: TriadClient) {
    this.#cluster = cluster;
    this.#client = client;
  }

  /** @param declared the model as an agent declares it */
  static async start(declared: string): Promise<RealChains> {
    const cluster = await TestCluster.start({
      team: join(import.meta.dirname, "team-real.ts"),
      workers: 1,
      threads: 1,
      env: { TRIAD_LATENCY_MODEL: declared },
    });
    let client: TriadClient | undefined;
    try {
      await cluster.steady();
      client = await TriadClient.connect({ urls: cluster.info.http });
      const chains = new RealChains(cluster, client);
      // The first question loads the model, or fails with the reason why it can't.
      await chains.#together("ours", [["Are you there?"]], AbortSignal.timeout(CHAIN_MS_MAX));
      return chains;
    } catch (error) {
      await client?.close();
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Runs both arms with the same questions, for each shape. */
  async run(shapes: readonly RealShape[], seed: number, signal: AbortSignal): Promise<Measurement> {
    const random = new SeededRandom(seed);
    const chains: RealChain[] = [];
    for (const [i, { steps, atOnce }] of shapes.entries()) {
      const questions = Array.from({ length: atOnce }, () => questionsOf(steps, random));
      // The second arm finds a warmer machine, so the arms take turns at being first.
      const arms = (seed + i) % 2 === 0 ? ARMS : ARMS.toReversed();
      for (const arm of arms) chains.push(await this.#together(arm, questions, signal));
    }
    return {
      clock: "wall",
      model: "real",
      where: "live cluster",
      values: { chains: chains.map((chain) => ({ ...chain })) },
    };
  }

  /** @param questions for each chain, one question per step */
  async #together(
    arm: Arm,
    questions: readonly (readonly string[])[],
    signal: AbortSignal,
  ): Promise<RealChain> {
    const modelBefore = await this.#modelSeconds();
    const ended = await Promise.all(
      questions.map((ofChain) => this.#chain({ arm, questions: ofChain }, signal)),
    );
    const modelMs = ((await this.#modelSeconds()) - modelBefore) * 1_000;
    const committed = ended.flatMap(({ task }) => task.steps);
    const perChain = (total: number): number => total / ended.length;
    const spent = (read: "tokensIn" | "tokensOut"): number =>
      committed.reduce((sum, { usage }) => sum + (usage?.[read] ?? 0), 0);
    return {
      arm,
      steps: questions[0]!.length,
      atOnce: questions.length,
      latencyMs: perChain(ended.reduce((sum, { latencyMs }) => sum + latencyMs, 0)),
      modelMs: perChain(modelMs),
      tokensIn: perChain(spent("tokensIn")),
      tokensOut: perChain(spent("tokensOut")),
      attempts: committed.reduce((sum, { attempt }) => sum + attempt, 0),
      agents: new Set(committed.map(({ agent }) => agent)).size,
    };
  }

  async #chain(order: RealOrder, signal: AbortSignal) {
    const begunAt = performance.now();
    const given = {
      input: JSON.stringify(order),
      requires: { [SKILL]: 1 },
      maxTransitions: order.questions.length,
    };
    const submitted = await this.#client.submit(given);
    const task = await submitted.ended({ timeoutMs: CHAIN_MS_MAX, signal });
    if (task.status !== "completed")
      throw new Error(`a chain with the model ${task.status}: ${task.error?.message ?? ""}`);
    return { task, latencyMs: performance.now() - begunAt };
  }

  async #modelSeconds(): Promise<number> {
    const { workers } = await this.#client.cluster();
    let sum = 0;
    for (const { http } of workers) {
      const text = await (await fetch(`${http}/metrics`)).text();
      for (const { value } of parseMetrics(text).get("triad_model_seconds_sum") ?? []) sum += value;
    }
    return sum;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client.close();
    await this.#cluster[Symbol.asyncDispose]();
  }
}
