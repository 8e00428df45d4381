/**
 * The journal of one run of a step, and the entry point of this folder. It records each call in the
 * cluster's log before the call is made, and its outcome afterwards. When the step runs again, its
 * code starts from the beginning, and each recorded call returns its outcome without being made.
 * docs/internals/effects.md follows a call through the files, and lists what the journal guarantees.
 */

import {
  type Dispatch,
  type EffectOutcome,
  effectKind,
  type Json,
  TriadError,
} from "@triad/protocol";
import { PATCHED_NOTE } from "@triad/protocol/internal";
import { textToValue } from "../../authoring/results/stored-value.ts";
import { compareVersion } from "../../core/effects/fingerprint.ts";
import type { RecordedEffect } from "../../core/index.ts";
import type { EffectCall, Invoke, NoteCall } from "../call.ts";
import { hashJson, readInput } from "../input/call-input.ts";
import { type DrawSource, NewDraws } from "../input/new-draws.ts";
import { withoutVolatileValues } from "../input/volatile-values.ts";
import { NEW_CALL } from "../match/decide-call.ts";
import { hasTakenOldPath } from "../match/task-patches.ts";
import { never } from "../order/phase.ts";
import { type CallPolicy, createPolicy } from "../policy.ts";
import { journalOfRunningCall } from "../running-call.ts";
import { listRecords } from "../stored.ts";
import { CallResults } from "./call-results.ts";
import { startCall } from "./call-runner.ts";
import type { EffectLog } from "./effect-log.ts";
import { createOutcome } from "./effect-outcome.ts";
import { matchCall } from "./match-call.ts";
import type { JournalPorts, StepJournal } from "./ports.ts";
import { freezeRun } from "./run-control.ts";
import { StepRunState } from "./step-run.ts";

export type NoteFields = Pick<NoteCall, "kind" | "id"> & { readonly input?: string };

/** During an undo, the step's `code` is only replayed, and the `undo` makes calls of its own. */
export type Caller = "code" | "undo";

export const MODEL_CALLS_MAX_DEFAULT = 1_000;

export class EffectJournal implements StepJournal {
  /** The number of calls that the code has made so far, not counting subagents. */
  otherEffects = 0;
  readonly stepRun: StepRunState;
  readonly results: CallResults;
  readonly log: EffectLog;
  /** Set by the test kit. See StepJournal. */
  aroundTool?(...given: Parameters<NonNullable<StepJournal["aroundTool"]>>): unknown;
  /** The journal of the step itself. It differs from `this` in the journal of a tool's inner calls. */
  private readonly root: EffectJournal;
  private readonly patches = new Map<string, boolean>();
  /** The number of model calls so far, including replayed ones. */
  private modelCalls = 0;
  /** How many model calls other versions of the team have recorded. Counted only at the limit. */
  private modelCallsOfOtherVersions: number | undefined;
  /** The random values that a first run has drawn since its last call. */
  private newDraws: NewDraws | undefined;

  constructor(
    dispatch: Dispatch,
    ports: JournalPorts,
    parent?: { readonly root: EffectJournal; readonly n: number; readonly isRetry: boolean },
  ) {
    this.root = parent?.root ?? this;
    const parentCall = parent && { ...parent, root: parent.root.stepRun };
    this.stepRun = new StepRunState(dispatch, ports, this.root, parentCall);
    this.results = new CallResults(this.stepRun);
    this.log = this.stepRun.log;
  }

  get broken(): TriadError | undefined {
    return this.log.broken;
  }

  /** Makes a call or replays it. See StepJournal. */
  run(call: EffectCall, invoke: Invoke, caller: Caller = "code"): Promise<unknown> {
    const { openCalls } = this.stepRun;
    return openCalls.track(openCalls.isReleased ? never() : this.runCall(call, invoke, caller));
  }

  private async runCall(call: EffectCall, invoke: Invoke, caller: Caller): Promise<unknown> {
    const { stepRun, results } = this;
    const { ports, replay } = stepRun;
    stepRun.noteActivity();
    const policy = this.check(call);
    if (policy.kind.operation === "chat") this.root.countModelCall();
    if (call.kind !== "agent") this.otherEffects++;
    const input = readInput(call, ports.begin);
    const pending = { call, policy, input, invoke, parent: stepRun.parent?.n };
    const origin = replay?.readOrigin();
    if (stepRun.phase.isOver) return never();

    stepRun.attemptEnd.noteNextCall(call);
    stepRun.heldFailures?.record();
    if (origin !== undefined) {
      const result = matchCall(results, pending, origin, caller);
      replay?.unrecordedTools.addInnerCall(result);
      return result;
    }
    const draws = this.newDraws?.takeForRecord();
    stepRun.activity.noteActivity();
    ports.onProgress?.("new");
    return startCall(
      results,
      draws ? { ...pending, input: { ...input, draws } } : pending,
      NEW_CALL,
    );
  }

  /**
   * Returns the call's policy.
   * @throws TriadError if the call is invalid, or is made inside another call of this journal
   */
  protected check(call: EffectCall): CallPolicy {
    const policy = createPolicy(call, this.stepRun.ports);
    if (journalOfRunningCall.getStore() !== this) return policy;
    const message = `effect "${call.name}" is called inside another effect; call it before or after that one. If that one is a tool, give the tool \`effect: false\``;
    throw new TriadError("TRIAD_STEP_INVALID", message);
  }

  /**
   * Replayed calls count too, so that a faulty loop also ends if it waits or crashes now and then.
   * But the calls of other versions don't, because those may have had a higher limit or none.
   *
   * At the limit, the whole journal breaks, so that even a loop that catches every error ends.
   */
  private countModelCall(): void {
    const { dispatch, ports, undoing } = this.stepRun;
    const { modelCallsMax = MODEL_CALLS_MAX_DEFAULT, begin } = ports;
    if (++this.modelCalls <= modelCallsMax || undoing !== undefined) return;

    this.modelCallsOfOtherVersions ??= listRecords(dispatch).filter(
      (record) =>
        effectKind(record).operation === "chat" &&
        compareVersion(record.like, begin.version) !== "same",
    ).length;
    if (this.modelCalls - this.modelCallsOfOtherVersions <= modelCallsMax) return;

    const message = `more than ${modelCallsMax} model calls in one step; if its loop is right, raise the agent's \`modelCallsMax\``;
    throw this.log.break(new TriadError("TRIAD_EFFECTS_TOO_MANY", message, { modelCallsMax }));
  }

  /**
   * Opens a journal for the calls inside a chat agent's tool. So a replay that skips the tool never
   * waits for their records, and one that runs the tool again gets them in order.
   * @param n the number of the tool's record
   */
  openInner(n: number, isRetry: boolean): EffectJournal {
    const { root } = this;
    // A step can't be suspended while a tool runs, so inner calls never wait for a service.
    const { getOutages: _, ...ports } = root.stepRun.ports;
    const inner = new EffectJournal(root.stepRun.dispatch, ports, { root, n, isRetry });
    if (root.aroundTool !== undefined) inner.aroundTool = root.aroundTool.bind(root);
    root.stepRun.innerRuns.push(inner.stepRun);
    if (root.stepRun.isFrozen) freezeRun(inner.stepRun);
    return inner;
  }

  /**
   * Records a value that the step has computed itself, such as the time, before any call that may
   * depend on it. A replay returns the recorded value.
   * @param make gets the `seq` of the last result that the code has received
   */
  note<T>(name: string, make: (after: number) => T, fields: NoteFields = { kind: "note" }): T {
    const { stepRun } = this;
    stepRun.noteActivity();
    const call = { name, input: null, ...fields };
    const input = readInput(call, stepRun.ports.begin);
    const match = stepRun.replay?.matcher.find(input.sought);
    const record = typeof match === "string" ? undefined : match;
    if (record !== undefined) stepRun.queue.noteReached(record.n);
    if (record?.outcome?.kind === "returned") return textToValue(record.outcome.value) as T;

    const value = make(stepRun.delivered.lastSeq);
    const outcome = createOutcome({ name }, value);
    this.whenConfirmed(() =>
      this.log.recordNote(record ?? stepRun.allocateRecord(input.sought), { call, input }, outcome),
    );
    return value;
  }

  /** Implements `turn.patched`. The first result for a name is recorded, and holds for the whole step. */
  patched(name: string): boolean {
    const fields = { kind: "note", id: name, input: name } as const;
    this.check({ ...fields, name: PATCHED_NOTE });
    const isPatched =
      this.patches.get(name) ?? this.note(PATCHED_NOTE, () => this.decidePatch(name), fields);
    this.patches.set(name, isPatched);
    return isPatched;
  }

  /** Decides a patch that has no record. An undo only replays, so its task has passed every position. */
  protected decidePatch(name: string): boolean {
    const { root, undoing, replay } = this.stepRun;
    const like = this.readLike({ kind: "note", name, input: null });
    const task = { ...root.dispatch, ...(root.patches && { patches: root.patches }) };
    if (hasTakenOldPath(name, like, task)) return false;
    return undoing === undefined && replay?.progress.isInPast !== true;
  }

  /**
   * Returns the source of the step's next random value, which may be a recorded one. Code inside a
   * call does not run in a replay, so its random values need no record.
   */
  recallDraw(derived: DrawSource): DrawSource {
    const { replay, seqMax } = this.stepRun;
    if (journalOfRunningCall.getStore() === this) return derived;
    if (replay !== undefined) return replay.draw(derived);
    this.newDraws ??= new NewDraws();
    this.newDraws.add(derived, seqMax);
    return derived;
  }

  readLike(call: EffectCall): string {
    return readInput(call, this.stepRun.ports.begin).sought.like;
  }

  /** Hashes a value without the current time and the random values of this run. */
  hashStable(value: Json): string {
    return hashJson(withoutVolatileValues(value, this.stepRun.ports.begin));
  }

  /** Runs `show` once the code is known to match its records. */
  whenConfirmed(show: () => void): void {
    const { replay } = this.stepRun;
    if (replay === undefined) show();
    else replay.whenConfirmed(show);
  }

  get lastSeq(): number {
    return this.stepRun.seqMax;
  }

  endTool(
    toolCall: string,
    readOutcome: () => EffectOutcome,
    factNames: readonly string[] = [],
  ): void {
    this.stepRun.noteActivity();
    const { undoing, phase, hasMismatch } = this.stepRun;
    if (undoing === undefined && !phase.isOver && !hasMismatch)
      this.log.recordToolEnd(toolCall, readOutcome, factNames);
  }

  noteUnrecordedTool(name: string): void {
    this.stepRun.replay?.choices?.unrecordedTools.add(name);
  }

  reserveRecords(toolCallId: string, result: Promise<unknown>): void {
    this.stepRun.replay?.unrecordedTools.addTool(toolCallId, result);
  }

  listUnclaimed(name?: string): readonly RecordedEffect[] {
    return this.stepRun.replay?.matcher.listUnclaimed(name) ?? [];
  }
}
