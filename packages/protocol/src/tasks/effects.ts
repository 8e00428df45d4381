/**
 * The schemas of recorded effects. An effect is something that a step does outside itself, such as
 * calling a tool or a model, or asking a person. Its outcome is recorded, so that a replay of the
 * step gets the same result without repeating the call. This file defines those outcomes, the
 * records that a replay gets, and the answers that a person can give.
 */
import { z } from "zod";
import { answerFiles } from "../commands/files.ts";
import * as limits from "../limits.ts";
import { utf8Length } from "../text/utf8.ts";
import { bodyRefSchema, storedBodySchema } from "../wire/body.ts";
import {
  factsDeltaSchema,
  frozen,
  id,
  list,
  optional,
  type Shape,
  text,
  whole,
} from "../wire/schema-parts.ts";
import { drawsSchema } from "./code-changes.ts";
import { EFFECT_KINDS } from "./effect-kinds.ts";
import { factReadsSchema } from "./fact-reads.ts";
import { keyNotesSchema } from "./key-rule.ts";
import { seqSchema } from "./result-order.ts";
import { taskErrorSchema } from "./task.ts";

/** Number of an effect within its step, from 1, in the order of the calls. */
export const effectNumber = z.number().int().min(1).max(limits.EFFECT_NUMBER_MAX);
export const effectName = text(limits.NAME_LENGTH_MAX).min(1);
const inline = text(limits.INLINE_BODY_BYTES_MAX);

export const effectKindSchema = z.enum(EFFECT_KINDS);
/** The call that an approval is for. Its arguments are the beginning of a JSON text. */
export const approvesSchema = z.object({
  name: effectName,
  arguments: text(limits.INPUT_SHOWN_BYTES_MAX),
});

/** How the cluster finds the calls of the same tool with the same input. */
export const equalitySchema = z.object({
  digest: text(64),
  /**
   * `sameKey`: the call gets the idempotency key of an equal call that has failed (key-rule.ts).
   * `once`: the same, and the call is not made if an equal call is done or still running.
   */
  rule: optional(z.enum(["sameKey", "once"])),
  /** Later approvals of its tool show the call. */
  mayNeedApproval: optional(z.literal(true)),
  /** Recognizes a write inside a tool after an edit has changed its `digest`. From feature level 10. */
  inner: optional(
    z.object({
      /** The digest of the enclosing tool and its arguments. */
      tool: text(64),
      /** The digest of the write's `id`, or else of its input. */
      content: text(64),
      /** Another content means another write: it is an `id`, or a model may have chosen it. */
      isIdentified: z.boolean(),
    }),
  ),
});

/** A person has set other arguments than the model had proposed. */
export const editSchema = z.object({
  /** As in `equalitySchema`: of the model's arguments, and of the person's. */
  proposedDigest: text(64),
  digest: text(64),
  /** The person's arguments as JSON text, unless that text is too long. */
  arguments: optional(text(limits.ARGUMENTS_LENGTH_MAX)),
});

/** The call of a tool with `effect: false`, which has no record of its own. */
export const enclosingToolSchema = approvesSchema.extend({
  toolCall: text(limits.KEY_LENGTH_MAX),
  /** As in `equalitySchema`, if the tool may need an approval. */
  digest: optional(text(64)),
});

export const onDoubtSchema = z.enum([
  /** Call again with the same key, so that the receiver can recognize the repetition. */
  "sameKey",
  /** Call again with a new key. */
  "repeat",
  /** Wait until a person says what happened. */
  "ask",
]);
/**
 * What to do with an effect whose intent was recorded but whose outcome was not. Nobody knows
 * whether it happened.
 */
export type OnDoubt = Shape<typeof onDoubtSchema>;

export const modelOutputSchema = z.object({
  /** In the format of an outcome's value. */
  text: inline,
  /** The stored result differs from the live one, so this output can't be recomputed from it. */
  needsLiveValue: optional(z.literal(true)),
});
/** What a tool's `toModelOutput` has returned. */
export interface RecordedModelOutput extends Shape<typeof modelOutputSchema> {}

export const outcomeSchema = z.discriminatedUnion("kind", [
  z.object({
    kind: z.literal("returned"),
    /**
     * JSON text. Values that JSON can't represent are written by devalue, after the prefix
     * `devalue `. Empty for undefined. The value of a subagent's call includes the subagent's
     * facts.
     */
    value: text(2 * limits.FACTS_BYTES_MAX),
    /** Set if the full value is stored in chunks. `value` is then its beginning. */
    body: optional(bodyRefSchema),
    /** The facts that a tool has changed. */
    facts: optional(factsDeltaSchema),
    /** Set if `facts` is too large: the facts as JSON. `facts` then has only their names. */
    factsBody: optional(storedBodySchema),
    /** `body` has a signal's data, and `value` its other fields. */
    isSignal: optional(z.literal(true)),
    /**
     * The names of those `facts` that another call had changed in the meantime. Absent in the
     * records of 1.1.0 and earlier whose changes must be merged.
     */
    overwritten: optional(frozen(z.array(z.string()))),
    /**
     * The facts that the call's code has read. Of a tool, only those that it has then changed. From
     * feature level 11.
     */
    readFacts: optional(factReadsSchema),
    /** The files that the call has made for the answer. They count if its step commits them. */
    files: optional(answerFiles),
    /**
     * The call has used the memory of the task's user. So the tasks of other users don't get it.
     */
    isPrivate: optional(z.literal(true)),
    /** What the tool's `toModelOutput` has made of the result. */
    modelOutput: optional(modelOutputSchema),
    /** What the model must be told about the call's idempotency key. */
    keyNotes: optional(frozen(keyNotesSchema.unwrap())),
  }),
  z.object({
    kind: z.literal("threw"),
    error: taskErrorSchema,
    keyNotes: optional(frozen(keyNotesSchema.unwrap())),
  }),
]);
/** The recorded result of a call. */
export type EffectOutcome = Shape<typeof outcomeSchema>;

export const errorKindSchema = z.enum([
  /** Nothing shows whether the error is transient. If the step throws it, it gets more attempts. */
  "unrecognized",
  /** A call that is made at most once has failed for certain. Only a retry of the task repeats it. */
  "final",
]);
/** Says what follows if a step does not handle the error of a call. */
export type ErrorKind = Shape<typeof errorKindSchema>;

/** The name of the question about a call that could not be undone. */
export const UNDO_BY_HAND = "undo by hand";

const found = {
  n: effectNumber,
  name: effectName,
  /** Whether it is a model call, a tool call, a question and so on. Older records lack it. */
  kind: optional(effectKindSchema),
  inputDigest: text(64),
  /**
   * The digest of the input without times, UUIDs and random numbers. See `EffectIntended` in
   * commands/effect-commands.ts.
   */
  like: optional(text(64)),
  /** The attempt that called it. */
  attempt: whole,
  /** See result-order.ts. */
  after: optional(seqSchema),
  /** The beginning of a question. */
  question: optional(text(limits.QUESTION_COMPARED_LENGTH)),
  draws: optional(drawsSchema),
  /** See EffectIntended. */
  parent: optional(effectNumber),
  /** The call changes nothing outside. Records before feature level 9 lack this and `isUndo`. */
  readOnly: optional(z.literal(true)),
  /** An undo has made this call, and not the step's code. */
  isUndo: optional(z.literal(true)),
  /** The call can be undone. */
  undo: optional(z.literal(true)),
  /** One of the call's tries has an unknown outcome: it may have happened, and has no result. */
  doubt: optional(z.literal(true)),
  /** See EffectDone. */
  isWatchDoubt: optional(z.literal(true)),
  isKeyless: optional(z.literal(true)),
  /** How many tries of the call have failed within the step, while the call has not ended yet. */
  failedTries: optional(whole),
  /**
   * The call's backoff ends at this time. The recorded outcome is that of the last try, and the
   * step's code has not got it.
   */
  retryAt: optional(whole),
  /** See EffectDone. */
  isSpent: optional(z.literal(true)),
  errorKind: optional(errorKindSchema),
  retryUntil: optional(whole),
  /** How often the call has got a new key. Absent if never. */
  round: optional(whole),
  /** The idempotency key, if it is that of an earlier call. */
  key: optional(text(64)),
  /** The call was prevented, or at feature level 10 another record has its undo. */
  isUndoneElsewhere: optional(z.literal(true)),
  /** The call was repeated because its result had been undone. From feature level 10. */
  repeatsUndone: optional(z.literal(true)),
  /**
   * The call has no undo, and came after one that was undone at this time. A person decides whether
   * it is repeated. From feature level 11.
   */
  followsUndoAt: optional(whole),
  /** The id of the call of a tool with `effect: false` inside which the effect was made. */
  toolCall: optional(text(limits.KEY_LENGTH_MAX)),
  /** The cluster knows that its tool has returned (ToolEnded). */
  hasToolEnd: optional(z.literal(true)),
  /** The task that the effect opened for another agent. */
  call: optional(id),
};

export const journalEntrySchema = z.object({
  ...found,
  outcome: outcomeSchema,
  /**
   * Whether the effect ended its attempt and is to be called again. Failures after which the step
   * went on are not.
   */
  again: optional(z.boolean()),
  /** See result-order.ts. */
  seq: optional(seqSchema),
  /**
   * The time of the result as the step's code knows it. Absent if the code got the result before
   * the log had a time for it.
   */
  at: optional(whole),
});
/** An effect with a known outcome. Replays of the step get it, so that they do not call again. */
export interface JournalEntry extends Shape<typeof journalEntrySchema> {}

export const openEffectSchema = z.object({
  ...found,
  /** A person, a timer or a subagent will end the effect. The step only has to wait. */
  isOpen: optional(z.boolean()),
  /** The end of an open sleep. */
  until: optional(whole),
});
/** An effect of an earlier start with an unknown outcome: it may have happened. */
export interface OpenEffect extends Shape<typeof openEffectSchema> {}

export const answerRulesSchema = z.object({
  /** The answers to choose from. */
  choices: optional(list(text(limits.CHOICE_LENGTH_MAX).min(1), limits.CHOICES_MAX, 1)),
  /** JSON Schema of the answer, as JSON text. */
  schema: optional(text(limits.ANSWER_SCHEMA_BYTES_MAX)),
  /** The conversation's next message is the answer. */
  inChat: optional(z.literal(true)),
  /** With `inChat`: only a message of the task's own user counts as the answer. */
  onlyUser: optional(z.literal(true)),
  /** Only the task's user (`user`), or only an operator or reviewer (`staff`), may answer. */
  answeredBy: optional(z.enum(["user", "staff"])),
  /** A user can't change the arguments in `tool`. */
  onlyStaffEdits: optional(z.literal(true)),
  /**
   * Input guardrails check the answer, so it enters the conversation only with their verdict. From
   * feature level 11.
   */
  needsCheck: optional(z.literal(true)),
  /** How long the question waits. */
  withinMs: optional(whole.min(1)),
  /**
   * What the step gets if nobody answers in time, in the format of an outcome's value. If absent,
   * it gets an error.
   */
  otherwise: optional(inline),
  /**
   * The call that needs this approval, if the person may change its arguments. They and their
   * schema are JSON texts.
   */
  tool: optional(
    z.object({
      name: effectName,
      arguments: text(limits.ARGUMENTS_LENGTH_MAX),
      schema: text(limits.ANSWER_SCHEMA_BYTES_MAX),
    }),
  ),
});
/** Rules for the answer to a question. */
export interface AnswerRules extends Shape<typeof answerRulesSchema> {}

/** A large answer has `body`, and an empty `value`. */
const answerValue = { value: inline, body: optional(bodyRefSchema) };

export const verdictSchema = z.discriminatedUnion("kind", [
  /** It happened and returned this value (JSON text). */
  z.object({ kind: z.literal("done"), ...answerValue }),
  /** It must be called again. */
  z.object({ kind: z.literal("repeat") }),
  /**
   * No result will come. The leader sets this if nobody has answered in time. With `hasFailed`, a
   * person says that the call has failed, and the step gets the call's error.
   */
  z.object({ kind: z.literal("late"), hasFailed: optional(z.literal(true)) }),
]);
/** A person's answer to a question, or decision about an effect whose outcome is unknown. */
export type EffectVerdict = Shape<typeof verdictSchema>;

export const FAILED_VERDICT: EffectVerdict = { kind: "late", hasFailed: true };

export const isFailedVerdict = (verdict: EffectVerdict): boolean =>
  verdict.kind === "late" && verdict.hasFailed === true;

export const chatAnswer = z.object({
  task: id,
  step: whole,
  member: whole.max(limits.ENSEMBLE_MAX),
  n: effectNumber,
  ...answerValue,
});
/** The question, and the answer as JSON text. */
export interface ChatAnswer extends Shape<typeof chatAnswer> {}

/**
 * Whether an effect's recorded `input` is complete. An input that was cut at the limit may be up to
 * three bytes shorter, because no character is split.
 */
export const isWholeInput = (input: string): boolean =>
  utf8Length(input) <= limits.INPUT_SHOWN_BYTES_MAX - 4 && !input.includes(" not recorded …]");
