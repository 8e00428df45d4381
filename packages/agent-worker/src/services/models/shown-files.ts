/** Lets the adapter of a model read the files of the step that calls it. */
import { AsyncLocalStorage } from "node:async_hooks";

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

/** Set during a call of a model. */
export const shownFiles: AsyncLocalStorage<ShownFiles> = new AsyncLocalStorage();
