/**
 * Record types of a step's journal, which makes the step durable. An effect is something that a
 * replay must not repeat: a call of a tool, a model or a subagent, a question, or a sleep. A refund
 * is recorded as `intended` before the call, and as `done` with its outcome afterwards. If the
 * worker dies in between, the effect's outcome is unknown.
 *
 * A start is one run of the step's code, and a fence (fencing token) identifies its assignment to a
 * worker. "From level 2 on" names the feature level that added a field; older records lack it.
 */
import type {
  AnswerRules,
  EffectIntended,
  EffectOutcome,
  KindName,
  OnDoubt,
  StoredBody,
  TaskError,
  Usage,
} from "@triad/protocol";
import type { CallState, ErrorKind, KeyUse } from "@triad/protocol/internal";

/** An external call that a step has made or is about to make. Kept with its task. */
export interface EffectRecord {
  /** The number of the call within the step, from 1. */
  readonly n: number;
  readonly name: string;
  readonly inputDigest: string;
  /**
   * What follows an unknown outcome: a call with the `sameKey`, a `repeat` with a new key, or `ask`
   * a person.
   */
  readonly onDoubt: OnDoubt;
  /** The question to a person, if this effect is a question and not a call. */
  readonly question: string | null;
  /** The whole question, and the whole arguments of an approval. From level 7 on. */
  readonly questionBody?: StoredBody;
  readonly argumentsBody?: StoredBody;
  /** How often the call was repeated under a new idempotency key. */
  readonly round: number;
  /** The fence and the attempt that last wrote this record. */
  readonly fence: number;
  readonly attempt: number;
  /**
   * asked: a person must say what happened · released: a person said that it should be called
   * again.
   */
  readonly state: "intended" | "done" | "failed" | "asked" | "released";
  readonly outcome: EffectOutcome | null;
  /**
   * This field and all following ones exist from level 1 on, and only if there is a value. See
   * EffectIntended.
   */
  readonly like?: string;
  readonly input?: string;
  /**
   * For a model: the parts that `input` lacks, because they are stored once for all calls. Read the
   * input with `readWholeInput` (sent-texts.ts). From level 9 on.
   */
  readonly inputTexts?: readonly (readonly [at: number, digest: string])[];
  readonly answer?: AnswerRules;
  /** The log time after which the question can no longer be answered. */
  readonly until?: number;
  /** The person who answered, if known. */
  readonly by?: string;
  /** Who sent the answer, as checked. From level 2 on. */
  readonly who?: string;
  /**
   * The result ended the attempt, or its service was unavailable. The next start calls the effect
   * again.
   */
  readonly again?: true;
  /** The task that this call opened for another agent. */
  readonly call?: string;
  /** Log time. */
  readonly startedAt?: number;
  readonly endedAt?: number;
  /** Where its last try has thrown. From level 8 on. */
  readonly stack?: string;
  /**
   * The position of its result in the order in which replays deliver them (result-order.ts of the
   * protocol). From level 2 on, like the fields below.
   */
  readonly seq?: number;
  readonly after?: number;
  /** The call can be undone, and whether it was. */
  readonly undo?: true;
  readonly undone?: true;
  /** The model's id for the tool call that this effect runs, or asks about. */
  readonly toolCall?: string;
  /** What the caller has paid for the called task. Until level 2. */
  readonly paid?: Usage;
  /** When the step's code got a result of its own call, by the clock of its worker. */
  readonly at?: number;
  /**
   * One of its tries may have happened, and has no result. From level 3 on, like the fields below.
   */
  readonly doubt?: true;
  readonly readOnly?: true;
  /**
   * It is a part of an undo. `call`: it undoes one call, or asks a person to. `step`: it asks a
   * person to undo the whole step. `over`: that undo has ended.
   */
  readonly undoes?: "call" | "step" | "over";
  /** From level 4 on, like the fields below. Read it with `kindOf`. */
  readonly kind?: KindName;
  readonly approves?: NonNullable<EffectIntended["approves"]>;
  /** For the model of a round: what it was sent (sent-texts.ts). */
  readonly request?: readonly [selection: string, ...digests: string[]];
  /**
   * Identifies calls with the same tool and input (tasks/repeats/equal-calls.ts). From level 5 on, like the
   * fields below.
   */
  readonly equality?: NonNullable<EffectIntended["equality"]>;
  /** The tool with `effect: false` inside which this call was made. */
  readonly inTool?: NonNullable<EffectIntended["inTool"]>;
  /** The number of the recorded tool call inside which this call was made. From level 9 on. */
  readonly parent?: number;
  readonly signal?: NonNullable<EffectIntended["signal"]>;
  /**
   * The idempotency key that it has taken over from an equal call, or derived from that of its
   * `parent`. It holds while `round` is 0.
   */
  readonly key?: string;
  /** A later call has taken over its key, and stands for both. */
  readonly isSuperseded?: true;
  /** For an approval: the equal calls that have run before its answer. */
  readonly earlierCalls?: readonly EarlierCall[];
  /** For an approval: another task had an equal one open when it was asked. */
  readonly isAskedTwice?: true;
  /** How the tool's call has ended, if this is its last record (tool-ends.ts). From level 6 on. */
  readonly toolEnd?: EffectOutcome;
  /** The record that has taken over its undo (shared-calls.ts). From level 6 on. */
  readonly undoneBy?: EffectAddress;
  /**
   * What all tries with its idempotency key have done, and their successful writing requests. From
   * level 7 on, like the fields below. See EffectDone.
   */
  readonly keyUse?: KeyUse;
  readonly writes?: readonly string[];
  readonly isWatchDoubt?: true;
  /** An operator has decided that the call's repeat gets a new key. */
  readonly isKeyFreed?: true;
  /** For a call: a person has set its arguments. For an approval: it proposes that edit again. */
  readonly edit?: NonNullable<EffectIntended["edit"]>;
  /** For an approval: this user's last calls of its tool, and whether its question lists them. */
  readonly recent?: { readonly calls: readonly RecentCall[]; readonly isInQuestion: boolean };
  /** For an approval: the idempotency keys of earlier calls that it has said its call will have. */
  readonly promisedKeys?: readonly string[];
  /** Its `key` is that of a call that may have happened. From level 8 on, like the fields below. */
  readonly sharesKey?: true;
  /** The other outermost tasks whose failed calls have had its `key` before. */
  readonly keyOrigins?: readonly string[];
  /** The random values that the code drew before this call. */
  readonly draws?: NonNullable<EffectIntended["draws"]>;
  /**
   * The question of a step whose code no longer fits (stops.ts). Equal stops share a group. A stop
   * from before level 9 has only `version` and `group`.
   */
  readonly stop?: { readonly version: string; readonly group: string } & Omit<
    NonNullable<EffectIntended["stop"]>,
    "error"
  >;
  /** The effect of this step that has taken over its key (repeated-effects.ts). */
  readonly keyHeir?: number;
  /** So many tries in place have failed, and the call has not ended (call-tries.ts). */
  readonly failedTries?: number;
  /** It is in backoff until this time. `outcome` is that of its last try, which nobody gets. */
  readonly retryAt?: number;
  /** It has had all its tries. */
  readonly isSpent?: true;
  /** For people: its latest failed tries after which it was tried again, the oldest first. */
  readonly tries?: readonly TryRecord[];
  /** See EffectDone. From level 9 on, like the fields below. */
  readonly errorKind?: ErrorKind;
  readonly retryUntil?: number;
  /** For a call whose outcome is unknown: what it has thrown. A crash leaves no error. */
  readonly error?: TaskError;
}

interface TryRecord {
  readonly startedAt: number;
  readonly endedAt: number;
  readonly error: string;
  readonly retryAt: number;
}

export type EffectAddress = readonly [task: string, step: number, member: number, n: number];

export interface EarlierCall {
  readonly task: string;
  readonly at: number;
  readonly state: "done" | "waiting" | "unknown";
  /** Its undo has not ended yet. From level 6 on. */
  readonly isBeingUndone?: true;
  /** Its beginning, as JSON text. */
  readonly result?: string;
}

export interface RecentCall {
  readonly task: string;
  readonly at: number;
  readonly state: CallState;
  /** The beginning of its arguments, as JSON text. */
  readonly input: string;
  /** The call that waits for the approval will get its idempotency key. */
  readonly hasSameKey: boolean;
  /** It is among the approval's `earlierCalls` too. */
  readonly isEarlierCall: boolean;
}

/** The latest equal calls of one user in a conversation, the oldest first. From level 5 on. */
export interface EqualCallsRecord {
  readonly calls: readonly EffectAddress[];
  /** The conversations that have the chat's earlier versions. From level 7 on. */
  readonly origins?: readonly string[];
}

/** Each piece is a text, or the place of one in an event. */
export type TextPieces = readonly (string | readonly [from: number, length: number])[];

/** How an effect is stored if an event has its texts (shared-texts.ts). */
export interface SharingRecord extends EffectRecord {
  readonly shares: readonly [
    conversation: string,
    event: number,
    value: TextPieces | null,
    input: TextPieces | null,
  ];
}

export interface SentTextRecord {
  readonly text: string;
}

export interface SentUsesRecord {
  readonly uses: number;
  /** Calls refer to the text, and their worker has yet to send it. From level 9 on. */
  readonly isMissing?: true;
}

/** A failed attempt of a step. From level 1 on. */
export interface FailureRecord {
  readonly attempt: number;
  readonly agent: string;
  readonly worker: string;
  readonly startedAt: number;
  readonly endedAt: number;
  readonly error: TaskError;
  readonly stack?: string;
}

/** A start of a step has lost its worker or its thread. */
export interface CrashRecord {
  /** When the cluster learned of it. */
  readonly at: number;
  readonly lost: "worker" | "thread";
  readonly worker: string;
  readonly fence: number;
}

/** Totals over the effects of one member of a step. Exists once there is an effect. */
export interface JournalRecord {
  readonly count: number;
  /** Size of all outcomes. */
  readonly bytes: number;
  /** The number of failed attempts, from level 1 on. */
  readonly failures?: number;
  /** The number of called tasks that have not ended, from level 1 on. */
  readonly calls?: number;
  /** The usage of all model answers, from level 1 on. */
  readonly usage?: Usage;
  /**
   * The last event that the step sees, from level 3 on. Absent if its first effect was recorded by
   * an earlier release.
   */
  readonly sees?: number;
  /**
   * Set if the step is made again after an undo: the last event at that time. It sees the events up
   * to there, and what its own task has set since `sees`.
   */
  readonly redone?: number;
  /** How many of its effects are parts of an undo, from level 3 on. */
  readonly undos?: number;
  /** How many of its other effects only record an input. From level 9 on. */
  readonly inputNotes?: number;
  /** Its undo needs a person, and was put off after this start (undo-passes.ts). From level 8 on. */
  readonly putOffStart?: number;
  /**
   * The latest reports of calls that have no outcome, so that a repeated one counts once. From
   * level 3 on.
   */
  readonly reported?: readonly string[];
  /** The latest ones, the oldest first. From level 7 on. */
  readonly crashes?: readonly CrashRecord[];
  /** Once the step has called an agent or has many effects. Level 5 gave it this name. */
  readonly fanOut?: JournalIndex;
}

/** Lets a command handle one of ten thousand effects without reading the others. */
export interface JournalIndex {
  /** The highest `seq` of the results that came from people, timers and called tasks. */
  readonly lastSeq: number;
  /** Only these effects can have a result that the step has not got. Set once it is suspended. */
  readonly news?: readonly number[];
  /** In ascending order. Only these effects can be open questions or sleeps. */
  readonly asked: readonly number[];
  /** Only these effects can be calls of agents without a result. From level 7 on. */
  readonly calling?: readonly number[];
}

/**
 * The latest called tasks of one agent and user that have acted and not completed. From level 5 on.
 */
export interface ActingTasksRecord {
  readonly acting: readonly string[];
}

/** The tasks whose calls may differ from what a conversation was told. From level 6 on. */
export interface ToldCallsRecord {
  readonly watched: readonly WatchedTask[];
}

export interface WatchedTask {
  readonly task: string;
  /**
   * `own`: a task of this conversation. `source`: one of the branch that this one comes from.
   * `otherVersion`: one that an edit has replaced. `earlierRequest`: one of the same subagent.
   */
  readonly origin: "own" | "source" | "otherVersion" | "earlierRequest";
  /** The conversation's last event before it began to watch. */
  readonly since: number;
  /** By the id of a call: the state that the last note gave it. */
  readonly told: Readonly<Record<string, string>>;
  /** The branch has some of the notes about this task, but nobody knows which. */
  readonly isStale?: true;
  /** The task has ended, and event `seq` has told all. Unless it `isFinal`, it may be retried. */
  readonly settled?: {
    readonly seq: number;
    /** The task's count of events at that time. Another count means that it has run again. */
    readonly taskEvents: number;
    readonly isFinal: boolean;
  };
}
