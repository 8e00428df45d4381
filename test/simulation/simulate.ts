/** Plays one story in a simulation of its own. The seed decides everything that the script leaves open. */
import "./runtime/globals.ts";
import { inspect } from "node:util";
import { TraceHash } from "@triad/testkit";
import type { Environment } from "../stories/deployments.ts";
import { listInternalErrors } from "../stories/invariants/accounts.ts";
import type { Play } from "../stories/play.ts";
import type { PlayHooks } from "../stories/play-story.ts";
import { describePlay } from "../stories/report.ts";
import { findDisruption, type Story } from "../stories/script/story.ts";
import { Site } from "../stories/site.ts";
import { type Moment, type Rule, Trace } from "../stories/trace.ts";
import { Faults } from "./faults.ts";
import { Simulation } from "./runtime/simulation.ts";
import { freeSockets, resetDispatcher } from "./runtime/sockets.ts";

interface Settings {
  /** Further variables for the workers. */
  readonly env: Environment;
}

export interface Order extends Settings {
  readonly story: Story;
  readonly seed: number;
  /** Whether the report has all that the model has read. */
  readonly showsRequests?: boolean;
}

export interface Outcome {
  /** The story as it was ordered. */
  readonly story: Story;
  /** The rules that were broken. */
  readonly rules: readonly Rule[];
  /** The story, its trace, and what its processes have logged. */
  readonly report: string;
  /** 16 hex digits. */
  readonly hash: string;
}

/** Each line has its virtual time. The hash also covers the number of events before each line. */
class TimedTrace extends Trace {
  readonly hash: TraceHash;
  private readonly simulation: Simulation;

  constructor(simulation: Simulation, hash = new TraceHash()) {
    super();
    this.simulation = simulation;
    this.hash = hash;
  }

  override branch(): Trace {
    return new TimedTrace(this.simulation, this.hash);
  }

  override note(line: string): Moment {
    const { nowMs, steps } = this.simulation.queue;
    this.hash.add(`${nowMs} ${steps} ${line}`);
    return super.note(`${(nowMs / 1_000).toFixed(4).padStart(8)} ${line}`);
  }
}

export async function simulate(order: Order): Promise<Outcome> {
  const { story, seed, showsRequests } = order;
  resetDispatcher();
  const simulation = new Simulation(seed);
  const trace = new TimedTrace(simulation);
  const play = await simulation
    .run(() => playInSimulation(story, simulation, trace, order))
    .catch((error: unknown) => void trace.fail("progress/crash", inspect(error)));
  const log = simulation.log.join("");
  for (const line of listInternalErrors(log)) trace.fail("accounts/internal-error", line);
  trace.note("the story is over");
  const hash = trace.hash.value().slice(0, 16);
  const report = `${describePlay(play ?? { story, trace }, showsRequests)}\n${log}`;
  const outcome = { story, rules: [...trace.violations.keys()], report, hash };
  freeSockets(simulation);
  return outcome;
}

async function playInSimulation(
  story: Story,
  simulation: Simulation,
  trace: Trace,
  { env }: Settings,
): Promise<Play> {
  const faults = new Faults(simulation, trace);
  const site = await Site.open(story, (teamEnv) => faults.deploy(story, { ...env, ...teamEnv }));
  const how = findDisruption(story);
  if (how !== undefined) await site.prepare(how);
  const hooks: PlayHooks = {
    disrupt: (play) => faults.disrupt(play, () => site.disrupt(how!)),
    beforeAction: (play) => faults.raceWithResponses(play),
  };
  return site.play(story, hooks, trace);
}
