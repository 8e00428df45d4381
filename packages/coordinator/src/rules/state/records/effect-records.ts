/**
 * Record types of a step's journal, which makes the step durable. An effect is something that a
 * replay must not repeat: a call of a tool, a model or a subagent, a question, or a sleep. A refund
 * is recorded as `intended` before the call, and as `done` with its outcome afterwards. If the
 * worker dies in between, the effect's outcome is unknown.
 *
 * "From level 2 on" names the feature level that added a field; older records lack it.
 */
import type {
  AnswerRules,
  EffectIntended,
  EffectOutcome,
  FileView,
  KindName,
  Labels,
  OnDoubt,
  StoredBody,
  TaskError,
  Usage,
} from "@triad/protocol";
import type { CallState, ChangedFacts, ErrorKind, Fence } from "@triad/protocol/internal";

/**
 * A call that a step has made or is about to make, as it is stored with its task. To decide by its
 * state, use effects/stored.ts, which also knows its further flags.
 */
export interface EffectRecord {
  /** The number of the call within the step, from 1. */
  readonly n: number;
  readonly name: string;
  readonly inputDigest: string;
  /**
   * What happens after an unknown outcome. `sameKey` repeats the call with the same idempotency
   * key, `repeat` repeats it with a new key, and `ask` asks a person.
   */
  readonly onDoubt: OnDoubt;
  /** The question to a person, if this effect is a question and not a call. */
  readonly question: string | null;
  /** The full text of a long question, and an approval's full arguments. From level 7 on. */
  readonly questionBody?: StoredBody;
  readonly argumentsBody?: StoredBody;
  /** How often the call was repeated under a new idempotency key. */
  readonly round: number;
  /** The fence and the attempt that last wrote this record. */
  readonly fence: Fence;
  readonly attempt: number;
  /**
   * `intended`: the call has begun. `done` and `failed`: it has an outcome. `asked`: the effect
   * waits, for example for a person to say what happened. `released`: a person has said that the
   * call should be made again.
   */
  readonly state: "intended" | "done" | "failed" | "asked" | "released";
  readonly outcome: EffectOutcome | null;
  /**
   * The digest of the input without times, UUIDs and random numbers, by which a replay also finds a
   * call whose prompt contains the current time. This field and all following ones exist from level
   * 1 on, and only if there is a value. See EffectIntended.
   */
  readonly like?: string;
  readonly input?: string;
  /**
   * For a model call: the parts that were cut out of `input`, because they are stored once for all
   * calls. Read the input with `readWholeInput` (sent-texts.ts). From level 9 on.
   */
  readonly inputTexts?: readonly (readonly [at: number, digest: string])[];
  readonly answer?: AnswerRules;
  /** The log time after which the question can no longer be answered. */
  readonly until?: number;
  /** The person who answered, if known. */
  readonly by?: string;
  /** Who sent the answer, as verified by the coordinator. From level 2 on. */
  readonly who?: string;
  /**
   * The next run must make the call again instead of replaying its result, for example because
   * the result ended the attempt, or because the service was unavailable.
   */
  readonly again?: true;
  /** For a call of a subagent: the id of the task that the call has opened. */
  readonly call?: string;
  /** When the effect began and ended, in log time. */
  readonly startedAt?: number;
  readonly endedAt?: number;
  /** The stack trace of the error that the last try has thrown. From level 8 on. */
  readonly stack?: string;
  /**
   * The position of its result in the order in which replays deliver them (result-order.ts of the
   * protocol). From level 2 on, like the fields below.
   */
  readonly seq?: number;
  readonly after?: number;
  /** `undo` means that the call can be undone, and `undone` that this has happened. */
  readonly undo?: true;
  readonly undone?: true;
  /** The model's id for the tool call that this effect runs, or asks about. */
  readonly toolCall?: string;
  /** When the step's code got the result of a call that it made itself, by the worker's clock. */
  readonly at?: number;
  /** From level 3 on, like the fields below. */
  readonly readOnly?: true;
  /**
   * Set if the effect is part of an undo. `call`: it undoes one call, or asks a person to do so.
   * `step`: it asks a person to undo the whole step. `over`: that undo has ended.
   */
  readonly undoes?: "call" | "step" | "over";
  /** The kind of effect, to be read with `kindOf`. From level 4 on, like the fields below. */
  readonly kind?: KindName;
  readonly approves?: NonNullable<EffectIntended["approves"]>;
  /** For the model call of a round: a reference to what the model was sent (sent-texts.ts). */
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
  /** The idempotency key that is derived from that of `parent`. It applies while `round` is 0. */
  readonly key?: string;
  /** For an approval: the calls with the same tool and input that ran before it was answered. */
  readonly earlierCalls?: readonly EarlierCall[];
  /** For an approval: when it was asked, another task had an open approval for an equal call. */
  readonly isAskedTwice?: true;
  /** How the tool's call has ended, if this is its last record (tool-ends.ts). From level 6 on. */
  readonly toolEnd?: EffectOutcome;
  /**
   * For a call: a person has edited its arguments. For an approval: the approval proposes the
   * arguments of such an earlier edit. From level 7 on, like the next field.
   */
  readonly edit?: NonNullable<EffectIntended["edit"]>;
  /** For an approval: this user's latest calls of the tool, and whether the question lists them. */
  readonly recent?: { readonly calls: readonly RecentCall[]; readonly isInQuestion: boolean };
  /** The random values that the code drew before this call. From level 8 on, like the fields below. */
  readonly draws?: NonNullable<EffectIntended["draws"]>;
  /**
   * Set on the question that is asked when a step stops because its changed code no longer fits its
   * journal (stops.ts). Equal stops share a group. A stop from before level 9 has only `version`
   * and `group`.
   */
  readonly stop?: { readonly version: string; readonly group: string } & Omit<
    NonNullable<EffectIntended["stop"]>,
    "error"
  >;
  /** How many tries have failed so far, while the call is still being retried (retry-records.ts). */
  readonly failedTries?: number;
  /**
   * The call is in backoff until this time. Meanwhile `outcome` is that of its last try, and is not
   * delivered to the step.
   */
  readonly retryAt?: number;
  /** For display: the latest failed tries that were followed by a retry, the oldest first. */
  readonly tries?: readonly TryRecord[];
  /** See EffectDone. From level 9 on, like the fields below. */
  readonly errorKind?: ErrorKind;
  readonly retryUntil?: number;
  /** For a call whose outcome is unknown: the error that it has thrown. A crash leaves no error. */
  readonly error?: TaskError;
  /** See EffectIntended. From level 10 on, like the fields below. */
  readonly askDigest?: string;
  /** For display: the earlier tries that `tries` lacks, the oldest first (earlier-tries.ts). */
  readonly earlierTries?: readonly EarlierTry[];
  /** With `toolEnd`: the facts that the tool has changed. */
  readonly changedFacts?: ChangedFacts;
  /**
   * The call has ended an attempt and failed again, but the step has continued after that. If the
   * step later throws this error after all, that attempt always counts (counted-attempts.ts).
   */
  readonly wasHandled?: true;
  /** The call is repeated because its result, or one before it, was undone. From level 10 on. */
  readonly repeatsUndone?: true;
  /**
   * The call has no undo, and came after one that was undone at this time (calls-after-undo.ts). From
   * level 11 on.
   */
  readonly followsUndoAt?: number;
  /** The message that has answered, until the input guardrails have checked it. From level 11 on. */
  readonly heldMessage?: AnswerMessage;
  /** The call's idempotency key, if the ledger has a write for it. From level 11 on. */
  readonly write?: string;
  /**
   * The call was not made: its tool has `once` and an equal call came first, or an operator was
   * deciding about an equal call. From level 11 on.
   */
  readonly preventedBy?: "once" | "operator";
  /** The call may have written without its key, so Triad does not repeat it. From level 11 on. */
  readonly isKeyless?: true;
}

/** A message that answers a question, without its text. */
export interface AnswerMessage extends Labels {
  /** The task of the message's conversation that asked, or that called the agent that asked. */
  readonly followedTask: string;
  readonly files?: readonly FileView[];
}

/** A question whether a call has happened, for which no step waits (store/detached-questions.ts). */
export interface DetachedQuestion {
  readonly step: number;
  readonly member: number;
  readonly n: number;
  readonly agent: string;
  readonly askedAt: number;
  /** The number of the step's latest run when the question was detached. */
  readonly start: number;
}

/** Exists while a task or one of its subagents has a detached question. From level 10 on. */
export interface DetachedRecord {
  readonly questions: readonly DetachedQuestion[];
  /** The directly called tasks that have such a record. */
  readonly subagents: readonly string[];
}

export interface TryRecord {
  readonly startedAt: number;
  readonly endedAt: number;
  readonly error: string;
  readonly retryAt: number;
}

export interface EarlierTry extends TryRecord {
  /** If `unknown`, `endedAt` is the same as `startedAt`. `error` is empty unless the try has thrown. */
  readonly state: "failed" | "unknown" | "done" | "undone";
}

export type EffectAddress = readonly [task: string, step: number, member: number, n: number];

export interface EarlierCall {
  readonly task: string;
  readonly at: number;
  readonly state: "done" | "waiting" | "unknown";
  /** The call is being undone, and that undo has not ended yet. From level 6 on. */
  readonly isBeingUndone?: true;
  /** The beginning of the call's result, as JSON text. */
  readonly result?: string;
}

export interface RecentCall {
  readonly task: string;
  readonly at: number;
  readonly state: CallState;
  /** The beginning of its arguments, as JSON text. */
  readonly input: string;
  /** The call that waits for the approval will get this call's idempotency key. */
  readonly hasSameKey: boolean;
  /** This call is also listed in the approval's `earlierCalls`. */
  readonly isEarlierCall: boolean;
}

/** The latest equal calls of one user in a conversation, the oldest first. From level 5 on. */
export interface EqualCallsRecord {
  readonly calls: readonly EffectAddress[];
  /** The conversations of the chat's earlier versions (from level 7 on) and later ones (level 10). */
  readonly origins?: readonly string[];
}

/** Each piece is either a literal text, or the offset and length of a text in an event. */
export type TextPieces = readonly (string | readonly [from: number, length: number])[];

/** How an effect is stored if an event of the transcript has the same texts (shared-texts.ts). */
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

/** Records that a step's worker or thread died while the step was running. */
export interface CrashRecord {
  /** When the cluster learned of the crash. */
  readonly at: number;
  readonly lost: "worker" | "thread";
  readonly worker: string;
  readonly fence: Fence;
}

/** Totals over the effects of one member of a step. Exists once there is an effect. */
export interface JournalRecord {
  readonly count: number;
  /** The total size of all outcomes. */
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
   * Set if the step runs again after an undo: the conversation's last event at that time. The step
   * sees the events up to that one, and what its own task has set since `sees`.
   */
  readonly redone?: number;
  /** How many of its effects are parts of an undo, from level 3 on. */
  readonly undos?: number;
  /** How many of its other effects only record an input. From level 9 on. */
  readonly inputNotes?: number;
  /** The step has made a call with `onDoubt: "ask"`. From level 10 on. */
  readonly hasAskCalls?: true;
  /**
   * The step's undo needs a person, so it was put off to the second pass after this run
   * (undo-passes.ts). From level 8 on.
   */
  readonly putOffStart?: number;
  /**
   * The ids of the latest reports of billed calls without a recorded outcome (paid-calls.ts), so
   * that a repeated report counts once. From level 3 on.
   */
  readonly reported?: readonly string[];
  /** The step's latest crashes, the oldest first. From level 7 on. */
  readonly crashes?: readonly CrashRecord[];
  /**
   * The journal's index. It exists once the step has called an agent or has many effects. The name
   * is from level 5, and is stored.
   */
  readonly fanOut?: JournalIndex;
}

/** Lets a command handle one of ten thousand effects without reading the others. */
export interface JournalIndex {
  /** The highest `seq` of the results that came from people, timers and called tasks. */
  readonly lastSeq: number;
  /**
   * The numbers of the effects that may have an undelivered result. Set once the step has been
   * suspended.
   */
  readonly news?: readonly number[];
  /** The numbers of the effects that may be open questions or sleeps, in ascending order. */
  readonly asked: readonly number[];
  /** The numbers of the effects that may be subagent calls without a result. From level 7 on. */
  readonly calling?: readonly number[];
}

/**
 * The latest called tasks of one agent and user that have acted and not completed. From level 5 on.
 */
export interface ActingTasksRecord {
  readonly acting: readonly string[];
}

/**
 * A conversation's model is told about earlier calls by notes in the transcript (reported-calls.ts).
 * This lists the tasks whose calls may have changed since the last note. From level 6 on.
 */
export interface ToldCallsRecord {
  readonly watched: readonly WatchedTask[];
}

export interface WatchedTask {
  readonly task: string;
  /**
   * How the task relates to the conversation.
   * - `own`: it is a task of this conversation.
   * - `source`: it belongs to the branch that this conversation comes from.
   * - `otherVersion`: an edit of the chat has replaced it.
   * - `earlierRequest`: it is an earlier request to the same subagent.
   */
  readonly origin: "own" | "source" | "otherVersion" | "earlierRequest";
  /** The conversation's last event before it began to watch this task. */
  readonly since: number;
  /** Maps the id of each call to the state that the last note has reported for it. */
  readonly told: Readonly<Record<string, string>>;
  /** The history may show some calls of this task, but it is unknown which, and in what state. */
  readonly isStale?: true;
  /**
   * The task has ended, and the notes up to event `seq` have reported all its calls. Unless
   * `isFinal` is set, the task may still be retried.
   */
  readonly settled?: {
    readonly seq: number;
    /** The task's number of events at that time. A different number means that it has run again. */
    readonly taskEvents: number;
    readonly isFinal: boolean;
  };
}

/** Whether a question is meant for the user. Any other question may be meant for a reviewer. */
export const isForUser = ({ answer }: { readonly answer?: AnswerRules | undefined }): boolean =>
  answer?.inChat === true || answer?.answeredBy === "user";
