/**
 * What the seed adds to a story's script: the kind of deployment, lost messages, stalled processes,
 * and the exact moments of actions and kills. Each simulation draws which of these it has.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Deployment, Environment } from "../stories/deployments.ts";
import type { Play } from "../stories/play.ts";
import { needsCluster, type Story } from "../stories/script/story.ts";
import type { Trace } from "../stories/trace.ts";
import { SimulatedCluster, type SimulatedDeployment, SimulatedServer } from "./deployments.ts";
import { getProcess, Mailbox, type Surroundings } from "./runtime/simulated-process.ts";

/** The share of the stories that get a cluster although they need none. */
const CLUSTER_SHARE = 0.1;
const LOSS_RATES = [0, 0.002, 0.02];
const STALLS_MS_MAX = [0, 0, 20, 300];
/** The share of the actions that race with responses. */
const RACE_SHARES = [0, 0.3, 0.8];
/** A response leads to the next request within about so many messages. */
const MESSAGES_PER_ROUND = 12;
const SECOND_DISRUPTION_SHARE = 0.25;

export class Faults {
  private readonly simulation: Surroundings;
  private readonly trace: Trace;
  private readonly raceShare: number;

  constructor(simulation: Surroundings, trace: Trace) {
    this.simulation = simulation;
    this.trace = trace;
    this.raceShare = simulation.random.pick(RACE_SHARES);
  }

  async deploy(story: Story, env: Environment): Promise<Deployment> {
    const { simulation } = this;
    const { random } = simulation;
    const isCluster = random.chance(CLUSTER_SHARE) || needsCluster(story) || !!story.hasCanary;
    // If the canary's worker were given up, its tasks would rightly move to the other version.
    const lossRate = isCluster && !story.hasCanary ? random.pick(LOSS_RATES) : 0;
    const stallMsMax = random.pick(STALLS_MS_MAX);
    const deployment = isCluster
      ? new SimulatedCluster(simulation, env, lossRate)
      : new SimulatedServer(simulation, env);
    await deployment.start();
    if (story.hasCanary && deployment instanceof SimulatedCluster) await deployment.startCanary();
    this.trace.note(`simulates ${JSON.stringify({ isCluster, lossRate, stallMsMax })}`);
    if (stallMsMax > 0) void this.stallProcesses(deployment, stallMsMax);
    return deployment;
  }

  /** Ends with the simulation. The people and the world have a process too. */
  private async stallProcesses({ processes }: SimulatedDeployment, msMax: number): Promise<never> {
    const { random } = this.simulation;
    for (;;) {
      await sleep(random.between(0, 4 * msMax));
      random.pick([getProcess(), ...processes.values()]).stall(random.between(0, msMax));
    }
  }

  /**
   * A script's action comes while the world holds back a response, so Triad is at rest. This lets
   * responses go first, so that the action meets Triad at any point of the work that follows.
   */
  async raceWithResponses({ world: { gate } }: Play): Promise<void> {
    const { simulation } = this;
    const { random } = simulation;
    if (!gate.isHolding || !random.chance(this.raceShare)) return;

    gate.allow(1);
    for (let left = random.integer(0, MESSAGES_PER_ROUND); left > 0; left--)
      await new Promise<void>((resolve) => new Mailbox().post(simulation.drawLatencyMs(), resolve));
  }

  /** Sometimes the disruption comes again, while Triad recovers from the first one. */
  async disrupt(play: Play, disruptOnce: () => Promise<void>): Promise<void> {
    await disruptOnce();
    if (!this.simulation.random.chance(SECOND_DISRUPTION_SHARE)) return;

    await this.raceWithResponses(play);
    this.trace.note("the disruption comes again");
    await disruptOnce();
  }
}
