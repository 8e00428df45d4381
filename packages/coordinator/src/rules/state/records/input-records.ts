/**
 * Record types for the request that opened a task, and for its check: the step in which input
 * guardrails pass, rewrite or refuse the message. Observations are earlier messages that the
 * request brings along. "From level 5 on" names the feature level that added a field.
 */
import type {
  EarlierMessage,
  FactsDelta,
  FileView,
  Heard,
  ImportedMessage,
  OpenTask,
  Rewritten,
  StoredBody,
} from "@triad/protocol";

/**
 * The contents of the request. Separate from the task, because the task record is rewritten by
 * every step.
 */
export interface InputRecord {
  readonly input: string;
  /** The whole input, if `input` is only its beginning. From level 7 on, like the next two. */
  readonly inputBody?: StoredBody;
  /** The display form (`shown`) of all imported messages, one on each line. */
  readonly shownBody?: StoredBody;
  /**
   * How many bytes the request's stored texts take of the file quotas of its user and its tenant.
   */
  readonly storedBytes?: number;
  /** Messages that enter the conversation before the input, such as a caller's history. */
  readonly observations: readonly Heard[];
  /** Earlier messages of an application's chat, as its chat UI shows them. */
  readonly imported?: readonly ImportedMessage[];
  readonly facts: FactsDelta;
  readonly files?: readonly FileView[];
  readonly embedding: Uint8Array | null;
  readonly bytes: number;
  /** The request's `replyTo`, which is only shown with the task. From level 5 on. */
  readonly replyTo?: string;
  /**
   * The step of another task whose history this one begins with (copied-events.ts). From level 5
   * on.
   */
  readonly fromStep?: NonNullable<OpenTask["fromStep"]>;
  /** Set if an operator reruns a step as a test. From level 7 on. */
  readonly staffTry?: NonNullable<OpenTask["staffTry"]>;
  /** What a chat agent gets. Later tasks of the chat refer to its packs. From level 8 on. */
  readonly chatRequest?: NonNullable<OpenTask["chatRequest"]>;
  /** The user's messages in a chat client's history. From level 4 on, like `dropped`. */
  readonly history?: readonly EarlierMessage[];
  /**
   * The positions of the observations that the check has kept out of the conversation. Their files
   * are no longer in `files`.
   */
  readonly dropped?: readonly number[];
  /**
   * The texts with which guardrails have replaced `input` and observations. Written until level 10.
   * From level 11 on, those fields have the rewritten texts themselves.
   */
  readonly rewritten?: Rewritten;
  /** The digests of the texts that guardrails have replaced (redacted-texts.ts). From level 11 on. */
  readonly originals?: readonly string[];
  /**
   * An edit makes a new version of a chat. These tasks belong to other versions, and this task's
   * model is told what they have done. From level 5 on.
   */
  readonly otherVersions?: readonly string[];
}

/** The stored full text, if `getAgentInput` returns only the beginning of the message. */
export function getAgentInputBody(record: InputRecord | undefined): StoredBody | undefined {
  const rewritten = record?.rewritten?.find(({ observation }) => observation === undefined);
  return rewritten === undefined ? record?.inputBody : rewritten.body;
}

/** Lists the separately stored long texts (bodies) of a request or of its record. */
export function listInputBodies({
  inputBody,
  shownBody,
  observations,
  imported = [],
  rewritten = [],
  chatRequest,
}: Pick<
  InputRecord,
  "inputBody" | "shownBody" | "observations" | "imported" | "rewritten" | "chatRequest"
>): readonly StoredBody[] {
  const texts = [
    ...observations,
    ...imported.flatMap(({ events }) => events),
    ...rewritten,
    ...(chatRequest?.packs ?? []),
  ];
  return [inputBody, shownBody, ...texts.map(({ body }) => body)].filter(
    (body) => body !== undefined,
  );
}

/** Gives a message the text that a guardrail has written for it, if there is one. */
export function applyRewrite<T extends Pick<Heard, "text" | "body">>(
  message: T,
  rewrite: Rewritten[number] | undefined,
): T {
  if (rewrite === undefined) return message;
  const { body: _, ...rest } = message;
  return { ...rest, text: rewrite.text, ...(rewrite.body && { body: rewrite.body }) } as T;
}

/** The task's message as agents get it, or its beginning. */
export const getAgentInput = (record: InputRecord | undefined): string =>
  record?.rewritten?.find(({ observation }) => observation === undefined)?.text ??
  record?.input ??
  "";

/** The task's encrypted `runtimeContext`, such as a user's access token (runtime-context.ts). */
export interface SealedRecord {
  readonly sealed: string;
}

/** How far the task's message has come through the input guardrails (message-check.ts). */
export interface CheckRecord {
  /**
   * `open`: the message has not passed the guardrails yet, or was refused. `passed`: it has passed,
   * and waits for its turn. `entered`: it was added to the conversation.
   */
  readonly state: "open" | "passed" | "entered";
  /** Once the message has passed the guardrails, it cancels the conversation's earlier tasks. */
  readonly interrupts?: true;
  /**
   * The agent whose model the guardrails use, and the last event that they see. Absent until the
   * check has begun.
   */
  readonly agent?: string;
  readonly sees?: number;
  /** The agent whose own guardrails the message has passed too. */
  readonly passedFor?: string;
}
