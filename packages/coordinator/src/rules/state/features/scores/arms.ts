/**
 * An agent may try variants of its prompt, and learns which scores best. This is a multi-armed
 * bandit: an arm holds the scores and costs of one variant. This file reads and updates the arms,
 * and stops and starts variants. draws.ts chooses among them.
 *
 * An arm's `gain` is how much the agent believes that the variant helps. Agents with the same
 * team-wide variant are neighbours: each publishes its gains as opinions, and is pulled towards
 * those of the others. AS_WRITTEN is the baseline, the unchanged prompt.
 */
import {
  AS_WRITTEN,
  type CommandResult,
  type SetVariant,
  VARIANTS_MAX,
  type VariantManifest,
  type VariantsManifest,
} from "@triad/protocol";
import { advanced, type Belief } from "../../../variants/beliefs.ts";
import { type Evidence, NO_EVIDENCE } from "../../../variants/evidence.ts";
import { findScoreStopReason } from "../../../variants/stop-rule.ts";
import { keys } from "../../records/keys.ts";
import type { Arm, OpinionsRecord, VariantsRecord } from "../../records/score-records.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { appendClusterHistory } from "../../store/history.ts";
import type { StateReader } from "../../store/state-reader.ts";

/** Enough for two versions, so that a rollback finds what was learned. */
const ARMS_KEPT = 2 * (VARIANTS_MAX + 1);
/** More opinions would add nothing, because all neighbours together count as only 8 scores. */
const OPINIONS_KEPT = 32;

export function readVariants(tx: StateReader, agent: string): VariantsRecord {
  return (
    tx.get(keys.variants(agent)) ?? {
      arms: [],
      conversations: 0,
      history: [],
    }
  );
}

const readOpinions = (tx: StateReader): OpinionsRecord["opinions"] =>
  tx.get(keys.opinions)?.opinions ?? [];

export const matchesVariant = (arm: Arm, { name, id }: VariantManifest): boolean =>
  arm.name === name && arm.id === id;

/**
 * Returns an arm for each declared variant, in order. A new one is stamped with the command's
 * number, `seq`.
 */
export function listArms(
  { arms }: VariantsRecord,
  { list }: VariantsManifest,
  seq: number,
): readonly Arm[] {
  return list.map(
    (declared) => arms.find((arm) => matchesVariant(arm, declared)) ?? createArm(declared, seq),
  );
}

function createArm({ name, id }: Pick<Arm, "name" | "id">, since: number): Arm {
  return {
    name,
    id,
    since,
    evidence: NO_EVIDENCE,
    gain: 0,
    conversations: 0,
    costUsd: 0,
    serviceMs: 0,
  };
}

/** The record with these arms in place of their earlier states. */
export function replaceArms(record: VariantsRecord, arms: readonly Arm[]): VariantsRecord {
  const others = record.arms.filter(
    (known) => !arms.some(({ name, id }) => name === known.name && id === known.id),
  );
  return { ...record, arms: [...others, ...arms].slice(-ARMS_KEPT) };
}

/** @param arms as `listArms` returns them */
export function computeBeliefs(
  tx: StateReader,
  agent: string,
  { list }: VariantsManifest,
  arms: readonly Arm[],
): readonly Belief[] {
  // `shared` identifies a team-wide variant. An agent's own variants have none.
  const neighbourBeliefs =
    list[0]?.shared === undefined
      ? []
      : readOpinions(tx).flatMap(([by, beliefs]) => (by === agent ? [] : beliefs));
  return arms.map(({ evidence, gain, stopped }, k) => {
    let [totalScores, weightedGains] = [0, 0];
    for (const [shared, scoreCount, theirGain] of neighbourBeliefs) {
      if (shared !== list[k]?.shared) continue;
      totalScores += scoreCount;
      weightedGains += scoreCount * theirGain;
    }
    return {
      evidence,
      gain,
      isStopped: stopped !== undefined,
      neighbours: [totalScores, weightedGains],
    };
  });
}

/** Moves each arm's gain towards its measured scores and the neighbours' opinions. */
export function advanceArms(
  tx: StateReader,
  agent: string,
  declared: VariantsManifest,
  arms: readonly Arm[],
): readonly Arm[] {
  const gains = advanced(computeBeliefs(tx, agent, declared, arms));
  return arms.map((arm, k) => ({ ...arm, gain: gains[k] ?? 0 }));
}

/**
 * The declaration that has this arm: that of the current version, or else of another one that runs.
 */
export function findDeclaration(
  tx: StateReader,
  agent: string,
  arm: Arm,
): VariantsManifest | undefined {
  const hasArm = (declared: VariantsManifest | undefined): boolean =>
    declared?.list.some((one) => matchesVariant(arm, one)) === true;
  const current = tx.agent(agent)?.manifest.variants;
  if (hasArm(current)) return current;
  return tx
    .versions()
    .map(({ id }) => tx.versionAgent(id, agent)?.manifest.variants)
    .find(hasArm);
}

/**
 * An arm has new evidence. The agent's beliefs move, its neighbours hear of them, and variants that
 * do harm are stopped.
 */
export function learnVariant(app: Application, agent: string, arm: Arm, evidence: Evidence): void {
  const { tx } = app;
  const record = replaceArms(readVariants(tx, agent), [{ ...arm, evidence }]);
  const declared = findDeclaration(tx, agent, arm);
  if (declared === undefined) {
    tx.put(keys.variants(agent), record);
    return;
  }
  const arms = advanceArms(tx, agent, declared, listArms(record, declared, app.seq));
  const baselineEvidence = arms[0]?.evidence ?? NO_EVIDENCE;
  // Harm is measured against the baseline, so a new score of the baseline rechecks every variant.
  const needsRecheck = (one: Arm): boolean => arm.name === AS_WRITTEN || one.name === arm.name;
  const checkedArms = arms.map((one) =>
    needsRecheck(one)
      ? applyStopReason(
          app,
          agent,
          one,
          findScoreStopReason(one.evidence, baselineEvidence, declared),
        )
      : one,
  );
  tx.put(keys.variants(agent), replaceArms(record, checkedArms));
  const beliefs = declared.list.flatMap(({ shared }, k) =>
    shared === undefined
      ? []
      : [[shared, arms[k]?.evidence.count ?? 0, arms[k]?.gain ?? 0] as const],
  );
  if (beliefs.length === 0) return;
  const others = readOpinions(tx).filter(([by]) => by !== agent);
  tx.put(keys.opinions, { opinions: [...others.slice(1 - OPINIONS_KEPT), [agent, beliefs]] });
}

/**
 * Returns the arm as stopped, if there is a reason. The baseline is never stopped. The caller
 * stores the result.
 */
export function applyStopReason(
  app: Application,
  agent: string,
  arm: Arm,
  reason: string | undefined,
): Arm {
  if (reason === undefined || arm.stopped !== undefined || arm.name === AS_WRITTEN) return arm;
  appendClusterHistory(app, {
    kind: "variantStopped",
    of: `${arm.name} of ${agent}`,
    detail: reason,
  });
  app.emit({ kind: "variantStopped", agent, variant: arm.name, reason });
  return { ...arm, stopped: { at: app.at, reason } };
}

export function setVariant(
  app: Application,
  { agent, variant, runs: shouldRun }: SetVariant,
): CommandResult {
  const { tx } = app;
  if (tx.agent(agent) === undefined)
    return refuseCommand("TRIAD_AGENT_UNKNOWN", `the team has no agent "${agent}"`);
  const declared = tx.agent(agent)?.manifest.variants;
  const record = readVariants(tx, agent);
  const arm = declared && listArms(record, declared, app.seq).find(({ name }) => name === variant);
  if (arm === undefined)
    return refuseCommand("TRIAD_VARIANT_NOT_FOUND", `agent "${agent}" has no variant "${variant}"`);
  if (variant === AS_WRITTEN && !shouldRun)
    return refuseCommand("TRIAD_BAD_REQUEST", "the prompt as written can't be stopped");
  const isRunning = arm.stopped === undefined;
  if (shouldRun === isRunning) return { outcome: "duplicate" };
  if (shouldRun)
    appendClusterHistory(app, { kind: "variantStarted", of: `${variant} of ${agent}` });
  // A restarted variant gets a new arm, because its old scores would stop it again at once.
  const changed = shouldRun
    ? createArm(arm, app.seq)
    : applyStopReason(app, agent, arm, "a person asked for it");
  tx.put(keys.variants(agent), replaceArms(record, [changed]));
  return ok;
}

/** Call this when the agent has left the team. */
export function forgetVariants({ tx }: Application, agent: string): void {
  if (tx.get(keys.variants(agent)) === undefined) return;
  tx.remove(keys.variants(agent));
  const opinions = readOpinions(tx);
  if (opinions.length > 0)
    tx.put(keys.opinions, { opinions: opinions.filter(([by]) => by !== agent) });
}
