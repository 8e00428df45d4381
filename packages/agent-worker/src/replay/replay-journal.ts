/**
 * The journal of `triad replay`, which runs a past task on a new version of the team. That must
 * have no side effects, so this journal answers every effect from the task's recording. Only models
 * and allowed reads are really called.
 *
 * A second barrier, the seal (seal.ts), blocks side effects of code outside of effects. `unsealed`
 * lifts it for one allowed call.
 */

import { type Dispatch, modelOf, type RecordedCall, TOOL_PREFIX } from "@triad/protocol";
import { PATCHED_NOTE } from "@triad/protocol/internal";
import { textToValue } from "../authoring/results/stored-value.ts";
import type { EffectCall, Invoke, RecordedModelCall, WorkerCall } from "../effects/call.ts";
import { recordToError } from "../effects/errors/thrown-error.ts";
import { readInput } from "../effects/input/call-input.ts";
import type { StepBegin } from "../effects/input/volatile-values.ts";
import { type Caller, EffectJournal, type NoteFields } from "../effects/journal/effect-journal.ts";
import type { JournalPorts } from "../effects/journal/ports.ts";
import { createPolicy, getCallKind } from "../effects/policy.ts";
import { replaceUndo } from "../testing/replace-undo.ts";
import { hasEnded, type Sought, type TaskRecord } from "./record.ts";
import { unsealed } from "./seal.ts";

/** What the journals of one replay share. */
export interface JournalOwner {
  readonly record: TaskRecord;
  /** Counts the calls that were really made. */
  readonly live: { modelCalls: number; reads: number };
  /** Models are asked even if their request is recorded. */
  readonly asksAlways: boolean;
  readonly liveReads: boolean;
  /**
   * Resolves if another model call is allowed. Otherwise it never resolves, which halts the step.
   */
  mayAsk(): Promise<void>;
  /** Ends the replay with this verdict. It never resolves, so the step's code does not continue. */
  stop(verdict: "other actions" | "unknown", why: string): Promise<never>;
}

const describeCall = (name: string): string =>
  name.startsWith(TOOL_PREFIX)
    ? `the tool ${name.slice(TOOL_PREFIX.length)}`
    : `the effect ${name}`;

const isModelCall = (call: WorkerCall): call is RecordedModelCall =>
  getCallKind(call).work === "model";

const withoutLimits = (call: WorkerCall): WorkerCall =>
  "options" in call ? { ...call, options: { ...call.options, acquireSlot: undefined } } : call;

export class ReplayJournal extends EffectJournal {
  private readonly replayDispatch: Dispatch;
  private readonly owner: JournalOwner;
  /**
   * What `readInput` needs to fingerprint a call. An ordinary replay ignores the text of rendered
   * prompts. Here that text counts, so that a changed template leads to a new model call.
   */
  private readonly fingerprintContext: StepBegin;

  constructor(dispatch: Dispatch, ports: JournalPorts, owner: JournalOwner) {
    super(dispatch, ports);
    this.replayDispatch = dispatch;
    this.owner = owner;
    this.fingerprintContext = { ...ports.begin, prompts: new Map() };
  }

  override run(call: EffectCall, invoke: Invoke, caller?: Caller): Promise<unknown> {
    // These calls need no recording. The in-memory leader ends questions, sleeps and calls of
    // agents. A call that an undo makes is harmless, because each `undo` is replaced below.
    if (caller === "undo" || "question" in call || "order" in call)
      return super.run(call, invoke, caller);
    let recordedCall: RecordedCall | undefined;
    const tool = call.kind === "tool" ? call : undefined;
    const invokeFromRecording: Invoke = async (key) => {
      // Keep the record, because a call with an unknown outcome is tried a second time.
      recordedCall ??= await this.find(call);
      if (recordedCall === undefined) return this.handleUnrecordedCall(call, () => invoke(key));
      if (!hasEnded(recordedCall))
        return this.owner.stop("unknown", `${describeCall(call.name)} has no recorded result`);
      if (recordedCall.error !== undefined) throw recordToError(recordedCall.error);
      if (recordedCall.modelOutput !== undefined && tool?.modelOutput !== undefined) {
        tool.modelOutput.record = { text: recordedCall.modelOutput, needsLiveValue: true };
        tool.modelOutput.restore(tool.modelOutput.record);
      }
      return textToValue(recordedCall.value ?? "");
    };
    const asksOperator =
      "options" in call
        ? call.options.onDoubt === "ask"
        : "onDoubt" in call && call.onDoubt === "ask";
    const recording = {
      // With `onDoubt: "ask"`, the record already has what a person has said about the outcome.
      wasOutcomeUnknown: () => recordedCall?.doubt === true && !asksOperator,
      readKeyNotes: () => recordedCall?.keyNotes ?? [],
    };
    // A tool's changes to the facts also come from its record.
    const callFacts = tool?.facts;
    const facts = callFacts && {
      facts: { keep: callFacts.keep, takeChanges: () => recordedCall ?? callFacts.takeChanges() },
    };
    const harmless = replaceUndo(withoutLimits(call), () => () => undefined);
    return super.run({ ...harmless, ...facts, recording }, invokeFromRecording, caller);
  }

  /**
   * A note is a recorded local value, such as the time. The replay reuses that of the past task.
   */
  override note<T>(name: string, make: (after: number) => T, fields?: NoteFields): T {
    const value =
      fields === undefined ? this.owner.record.noted(name, this.replayDispatch) : undefined;
    return super.note(name, value === undefined ? make : () => textToValue(value) as T, fields);
  }

  /**
   * If the recording has no note of the patch, the task passed this point with code that lacked it.
   */
  protected override decidePatch(name: string): boolean {
    return (
      this.owner.record.noted(PATCHED_NOTE, this.replayDispatch, JSON.stringify(name)) === "true"
    );
  }

  private async find(call: WorkerCall): Promise<RecordedCall | undefined> {
    const { record } = this.owner;
    // Copy the parts, because their cached digests were made with the prompts taken out.
    const parts = "parts" in call &&
      call.parts && { parts: call.parts.map((part) => ({ ...part })) };
    const input = readInput({ ...call, ...parts }, this.fingerprintContext);
    const sought = { ...input.sought, input: input.shown() };
    if (isModelCall(call)) return this.findModelResponse(call, sought);
    if (!this.isRead(call)) return record.take(sought, this.replayDispatch);
    record.reads.add(call.name);
    return record.takeRead(sought, this.replayDispatch);
  }

  private isRead(call: WorkerCall): boolean {
    return createPolicy(call, this.stepRun.ports).access === "read";
  }

  private async findModelResponse(
    { request }: RecordedModelCall,
    sought: Sought,
  ): Promise<RecordedCall | undefined> {
    const { isAnsweredBy } = request ?? {};
    const { record, live, asksAlways } = this.owner;
    // The digests of a round don't cover its model.
    const listCandidates = (): readonly RecordedCall[] =>
      record
        .candidates(sought, this.replayDispatch)
        .filter((call) => modelOf(call.input) === modelOf(sought.input));
    // This builds a round's request now, so that the team's own functions, such as `instructions`,
    // run inside the seal (seal.ts).
    await isAnsweredBy?.({});
    for (const call of asksAlways ? [] : listCandidates()) {
      // A recorded failure does not say which request it belongs to. So it is repeated as long as
      // the replay has taken the same path as the task.
      const fits =
        call.value === undefined
          ? live.modelCalls === 0 &&
            call.task === this.replayDispatch.task &&
            call.step === this.replayDispatch.step
          : await (isAnsweredBy?.(textToValue(call.value) as object) ?? true);
      // Check again, because a parallel call may have taken the record during the `await`.
      if (fits && listCandidates().includes(call)) return record.use(call, this.replayDispatch);
    }
    return undefined;
  }

  private async handleUnrecordedCall(call: WorkerCall, invoke: () => unknown): Promise<unknown> {
    const { owner } = this;
    const { name } = call;
    if (isModelCall(call)) {
      if (call.request?.providerTools?.length)
        return owner.stop(
          "unknown",
          "the model was not asked, because its provider would run tools of its own",
        );
      await owner.mayAsk();
      owner.live.modelCalls++;
      return unsealed(invoke);
    }
    if (getCallKind(call).work === "note") return invoke();
    if (!this.isRead(call))
      return owner.stop("other actions", `${describeCall(name)} was not called like this before`);
    if (!owner.liveReads)
      return owner.stop(
        "unknown",
        `${describeCall(name)} only reads, but this call is not recorded; --live-reads makes it`,
      );
    owner.live.reads++;
    return unsealed(invoke);
  }
}
