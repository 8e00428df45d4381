/** Lets the adapter of a model read the files of the step that calls it. */
import { AsyncLocalStorage } from "node:async_hooks";
import type { FileView } from "@triad/protocol";
import { FILE_TOKENS } from "./told-output.ts";

export interface WholeFile {
  /** As the cluster knows it. */
  readonly type: string;
  readonly base64: string;
}

export interface ShownFiles {
  /** Undefined if the file is larger. @throws TriadError */
  whole(id: string, bytesMax: number): Promise<WholeFile | undefined>;
  warn(message: string): void;
}

/** A model gets a text of up to this size in its prompt. */
export const TEXT_BYTES_MAX: number = 32 * 1024;
/** As in tables and logs. Prose has more. */
const BYTES_PER_TOKEN = 2;

export const tokensOfFile = ({ type, bytes }: FileView): number =>
  type === "text/plain" && bytes <= TEXT_BYTES_MAX ? Math.ceil(bytes / BYTES_PER_TOKEN) : FILE_TOKENS;

/** Set during a call of a model. */
export const shownFiles: AsyncLocalStorage<ShownFiles> = new AsyncLocalStorage();
