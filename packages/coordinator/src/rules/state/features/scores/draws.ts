/**
 * Assigns conversations to an agent's prompt variants, as in an A/B test whose split follows the
 * scores. With shares of 0.8 and 0.2, one conversation in five draws the second variant. An arm
 * holds the statistics of one variant (arms.ts).
 *
 * A conversation draws when the agent first works in it, and keeps its variant unless that is
 * stopped. Subagent tasks use the conversation of their outermost caller. The random number is a
 * hash, so that all coordinators draw the same.
 */
import type { Assignment, StepFinished, VariantsManifest } from "@triad/protocol";
import { sharesOf } from "../../../variants/beliefs.ts";
import { findCostStopReason } from "../../../variants/stop-rule.ts";
import { hashToFraction } from "../../hash-to-fraction.ts";
import { keys } from "../../records/keys.ts";
import type { Member, TaskRecord } from "../../records/records.ts";
import {
  type Arm,
  NO_OUTCOME,
  NO_TRIAL,
  type SharePoint,
  type VariantDraw,
  type VariantsRecord,
} from "../../records/score-records.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { findVersionByWorkerId } from "../../store/version-lookup.ts";
import {
  advanceArms,
  applyStopReason,
  computeBeliefs,
  findDeclaration,
  listArms,
  readVariants,
  replaceArms,
} from "./arms.ts";

/** The most points in the history of the shares. At this limit, every second one is dropped. */
const HISTORY_MAX = 128;

/** `since` tells an arm from an earlier one of the same name, whose statistics were reset. */
const matchesArm = (draw: VariantDraw | undefined, { name, since }: Arm): boolean =>
  draw?.variant === name && draw.since === since;

/** The agent's variants in the version of the team that the chosen worker runs. */
function readDeclaredVariants(
  tx: StateReader,
  { agent, worker }: Assignment,
): VariantsManifest | undefined {
  const version = findVersionByWorkerId(tx, worker);
  const isCurrent = version === undefined || version === tx.rollout()?.current;
  return (isCurrent ? tx.agent(agent) : tx.versionAgent(version, agent))?.manifest.variants;
}

/** The variant for this run of the step. Undefined if the agent has none. */
export function chooseVariant(
  app: Application,
  task: TaskRecord,
  member: Member,
  pick: Assignment,
): string | undefined {
  const { tx } = app;
  const declared = task.isStaffTry ? undefined : readDeclaredVariants(tx, pick);
  if (declared === undefined) return undefined;
  const { agent } = pick;
  const root = findRootTask(tx, task);
  const arms = listArms(readVariants(tx, agent), declared, app.seq);
  // Draws are stored twice: in the task's outcome, for its scores, and in the conversation's trial.
  const outcome = tx.outcome(root.id) ?? NO_OUTCOME;
  const taskDraw = outcome.draws.find((draw) => draw.agent === agent);
  // A replay must send the same prompt as before, even if the variant was stopped meanwhile.
  const isReplay = member.start > 0 && member.because !== "retry";
  if (isReplay && arms.some(({ name }) => name === taskDraw?.variant)) return taskDraw?.variant;
  const trial = tx.conversationTrial(root.conversation) ?? NO_TRIAL;
  let draw = trial.draws.find((one) => one.agent === agent);
  if (
    draw === undefined ||
    !arms.some((arm) => matchesArm(draw, arm) && arm.stopped === undefined)
  ) {
    draw = drawVariant(
      app,
      agent,
      declared,
      arms,
      hashToFraction(`${root.conversation} ${agent} ${app.seq}`),
    );
    tx.put(keys.conversationTrial(root.conversation), {
      ...trial,
      draws: replaceDraw(trial.draws, draw),
    });
  }
  if (taskDraw?.variant !== draw.variant || taskDraw.since !== draw.since)
    tx.put(keys.outcome(root.id), { ...outcome, draws: replaceDraw(outcome.draws, draw) });
  return draw.variant;
}

const replaceDraw = (draws: readonly VariantDraw[], draw: VariantDraw): readonly VariantDraw[] => [
  ...draws.filter(({ agent }) => agent !== draw.agent),
  draw,
];

/** @param random uniform in [0, 1) */
function drawVariant(
  app: Application,
  agent: string,
  declared: VariantsManifest,
  storedArms: readonly Arm[],
  random: number,
): VariantDraw {
  const { tx } = app;
  // Other agents with the same variants may have learned something since this agent's last score.
  const arms = advanceArms(tx, agent, declared, storedArms);
  const shares = sharesOf(computeBeliefs(tx, agent, declared, arms));
  let cumulativeShare = 0;
  const drawnIndex = shares.findIndex((share) => {
    cumulativeShare += share;
    return random < cumulativeShare;
  });
  // By rounding, the shares may add up to less than `random`. The first arm is taken then.
  const chosen = arms[Math.max(0, drawnIndex)] as Arm;
  const updatedArms = arms.map((arm) =>
    arm === chosen ? { ...arm, conversations: arm.conversations + 1 } : arm,
  );
  const roundedShares = arms.map(
    ({ name }, i) => [name, Math.floor((shares[i] ?? 0) * 1000 + 0.5) / 1000] as const,
  );
  tx.put(
    keys.variants(agent),
    addSharePoint(replaceArms(readVariants(tx, agent), updatedArms), app.at, roundedShares),
  );
  return { agent, variant: chosen.name, since: chosen.since, from: declared.from };
}

function addSharePoint(record: VariantsRecord, at: number, shares: SharePoint[2]): VariantsRecord {
  const { conversations, history } = record;
  let conversationsPerPoint = 1;
  while (conversations >= conversationsPerPoint * HISTORY_MAX) conversationsPerPoint *= 2;
  const isDue = conversations % conversationsPerPoint === 0;
  const points = isDue
    ? [
        ...history.filter(([n]) => n % conversationsPerPoint === 0),
        [conversations, at, shares] as const,
      ]
    : history;
  return { ...record, conversations: conversations + 1, history: points };
}

/** Adds the cost and the time of a finished step to its variant. */
export function chargeVariant(
  app: Application,
  task: TaskRecord,
  { agent, variant }: Member,
  { usage, serviceMs }: StepFinished,
): void {
  const { tx } = app;
  if (variant === undefined || agent === null) return;
  const draw = tx.outcome(findRootTask(tx, task).id)?.draws.find((one) => one.agent === agent);
  const record = readVariants(tx, agent);
  const before = record.arms.find((arm) => matchesArm(draw, arm));
  if (before === undefined) return;
  const arm = {
    ...before,
    costUsd: before.costUsd + usage.costUsd,
    serviceMs: before.serviceMs + serviceMs,
  };
  const costStopReason = findCostStopReason(
    arm.costUsd,
    arm.conversations,
    findDeclaration(tx, agent, arm) ?? {},
  );
  tx.put(
    keys.variants(agent),
    replaceArms(record, [applyStopReason(app, agent, arm, costStopReason)]),
  );
}
