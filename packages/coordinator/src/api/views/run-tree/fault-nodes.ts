/**
 * Builds the nodes of a run's tree for faults that have no call of their own: crashes, failed
 * attempts, and failures that left no record in their step.
 */
import { calledName, isAgentsDeed, plural } from "@triad/protocol";
import type {
  CrashRecord,
  EffectRecord,
  FailureRecord,
  TryRecord,
} from "../../../rules/state/records/effect-records.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import { beginning } from "../tasks/task-row.ts";
import type { TreeNode } from "./nodes.ts";
import type { StepPart } from "./step-parts.ts";

const isCall = ({ kind }: TreeNode): boolean =>
  kind === "model" || kind === "tool" || kind === "agent" || kind === "task";

const endedBeforeCrash = (node: TreeNode, crashedAt: number): boolean =>
  isCall(node) && node.endedAt !== undefined && node.endedAt <= crashedAt;

/**
 * Whether the call was under way at a crash, and a replay has made it again. Each run of a step has
 * a higher `fence` than the run before.
 */
export function isRepeated(
  { kind, state, startedAt }: TreeNode,
  { fence, who, round }: EffectRecord,
  crashes: readonly CrashRecord[],
): boolean {
  // A replay may instead report an unknown outcome, or ask a person (`who`) what has happened.
  // `round` counts the repeats under a new idempotency key.
  const wasNotRerun =
    state === "waiting" || state === "unknown" || (who !== undefined && round === 0);
  if (wasNotRerun || (kind !== "model" && kind !== "tool" && kind !== "undo")) return false;
  return crashes.some((crash) => startedAt <= crash.at && fence > crash.fence);
}

/** The node of a crash, which lasts until a worker runs the step again. */
export function createCrashNode(
  { at, lost, worker, fence }: CrashRecord,
  { place, starts, endedAt }: StepPart,
): TreeNode {
  const nextRun = starts.find((start) => start.fence > fence);
  const cause = lost === "worker" ? `worker ${worker} was lost` : `a thread of ${worker} died`;
  const resumedAt = nextRun?.at ?? endedAt;
  return {
    kind: "crash",
    name: "crash",
    text: nextRun === undefined ? cause : `${cause}; resumed on ${nextRun.worker}`,
    state: resumedAt === undefined ? "waiting" : "done",
    place,
    startedAt: at,
    endedAt: resumedAt,
    failures: 0,
  };
}

/**
 * Marks the calls that had their results before a crash, and so were not repeated. Each crash's
 * node gets their count.
 */
export function markKeptCalls(nodes: readonly TreeNode[]): readonly TreeNode[] {
  const lastCrash = nodes.findLast(({ kind }) => kind === "crash");
  if (lastCrash === undefined) return nodes;
  return nodes.map((node) => {
    if (node.kind === "crash") {
      const savedCount = nodes.filter((call) => endedBeforeCrash(call, node.startedAt)).length;
      return savedCount === 0
        ? node
        : { ...node, note: `${plural(savedCount, "call")} not repeated` };
    }
    return endedBeforeCrash(node, lastCrash.startedAt)
      ? { ...node, afterCrash: node.afterCrash ?? "kept" }
      : node;
  });
}

/**
 * A call that has failed during an outage is made again by a later run of the same attempt. No
 * failed attempt stands for such a try, so this moves it to the call's own retries.
 */
export function moveOutageTries(
  effect: EffectRecord,
  failures: readonly FailureRecord[],
): EffectRecord {
  const { earlierTries = [], tries = [], ...rest } = effect;
  const moved = earlierTries.filter(
    (one) => one.state === "failed" && !failures.some(({ endedAt }) => isInBackoff(endedAt, one)),
  );
  if (moved.length === 0) return effect;
  const others = earlierTries.filter((one) => !moved.includes(one));
  return {
    ...rest,
    tries: [...moved, ...tries],
    ...(others.length > 0 && { earlierTries: others }),
  };
}

/** Whether the time lies between the end of a try and its retry. */
export const isInBackoff = (at: number, { endedAt, retryAt }: TryRecord): boolean =>
  endedAt <= at && at <= retryAt;

/** Whether this call's error has ended the attempt. */
export const hasEndedAttempt = (
  { attempt: effectAttempt, outcome }: EffectRecord,
  { attempt, error }: FailureRecord,
): boolean =>
  effectAttempt === attempt &&
  outcome?.kind === "threw" &&
  error.message.includes(outcome.error.message);

/**
 * @param effects the effects of the attempt's step. If one of them has ended the attempt, the
 *   failure is counted there and not here
 */
export function createAttemptNode(
  failure: FailureRecord,
  part: StepPart,
  effects: readonly EffectRecord[],
): TreeNode {
  const { attempt, agent, endedAt, error } = failure;
  const isCausedByCall = effects.some((effect) => hasEndedAttempt(effect, failure));
  // Finds the agent's own tool call that caused the failure. A call that each attempt repeats has
  // only its last record, so later attempts count too.
  const tool = effects.find(
    (effect) =>
      isAgentsDeed(effect) &&
      effect.attempt >= attempt &&
      effect.outcome?.kind === "threw" &&
      error.message.includes(effect.outcome.error.message),
  );
  return {
    kind: "attempt",
    note: tool && `in ${calledName(tool)}`,
    name: agent === part.agent ? `attempt ${attempt}` : `attempt ${attempt} of ${agent}`,
    text: beginning(error.message),
    state: "failed",
    place: part.place,
    startedAt: endedAt,
    endedAt,
    failures: isCausedByCall ? 0 : 1,
  };
}

/**
 * Some failures leave no failed record in their step: a model for which a fallback answered, a try
 * during an outage, or a call with an invalid input. The task knows the last one of each name.
 * @param shown the other nodes of the part
 */
export function listHiddenFailures(
  { failedCalls = [] }: TaskRecord,
  part: StepPart,
  shown: readonly TreeNode[],
): readonly TreeNode[] {
  const { place, startedAt } = part;
  const isShown = (name: string): boolean =>
    shown.some(
      (node) =>
        node.kind === "attempt" ||
        (node.failures > 0 && (node.name === name || node.note === `in the tool ${name}`)),
    );
  return failedCalls
    .filter(
      ({ step, agent, name }) => step === place.step && agent === part.agent && !isShown(name),
    )
    .map(({ kind, name, error, count }) => ({
      kind,
      name,
      text: beginning(error),
      state: "failed",
      place,
      startedAt,
      endedAt: startedAt,
      failures: 1,
      note: count > 1 ? `the last of ${count} failures in this task` : undefined,
    }));
}
