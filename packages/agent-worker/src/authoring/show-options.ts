/** The types for `turn.show` and `turn.writer`, which send data to the chat UI. */

export interface ShowOptions {
  /**
   * A later part with the same name and id takes the place of this one. Default: each part is
   * added.
   */
  readonly id?: string;
  /**
   * The part is not stored. The browser gets it only in `onData`, and only while the step runs.
   * Default: false.
   */
  readonly transient?: boolean;
}

/** A `UIMessageChunk` of the AI SDK. */
export interface PageChunk {
  /** Such as `data-weather` or `text-delta`. It decides which other fields the chunk has. */
  readonly type: string;
  readonly [field: string]: unknown;
}

/** A `UIMessageStreamWriter` of the AI SDK, of any version and for any type of message. */
export interface PageWriter {
  /** Passes on data, text, sources, files and metadata. The log warns of other chunks. */
  write(chunk: PageChunk): void;
  /** What the stream has after the step's end is lost. So let the tool wait for that stream. */
  merge(stream: ReadableStream<PageChunk>): void;
  /** Logs a warning. It gets the error of a merged stream, which does not fail the step. */
  onError: ((error: unknown) => void) | undefined;
}
