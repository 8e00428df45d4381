/** Lets the adapter of a model read the files of the step that calls it. */

import type { FileView } from "@triad/protocol";
import type { Reading, TextReading } from "../files/file-readings.ts";
import type { TextPage } from "../files/text-page.ts";
import { StepStorage } from "../step-storage.ts";
import { FILE_TOKENS } from "./output-size.ts";

export interface WholeFile {
  /** The media type, as the cluster knows it. */
  readonly type: string;
  readonly base64: string;
}

/**
 * The files of a step's conversation. Each method rejects with a TriadError if the file can't be
 * read.
 */
export interface ReadableFiles {
  readonly conversation: string;
  /** The token budget of a whole request to the agent's model. */
  readonly contextTokens: number;
  /** @param asText whether to extract the text of a PDF */
  reading(id: string, asText: boolean): Promise<Reading>;
  page(id: string, reading: TextReading, from: number, bytesMax: number): Promise<TextPage>;
}

export interface ShownFiles extends ReadableFiles {
  /**
   * Returns undefined if the file is larger than `bytesMax`.
   * @throws TriadError
   */
  whole(id: string, bytesMax: number): Promise<WholeFile | undefined>;
  /**
   * Set if the request has Triad's `read_file`. `ifCut`: the model gets it only if it does not see
   * all of a file.
   */
  readonly reader?: "ifCut" | "always" | undefined;
  warn(message: string): void;
}

/** A model gets a text of up to this size in its prompt. */
export const TEXT_BYTES_MAX: number = 32 * 1024;
/** A cautious estimate that fits tables and logs. Prose has more bytes per token. */
export const BYTES_PER_TOKEN = 2;

export const isShortText = ({ type, bytes }: FileView): boolean =>
  type === "text/plain" && bytes <= TEXT_BYTES_MAX;

/** Recorded steps have used this estimate to choose their messages, so it must not change. */
export const estimateFileTokens = (file: FileView): number =>
  isShortText(file) ? Math.ceil(file.bytes / BYTES_PER_TOKEN) : FILE_TOKENS;

/** Set during a call of a model. */
export const shownFiles: StepStorage<ShownFiles> = new StepStorage();
