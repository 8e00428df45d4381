/** Types of the authoring API for files and for the memory of users. */
import type { FileView, TranscriptEvent } from "@triad/protocol";
import type { Workspace } from "./workspace-types.ts";

/** A Blob of `fs.openAsBlob` is never in memory as a whole. */
export type FileContent = Uint8Array | string | Blob;

export interface FileOptions {
  /** Whether the user gets the file with the answer. Default: true. */
  readonly attach?: boolean;
}

export interface RecallOptions {
  /** How many messages. Default: 5. */
  readonly k?: number;
  /**
   * `user` searches the other conversations of the task's user, if the team has `memory`. Default:
   * `conversation`.
   */
  readonly of?: "conversation" | "user";
}

/** A message found by `turn.recall`, with its score. */
export interface Recalled {
  /**
   * From another conversation, it has only `type`, `at`, `task`, `by` and `text`. Its other fields
   * are empty.
   */
  readonly event: TranscriptEvent;
  /** Higher is better. It may exceed 1, and compares only the results of one search. */
  readonly score: number;
  /** Set if it is from another conversation. */
  readonly conversation?: string;
}

/**
 * With overloads in place of this type, `list.map(turn.read)` would compile for only one kind of
 * list. `any` counts as an event.
 */
export type ContentOf<Source> = 0 extends 1 & Source
  ? string
  : Source extends Omit<TranscriptEvent, "content">
    ? string
    : ReadableStream<Uint8Array>;

/** The part of `turn` that reads and makes files. */
export interface TurnFiles {
  /** The files that came with the input. */
  readonly files: readonly FileView[];
  /**
   * The full text of an event, because the transcript holds only the beginning of a large output.
   * Or the bytes of a file of this conversation, by its reference or its id.
   * @example
   * for (const file of turn.files) {
   *   const text = await new Response(await turn.read(file)).text();
   *   turn.log.info(`${file.name} has ${text.length} characters`);
   * }
   */
  read<Source extends TranscriptEvent | FileView | string = TranscriptEvent>(
    source: Source,
  ): Promise<ContentOf<Source>>;
  /**
   * Stores a file, and adds it to the task's answer. If a tool returns the result, the model sees
   * the file. It replaces an earlier file of the answer with this name, unless another tool or
   * subagent of the same step made that. The files of a failed attempt, tool or subagent are left
   * out.
   * @example await turn.file("order,euros\n7,65\n", "refunds.csv");
   */
  file(content: FileContent, name: string, options?: FileOptions): Promise<FileView>;
  /** Files by path, which follow the conversation. The user's files are among them. */
  readonly workspace: Workspace;
}
