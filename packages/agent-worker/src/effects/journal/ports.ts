/** What the journal offers to tools and models, and what it needs from the worker. */
import type { EffectOutcome, Outage, StepReply, StoredBody, TriadError } from "@triad/protocol";
import type { Tool, ToolCallOptions } from "../../authoring/turn.ts";
import type { RecordedEffect } from "../../core/index.ts";
import type { EffectRecorder } from "../../ports.ts";
import type { EffectCall, Invoke } from "../call.ts";
import type { ReadFacts } from "../call-marks.ts";
import type { ReplayPorts } from "../match/replay.ts";
import type { PolicyContext } from "../policy.ts";
import type { OutageWaits } from "../retry/outages.ts";
import type { FailedReads } from "../retry/short-retries.ts";
import type { PausePorts } from "../timeouts/pause-step.ts";

/**
 * Why the journal ends this run of the step. None of the agent's code runs afterwards.
 *
 * - `parked`: the cluster has already suspended the step, to ask a person.
 * - `waits`: the step runs again when a subagent has ended, a person has answered, a time has come
 *   or a service may be back.
 * - `again`: the step runs again, and this run counts as lost.
 * - `replay`: the step runs again, and this run does not count as lost.
 * - `handOver`: as `replay`, once the running calls have ended (hand-over.ts).
 * - `rerun`: the code runs again at once, with the same dispatch (match/changed-calls.ts).
 */
export type Halt = "parked" | "again" | "waits" | "rerun" | "replay" | "handOver";

export interface StepJournal {
  /**
   * Returns what `invoke` returned, now or in an earlier run of the step.
   * @throws what `invoke` threw, and the journal's own TriadErrors
   */
  run(call: EffectCall, invoke: Invoke): Promise<unknown>;
  /** Set by the test kit, which mocks tools and lists their calls, including unrecorded ones. */
  aroundTool?(
    use: { readonly name: string; readonly tool: Tool; readonly input: unknown },
    options: ToolCallOptions,
    execute: () => unknown,
  ): unknown;
  /** Returns the fingerprint that a record of this call would store as `like`. */
  readLike(call: EffectCall): string;
  /** Lists the records that no call of this run has claimed, or only those with this name. */
  listUnclaimed(name?: string): readonly RecordedEffect[];
  /** A model calls this tool, which has `effect: false`. So only code can claim records of its name. */
  noteUnrecordedTool(name: string): void;
  /** In a replay, keeps the records inside this call of a tool with `effect: false` for it. */
  reserveRecords?(toolCallId: string, result: Promise<unknown>): void;
  /** Records the end of a tool's call that has no effect of its own. */
  endTool?(toolCall: string, readOutcome: () => EffectOutcome, factNames?: readonly string[]): void;
  /** The `seq` of the last result that the step's code has got, or 0. */
  readonly lastSeq?: number;
  /** Set if the step's result can no longer be trusted or recorded. */
  readonly broken: TriadError | undefined;
  readonly log?: { readonly isBudgetSpent: boolean };
}

export type EqualCallReply = Pick<Extract<StepReply, { kind: "memory" }>, "outcome" | "isFree">;

export interface JournalPorts extends PolicyContext, ReplayPorts {
  /** The facts that the step's own code has read. Absent if nobody checks them. */
  readonly readFacts?: ReadFacts | undefined;
  readonly recorder: EffectRecorder;
  nowMs(): number;
  /** Writes to the worker's log. */
  warn(message: string): void;
  readBody(body: StoredBody): Promise<string>;
  readonly failedReads?: FailedReads;
  /** The names of this agent's calls that have written without their idempotency keys. */
  readonly keylessNames?: Set<string>;
  /** Waits while another call with the key of effect `n` is running, and returns how that has ended. */
  awaitEqualCall?(n: number): Promise<EqualCallReply>;
  /** Lets a backoff wait without using up the step's time. */
  readonly pauses: PausePorts;
  readonly modelCallsMax?: number | undefined;
  /** Called whenever the step's code gets a result. */
  onResult?(): void;
  /** Called when the code makes a call or gets a result, with whether an earlier run has too. */
  onProgress?(kind: "recorded" | "new"): void;
  /** Absent if the step waits for no service. */
  getOutages?(): OutageWaits;
  /** Ends this run. The last three parameters become fields of the command StepWaits. */
  halt(how: Halt, asks?: readonly number[], outage?: Outage, wakeInMs?: number): void;
}
