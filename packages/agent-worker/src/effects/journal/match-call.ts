/**
 * Handles a call in a step that has run before. It finds the call's record, lets the checks for
 * changed code review that match, and then replays, repeats or makes the call.
 *
 * The step's run can end during any wait here. The call then returns `never()`.
 */

import type { EffectOutcome } from "@triad/protocol";
import { type CallTraits, describeCall } from "../match/call-traits.ts";
import { decideCall, type Match } from "../match/decide-call.ts";
import { isUsable } from "../match/recorded-history.ts";
import type { CallOrigin } from "../match/replay.ts";
import { orderedCall } from "../order/call-order.ts";
import { never } from "../order/phase.ts";
import { createPolicy } from "../policy.ts";
import { askAfterUndo } from "./ask-after-undo.ts";
import type { CallResults } from "./call-results.ts";
import { startCall } from "./call-runner.ts";
import type { PendingCall } from "./effect-log.ts";
import type { StepJournal } from "./ports.ts";

export async function matchCall(
  results: CallResults,
  unmatched: PendingCall,
  origin: CallOrigin,
  caller: "code" | "undo",
): Promise<unknown> {
  const { stepRun } = results;
  const { phase, activity } = stepRun;
  const replay = stepRun.requireReplay();
  if (replay.loading !== undefined) await replay.loading;
  if (phase.gate !== undefined) await phase.gate;
  if (phase.isOver) return never();

  const call = describeCall(unmatched);
  const { sought } = unmatched.input;
  let found = replay.find({ call, input: unmatched.input, position: origin.position });
  if (found === "unsure") {
    // Other branches of the code first claim the records that match exactly.
    await activity.untilIdleAfterTools(
      "match",
      () => !phase.isOver && replay.expectsClaim(call.name),
    );
    if (phase.isOver) return never();
    found = replay.matchChangedInput(call, sought, origin);
  }
  const { match, input } =
    caller === "undo"
      ? { match: found, input: unmatched.input }
      : replay.review(call, unmatched.input, found, origin);
  const matched = { results, pending: { ...unmatched, input }, call, origin, caller };
  const { guard } = replay;
  if (guard === undefined || typeof match !== "string" || stepRun.hasMismatch)
    return runAfterUnmatchedCalls(matched, match);

  // After a deployment, the guard holds back a new write that may duplicate a recorded one, until
  // all other branches have claimed their records.
  const newCall = { call, input, found: match, ...origin };
  if (!guard.mustHold(newCall)) return runAfterUnmatchedCalls(matched, match);
  await (replay.chatGuard?.awaitOtherBranches(newCall) ?? activity.untilIdleTogether("write"));
  if (phase.isOver) return never();
  phase.throwIfAborted();
  const verdict = guard.decide(newCall);
  return verdict === "skip" ? runMatched(skip(matched), "new") : runMatched(matched, verdict);
}

interface MatchedCall {
  readonly results: CallResults;
  readonly pending: PendingCall;
  readonly call: CallTraits;
  readonly origin: CallOrigin;
  readonly caller: "code" | "undo";
}

/**
 * Delays a tool until the other calls have found their records. For example, tool A adds its receipt
 * to `facts.cart`, and a deployment has changed its payment. If tool B ran before that payment is
 * matched, B would record a cart without the receipt, and each later replay would lose it.
 */
function runAfterUnmatchedCalls(matched: MatchedCall, match: Match): Promise<unknown> {
  const { results, pending, call } = matched;
  const { activity, phase, undoing, hasMismatch } = results.stepRun;
  const replay = results.stepRun.requireReplay();
  const isReplayOnly = (): boolean => undoing !== undefined || replay.guard?.isInDryRun === true;
  const isOrderedTool = "ordered" in pending.call && pending.call.ordered !== undefined;
  const willRun =
    !hasMismatch && !isReplayOnly() && (typeof match === "string" || !isUsable(match));
  if (!isOrderedTool || !willRun || !activity.hasUnmatchedCalls) return runMatched(matched, match);

  return activity.untilIdleTogether("facts").then(() => {
    if (phase.isOver) return never();
    phase.throwIfAborted();
    if (!isReplayOnly()) replay.check(call);
    return runMatched(matched, match);
  });
}

/** Continues once the search for the call's record is over, and updates the replay's progress. */
function runMatched(matched: MatchedCall, match: Match): Promise<unknown> {
  const { results, pending, call, origin } = matched;
  const replay = results.stepRun.requireReplay();
  const { progress, guard, choices } = replay;
  replay.noteCall({ call, input: pending.input, position: origin.position }, match);
  // An operator has skipped this effect, but a crash may have come before its outcome was recorded.
  const isSkipped = typeof match !== "string" && match.kind === "note" && call.kind === "effect";
  const result =
    guard?.isInDryRun === true
      ? runDry(
          matched,
          match,
          guard.continueDryRun({ call, input: pending.input, ...origin }, match),
        )
      : decideAndRun(isSkipped ? skip(matched) : matched, match);
  if (!progress.hasOtherVersions && choices === undefined) return result;

  const trackResult = (): void => progress.noteResult(call, match, origin.isBeforeSuspension);
  // The caller gets the same promise, and with it the error.
  result.then((value) => {
    if (call.kind === "model") choices?.addResponse(value);
    trackResult();
  }, trackResult);
  return result;
}

/** Handles a call during the dry run of match/write-guard.ts. Nothing is really called. */
async function runDry(
  { results, pending }: MatchedCall,
  match: Match,
  continues: boolean,
): Promise<unknown> {
  const { stepRun } = results;
  if (continues && typeof match === "string")
    return pending.call.kind === "agent" ? { output: "", facts: {} } : undefined;

  if (typeof match !== "string") {
    stepRun.queue.noteReached(match.n);
    if (continues && match.outcome) return results.replay(match, match.outcome, pending);
  }
  await stepRun.activity.untilIdleTogether("write");
  stepRun.phase.throwIfAborted();
  return stepRun.exitOnMismatch();
}

async function decideAndRun(
  { results, pending, call, caller }: MatchedCall,
  match: Match,
): Promise<unknown> {
  const { stepRun } = results;
  const { dispatch, activity, queue, undoing, ports } = stepRun;
  if (stepRun.hasMismatch) {
    // Other branches first reclaim their tentatively matched records, so that one more run is enough.
    await activity.untilIdle("match");
    return stepRun.exitOnMismatch();
  }

  activity.noteActivity();
  if (caller === "code" && undoing?.stopsAt(pending, match) === true) {
    orderedCall.getStore()?.stopBlocking();
    return never();
  }

  const decision = decideCall(call, match, {
    sought: pending.input.sought,
    matcher: stepRun.requireReplay().matcher,
    attempt: dispatch.attempt,
    isUndoing: undoing !== undefined,
  });
  if (typeof match !== "string") queue.noteReached(match.n);
  ports.onProgress?.(typeof match === "string" ? "new" : "recorded");
  if ("record" in decision && decision.record !== match) queue.noteReached(decision.record.n);

  const undoneAt =
    decision.kind === "replay" && !undoing ? decision.record.followsUndoAt : undefined;
  if (decision.kind === "replay" && undoneAt !== undefined) {
    const isRepeated = await askAfterUndo(stepRun.journal as StepJournal, call.name, undoneAt);
    if (isRepeated)
      return startCall(results, pending, { kind: "callAgain", record: decision.record });
    return startCall(results, pending, { ...decision, outcome: markOverwritten(decision.outcome) });
  }
  return startCall(results, pending, decision);
}

/**
 * A kept call has computed some facts from the changes of other calls, which were undone and made
 * again since. Its values replace the new ones, so its model is told.
 */
function markOverwritten(outcome: EffectOutcome): EffectOutcome {
  if (outcome.kind !== "returned" || outcome.overwritten === undefined) return outcome;
  const builtOnCalls = (outcome.readFacts ?? []).filter(({ digest }) => digest === undefined);
  const names = [...outcome.overwritten, ...builtOnCalls.map(({ name }) => name)];
  return { ...outcome, overwritten: [...new Set(names)] };
}

/** A skipped effect is recorded as a note with its name and input, so every replay finds it. */
function skip(matched: MatchedCall): MatchedCall {
  const { call, input } = matched.pending;
  const note = { kind: "note", name: call.name, input: call.input } as const;
  const policy = createPolicy(note, matched.results.stepRun.ports);
  const pending = { call: note, policy, input, invoke: () => undefined };
  return { ...matched, pending, call: describeCall(pending) };
}
