/**
 * Computes the negotiation of a task: the consensus of its agents' context vectors, and how far
 * they agree after each step. It is only for display and metrics, so it is computed when the task
 * is read, by replaying its steps. The results for recently read tasks are cached, so reading a
 * task again costs only its new steps.
 */

import { CONTEXT_DIM, floatsFromBytes } from "@triad/protocol";
import { ExpiringMap } from "@triad/protocol/internal";
import { evidenceOf, NegotiatingTeam } from "@triad/protocol/negotiation";
import type { AgentRecord, StepRecord } from "../../rules/state/records/records.ts";
import { toEventText } from "../../rules/state/store/bodies.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { Pace } from "./pace.ts";

export type AgreedStep = StepRecord & { readonly agreement: number };

/** A task's negotiation after its first steps. */
export interface Negotiated {
  readonly team: NegotiatingTeam;
  /** The agreement after each of these steps. */
  readonly agreements: number[];
  /**
   * The last step's fence. Fences are unique, so this tells whether the steps were undone since, or
   * the task's id was used again.
   */
  fence: number | undefined;
  /** Of the last step. See protocol/src/negotiation/secant.ts. */
  secantSquare: number;
  /** Why the last step's transition was rejected. */
  rejected: string | null;
}

const CACHE_BYTES = 4 * 1024 * 1024;
const ENTRY_BYTES = 512;
/** Replaying a step takes at most as long as reading a text of this length. */
const STEP_COST = 32 * 1024;

export class Negotiations {
  private readonly state: Pick<StateReader, "step">;
  private readonly cache = new ExpiringMap<Negotiated>(CACHE_BYTES);
  /** By the fences of their steps. */
  private readonly profiles = new ExpiringMap<Float32Array>(CACHE_BYTES);

  constructor(state: Pick<StateReader, "step">) {
    this.state = state;
  }

  /** @param steps committed steps of the task, in order */
  async agreed(task: string, steps: readonly StepRecord[]): Promise<readonly AgreedStep[]> {
    const last = steps.at(-1)?.n ?? 0;
    // The first step has one agent, which agrees with itself.
    const agreements = last > 1 ? (await this.after(task, last, steps)).agreements : [];
    return steps.map((step) => ({
      ...step,
      agreement: step.agreement ?? agreements[step.n - 1] ?? 1,
    }));
  }

  /**
   * Replays at least the steps up to `last`, as far as they still exist.
   * @param read steps that the caller has read already
   */
  async after(task: string, last: number, read: readonly StepRecord[] = []): Promise<Negotiated> {
    const stepAt = (n: number): StepRecord | undefined =>
      read[n - 1]?.n === n ? read[n - 1] : this.state.step(task, n);
    const cached = this.cache.get(task);
    // Taken out of the cache, so that no other reader changes it while this one yields.
    this.cache.delete(task);
    const negotiated: Negotiated =
      cached !== undefined && stepAt(cached.agreements.length)?.fences[0] === cached.fence
        ? cached
        : {
            team: new NegotiatingTeam(),
            agreements: [],
            fence: undefined,
            secantSquare: 0,
            rejected: null,
          };
    const pace = new Pace();
    for (let n = negotiated.agreements.length + 1; n <= last; n++) {
      const step = stepAt(n);
      if (step === undefined) return negotiated;
      replay(negotiated, step);
      if (pace.shouldYield(step.outcome === "continue" ? 0 : STEP_COST)) await pace.yield();
    }
    this.cache.set(
      task,
      negotiated,
      ENTRY_BYTES + negotiated.team.bytes + 8 * negotiated.agreements.length,
    );
    return negotiated;
  }

  /**
   * The mean evidence of each agent's latest steps that still exist. An agent without steps at
   * feature level 2 has the profile that was stored.
   */
  async profilesOf(agents: readonly AgentRecord[]): Promise<readonly Float32Array[]> {
    const profiles: Float32Array[] = [];
    const pace = new Pace();
    for (const { manifest, profile, latest } of agents) {
      const steps = (latest ?? [])
        .flatMap(([task, n]) => this.state.step(task, n) ?? [])
        .filter(({ agent }) => agent === manifest.name);
      profiles.push(latest === undefined ? floatsFromBytes(profile) : this.computeProfile(steps));
      if (pace.shouldYield(steps.length * STEP_COST)) await pace.yield();
    }
    return profiles;
  }

  private computeProfile(steps: readonly StepRecord[]): Float32Array {
    const fences = steps.map(({ fences }) => fences[0]).join();
    const profile = this.profiles.get(fences) ?? meanEvidence(steps);
    this.profiles.set(fences, profile, ENTRY_BYTES + profile.byteLength);
    return profile;
  }
}

/**
 * A step from before feature level 2 has no terms. Its agreement is stored, and the negotiation
 * begins after it. A round has no output, so it moves nothing.
 */
function replay(negotiated: Negotiated, step: StepRecord): void {
  const { agent, facts, terms, fences, agreement } = step;
  const isRound = step.outcome === "continue";
  const move =
    terms === undefined || isRound
      ? undefined
      : negotiated.team.step(agent, readStepText(step), facts, terms);
  negotiated.agreements.push(
    agreement ?? (isRound ? (negotiated.agreements.at(-1) ?? 1) : negotiated.team.agreement),
  );
  negotiated.fence = fences[0];
  negotiated.secantSquare = move?.secantSquare ?? 0;
  negotiated.rejected = move?.rejected ?? null;
}

/**
 * The text of the step's event. A step whose answers are joined has its output only in its members.
 */
function readStepText({ agent, output, members }: StepRecord): string {
  return toEventText(
    output === "" ? (members?.find((member) => member.agent === agent)?.output ?? "") : output,
  ).text;
}

/**
 * A step's evidence is the embedding of its facts, or else of its output. The mean is empty without
 * steps.
 */
function meanEvidence(steps: readonly StepRecord[]): Float32Array {
  const mean = new Float32Array(steps.length === 0 ? 0 : CONTEXT_DIM);
  for (const step of steps) {
    const evidence = evidenceOf(readStepText(step), step.facts);
    for (let k = 0; k < CONTEXT_DIM; k++) mean[k]! += evidence[k]! / steps.length;
  }
  return mean;
}
