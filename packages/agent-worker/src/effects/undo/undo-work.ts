/**
 * Undoes what a step did. The `undo` functions are closures in the step's code, so the code is
 * replayed first: it gets its recorded results, and makes no new call. Then each undo runs as an
 * effect of its own, newest first.
 *
 * - In the end, each call with `undo` is undone, or was never made, or a person is asked about it.
 * - A call with an unknown outcome has no result to pass to its undo. With `sameKey`, it is
 *   repeated with its key to get that result. A person is asked instead if the repeat would get a
 *   new key, or if only the call's HTTP requests have shown that the outcome is unknown.
 * - The undo of a call with "ask" gets one try, because a service without idempotency keys for
 *   charges has none for refunds. After an error or a crash, an operator decides. So does an operator
 *   if an undo may have written without its own key.
 * - Each try of an undo may take the agent's whole timeout, or its call's timeout if that is
 *   longer.
 * - If the dispatch has `asksLater`, nobody is asked yet. The step runs again for its questions
 *   when the task has undone everything else (undo-passes.ts of the coordinator).
 * - If an operator answers "retry", the coordinator reopens the record of the failed undo, so the
 *   next run repeats it with the same key (failed-undos.ts of the coordinator).
 */

import { ASKED, cutWithMark, type Dispatch, limits, TriadError } from "@triad/protocol";
import { isQuestionOutcome, UNDO_BY_HAND } from "@triad/protocol/internal";
import { NonRetryableError } from "../../authoring/non-retryable-error.ts";
import { CLOCK } from "../../clock.ts";
import type { RecordedEffect } from "../../core/index.ts";
import { hasUnmarkedUnknownOutcome } from "../../stored/unmarked-records.ts";
import type { EffectCall, Invoke, QuestionCall } from "../call.ts";
import { callMarks, createMarks, markKeyRead } from "../call-marks.ts";
import { toStepFailure } from "../errors/step-failure.ts";
import { wasMade } from "../errors/thrown-error.ts";
import { createEffectKey, hashJson } from "../input/call-input.ts";
import { lacksResponse } from "../observe/keyless-writes.ts";
import { RequestWatch } from "../observe/request-watch.ts";
import type { CallPolicy, CallWithPolicy } from "../policy.ts";
import { hasUnknownTry, needsDecision } from "../stored.ts";

/** A call that the replay has reached. */
interface ReachedCall extends CallWithPolicy {
  readonly invoke: Invoke;
  delivered?: { readonly seq: number; readonly result: unknown };
}

/**
 * How long other branches of the code may take to reach their calls, once one has stopped at a call
 * without a record.
 */
const BRANCH_GRACE_MS = 1_000;
const AGENT_CALL = "call";

/** Makes a call that belongs to the undo, and not to the step's code. */
type RunCall = (call: EffectCall, invoke: Invoke) => Promise<unknown>;

export class UndoWork {
  /** Set if `asksLater` has postponed a question to a person. */
  hasQuestions = false;
  /** The calls about which a person must first say whether they were made. */
  private readonly postponedQuestions = new Set<number>();
  /** The calls whose undo has failed, and might succeed if an operator retries it. */
  private readonly retryable = new Set<number>();
  private readonly dispatch: Dispatch;
  private readonly keylessNames: ReadonlySet<string> | undefined;
  /** Newest first. */
  private readonly records: readonly RecordedEffect[];
  private readonly reachedCalls = new Map<number, ReachedCall>();
  /** The records that the replay must reach, and has not reached yet. */
  private readonly unreachedNumbers: Set<number>;
  private readonly allReached: PromiseWithResolvers<void> = Promise.withResolvers<void>();
  /** Resolves when a branch of the replayed code has reached a call that it must not get past. */
  private readonly replayStopped: PromiseWithResolvers<void> = Promise.withResolvers<void>();
  /** What the replay has thrown. */
  private replayError: string | undefined;
  private hasBegunUndos = false;

  constructor(dispatch: Dispatch, keylessNames?: ReadonlySet<string>) {
    this.keylessNames = keylessNames;
    const { effects = [], openEffects = [] } = dispatch;
    this.dispatch = dispatch;
    this.records = [...effects, ...openEffects].sort((a, b) => b.n - a.n);
    // To save a stopped answer, its code must get as far as it has been before.
    const isNeeded = ({ undo, kind, parent, isUndo }: RecordedEffect): boolean =>
      undo === true ||
      (dispatch.replaysAfterStop === true && kind !== "note" && parent === undefined && !isUndo);
    this.unreachedNumbers = new Set(this.records.filter(isNeeded).map(({ n }) => n));
    if (this.unreachedNumbers.size === 0) this.allReached.resolve();
  }

  /** Whether the replay has left out a model's response or a tool's call. */
  get lacksPartOfAnswer(): boolean {
    return this.records.some(
      ({ n, kind, parent }) =>
        (kind === "model" || kind === "tool") &&
        parent === undefined &&
        this.unreachedNumbers.has(n),
    );
  }

  /**
   * Notes that the replay has reached a call. Returns true if the code must not get past it,
   * because the call has no final outcome or the undos have begun.
   * @param match the call's record, if it has one
   */
  stopsAt({ call, policy, invoke }: ReachedCall, match: RecordedEffect | string): boolean {
    if (!this.hasBegunUndos && typeof match !== "string") {
      this.reachedCalls.set(match.n, { call, policy, invoke });
      if (this.unreachedNumbers.delete(match.n) && this.unreachedNumbers.size === 0)
        this.allReached.resolve();
      // With `ask`, a person says whether the call was made, and what it returned.
      const asksPerson =
        policy.undo !== undefined &&
        (policy.onUnknown.onDoubt === "ask" || match.question !== undefined);
      const isInBackoff = match.retryAt !== undefined || this.waitedForProvider(match);
      if (!isInBackoff && match.outcome !== undefined) return false;
      if (!isInBackoff && asksPerson) {
        if (this.dispatch.asksLater !== true) return false;
        this.postponedQuestions.add(match.n);
      }
    }
    this.replayStopped.resolve();
    return true;
  }

  /** The code of a stopped answer has never got the error of such a call. */
  private waitedForProvider({ n, outcome }: RecordedEffect): boolean {
    const { replaysAfterStop, effects = [] } = this.dispatch;
    if (replaysAfterStop !== true || outcome?.kind !== "threw") return false;
    return effects.some((record) => record.n === n && record.again === true);
  }

  /** The code gets the result of a call. */
  noteResult(n: number, seq: number, result: unknown): void {
    const reached = this.reachedCalls.get(n);
    if (reached !== undefined) reached.delivered = { seq, result };
  }

  /**
   * Resolves when the code has reached all calls with `undo`, or never will. Whether the code
   * returns or throws does not matter, because only its calls are undone.
   */
  async awaitReplay(code: unknown, timeoutMs: number): Promise<void> {
    using limit = startTimer(timeoutMs);
    const ended = Promise.resolve(code).catch((error: unknown) => {
      this.replayError = toStepFailure(error).error.message;
    });
    await Promise.race([this.allReached.promise, ended, limit.over, this.replayStopped.promise]);
    using grace = startTimer(BRANCH_GRACE_MS);
    await Promise.race([this.allReached.promise, ended, limit.over, grace.over]);
  }

  /**
   * Runs all undos, and asks a person about each call that could not be undone.
   */
  async undoAll(run: RunCall, timeoutMs: number): Promise<void> {
    this.hasBegunUndos = true;
    const questions: QuestionCall[] = [];
    const answeredQuestions = this.records.filter(
      ({ name, outcome }) => name === UNDO_BY_HAND && outcome?.kind === "returned",
    );
    const manualUndoDigests = new Set(answeredQuestions.map(({ inputDigest }) => inputDigest));
    const withoutUndo = new Set(this.dispatch.callsWithoutUndo);
    for (const record of this.records.filter(
      ({ n }) => !withoutUndo.has(n) && !this.postponedQuestions.has(n),
    )) {
      const { n, name } = record;
      // The id of the question about this call. The journal stores its hash as the question's
      // `inputDigest`.
      const id = record.attempt === 1 ? `${n}` : `${n} ${record.attempt}`;
      // After a deployment, the code may reach a call that an operator has already undone by hand.
      const isUndoneByHand = manualUndoDigests.size > 0 && manualUndoDigests.has(hashJson({ id }));
      if (isUndoneByHand) continue;

      const problem = await this.undo(record, run, timeoutMs);
      if (problem === undefined) continue;
      const remedy = this.retryable.has(n)
        ? 'Fix the cause and answer "retry" to run its undo again, or undo it yourself and answer "done".'
        : "Undo it yourself, and then say so.";
      const warning = this.hasLostTries(record)
        ? "Each earlier try had another key, and may have happened too. "
        : "";
      const question = `"${name}" (effect ${n}) could not be undone: ${problem}. ${warning}${remedy}`;
      questions.push({
        kind: "question",
        name: UNDO_BY_HAND,
        input: n,
        id,
        question: cutWithMark(question, limits.QUESTION_LENGTH_MAX),
        onDoubt: "ask",
      });
    }
    if (this.dispatch.asksLater === true) {
      this.hasQuestions = questions.length + this.postponedQuestions.size > 0;
      return;
    }
    await Promise.all(questions.map((question) => run(question, () => undefined)));
  }

  /**
   * Undoes one call. Returns undefined if it is undone or needs no undo, and otherwise the reason,
   * for the question to a person.
   *
   * A subagent undoes its own work. Any other undo needs two things: the `undo` function from the
   * replayed code, and the call's result. The early returns cover the cases in which one of them is
   * missing, and can't be obtained safely.
   */
  private async undo(
    record: RecordedEffect,
    run: RunCall,
    timeoutMs: number,
  ): Promise<string | undefined> {
    const reached = this.reachedCalls.get(record.n);
    const effect = identifyUndo(record, reached?.delivered?.seq ?? record.seq);
    const task = findCalledTask(record, reached);
    if (task !== undefined)
      return awaitUndoError(
        run(
          { ...effect, kind: "agent", order: { input: "undo", facts: {}, undoes: task } },
          () => undefined,
        ),
        true,
      );
    if (!this.needsUndo(record, reached?.policy)) return undefined;
    const undo = reached?.policy.undo;
    if (reached === undefined && this.replayError !== undefined) {
      return `the code does not make this call any more, and throws: ${this.replayError}`;
    }
    if (reached === undefined || undo === undefined)
      return "the code does not make this call any more, or has no `undo` for it";
    const { policy, invoke } = reached;
    // A tool that has caught a timeout has returned its error, and not the service's result.
    const hasCaughtError = hasUnknownTry(record) && policy.onUnknown.onDoubt === "sameKey";
    const delivered = hasCaughtError ? undefined : reached.delivered;
    if (record.outcome !== undefined && wasMade(record.outcome))
      return "it has happened, but its result could not be stored";
    if (hasUnknownTry(record) && isQuestionOutcome(record.outcome))
      return "an earlier try may have happened, and has no result";
    const { withoutResult, hasOneTry } = undo;
    const mayRepeat =
      withoutResult === "repeat" || (withoutResult === "repeatAfterCrash" && !record.outcome);
    // A cancellation may have come before the record that the call lacks its key.
    const isKeyless =
      record.isKeyless || (policy.onUnknown.needsKey && this.keylessNames?.has(record.name));
    if (delivered === undefined && (!mayRepeat || needsDecision(record) || isKeyless))
      return "it may have happened, and has no result";
    const callKey = record.key ?? createEffectKey(this.dispatch, record.n, record.round ?? 0);
    const limitMs = Math.max(timeoutMs, undo.timeoutMs);
    // The question about an interrupted undo suspends the step, so all other undos come first.
    const interrupted = this.findInterrupted(effect);
    if (this.dispatch.asksLater === true && interrupted && (hasOneTry || interrupted.isKeyless)) {
      this.postponedQuestions.add(record.n);
      return undefined;
    }
    const takesKey = undo.run.length > 1;
    const runTry = (code: () => unknown): Promise<unknown> => runWithTimeout(code, limitMs);
    let original: { readonly result: unknown } | undefined = delivered;
    const undoOnce = async (key: string): Promise<null> => {
      // Without a result, the call is first repeated with its idempotency key to get one.
      original ??= { result: await runTry(() => repeatForResult(invoke, callKey)) };
      const { result } = original;
      if (hasUnknownTry(record) && ASKED in Object(result))
        throw new NonRetryableError(
          "the repeat has only asked a question, but an earlier try may have happened",
        );
      if (takesKey) markKeyRead();
      await runTry(() => undo.run(result as never, key));
      return null;
    };
    const options = {
      onDoubt: hasOneTry ? "ask" : undefined,
      acquireSlot: policy.acquireSlot,
    } as const;
    const undone = run({ ...effect, kind: "effect", options, undoes: { key: callKey } }, undoOnce);
    const problem = await awaitUndoError(undone, false);
    if (problem !== undefined) this.retryable.add(record.n);
    if (hasOneTry || (!takesKey && delivered !== undefined && problem !== undefined))
      return problem && `${problem}. The undo may have happened, so check that first`;
    if (delivered === undefined)
      return problem && `it may have happened, and its undo failed: ${problem}`;
    return problem ?? (this.hasLostTries(record) ? "only its last try is undone" : undefined);
  }

  /** With `onDoubt: "repeat"`, each try has its own key, so an undo reverts only the last one. */
  private hasLostTries(record: RecordedEffect): boolean {
    const { policy, delivered } = this.reachedCalls.get(record.n) ?? {};
    const wasRepeated = delivered !== undefined || (record.round ?? 0) > 0;
    return wasRepeated && hasUnknownTry(record) && policy?.onUnknown.onDoubt === "repeat";
  }

  private findInterrupted({ name, id }: UndoIdentity): RecordedEffect | undefined {
    const digest = hashJson({ id });
    const { openEffects = [] } = this.dispatch;
    return openEffects.find((open) => open.name === name && open.inputDigest === digest);
  }

  /** Returns false for a call without `undo`, and for one that an earlier undo has reverted. */
  private needsUndo(record: RecordedEffect, policy: CallPolicy | undefined): boolean {
    const { undo, outcome, again, kind, isUndoneElsewhere } = record;
    if (outcome === undefined || kind === "note" || isUndoneElsewhere) return undo === true;
    // An edit may have added the `undo`.
    if (outcome.kind === "returned")
      return undo === true || (policy?.undo !== undefined && again !== true);
    return (
      undo === true &&
      (hasUnknownTry(record) ||
        (policy !== undefined && hasUnmarkedUnknownOutcome(policy, outcome.error)))
    );
  }
}

/**
 * Repeats a call whose outcome is unknown. If its code only catches another error, such as a 409
 * while the first request still runs, it returns nothing that its undo could use. So that try fails.
 */
async function repeatForResult(invoke: Invoke, key: string): Promise<unknown> {
  const result = await invoke(key);
  if (lacksResponse(RequestWatch.listWrites(), callMarks.getStore() ?? createMarks(), true))
    throw new Error("its repeat has caught an error, and has got no result from the service");
  return result;
}

interface UndoIdentity {
  readonly name: string;
  readonly input: unknown;
  readonly id: string;
}

/**
 * Identifies the call that runs an undo. A call that is made again after its undo has another `seq`
 * or another attempt, so its next undo gets another id.
 */
function identifyUndo({ n, name, attempt }: RecordedEffect, seq: number | undefined): UndoIdentity {
  const id = seq === undefined && attempt > 1 ? `${n} 0 ${attempt}` : `${n} ${seq ?? 0}`;
  return { name: `undo ${name}`.slice(0, limits.NAME_LENGTH_MAX), input: { effect: n }, id };
}

/** Finds the task of a subagent, which undoes its own work. A failed task has done so already. */
function findCalledTask(
  { name, call, outcome }: RecordedEffect,
  reached: ReachedCall | undefined,
): string | undefined {
  if (name !== AGENT_CALL || outcome?.kind === "threw") return undefined;
  return (
    call ??
    (reached?.call.kind !== "agent"
      ? undefined
      : (reached.delivered?.result as { readonly task: string } | undefined)?.task)
  );
}

/** Waits for an undo, and returns its error message if it fails. */
async function awaitUndoError(
  undone: Promise<unknown>,
  isTask: boolean,
): Promise<string | undefined> {
  try {
    await undone;
    return undefined;
  } catch (error) {
    // The called task has ended, and has undone its work before.
    if (isTask && error instanceof TriadError && error.code === "TRIAD_CALL_FAILED")
      return undefined;
    return toStepFailure(error).error.message;
  }
}

async function runWithTimeout(call: () => unknown, timeoutMs: number): Promise<unknown> {
  using limit = startTimer(timeoutMs);
  const timeout = limit.over.then(() =>
    Promise.reject(new TriadError("TRIAD_STEP_TIMEOUT", `it did not end within ${timeoutMs} ms`)),
  );
  return await Promise.race([call(), timeout]);
}

function startTimer(ms: number): Disposable & { readonly over: Promise<void> } {
  const { promise, resolve } = Promise.withResolvers<void>();
  const cancel = CLOCK.schedule(ms, resolve);
  return { over: promise, [Symbol.dispose]: cancel };
}
