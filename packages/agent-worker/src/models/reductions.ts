/**
 * Lets the adapters of a model take part in the policy for failures. They know what a request has,
 * so they say what could be left out of it. They send no reduced request by themselves.
 */
import { StepStorage } from "../step-storage.ts";

/**
 * The files of which a model gets less than usual, by their id. With `less`, it gets only the text
 * of a PDF, or a short beginning of a text. With `none`, the file is left out.
 */
export type ReducedFiles = ReadonlyMap<string, "less" | "none">;

/** What the adapters leave out of a request. */
export interface Reduction {
  readonly files?: ReducedFiles;
  /** Some models take no tools at all, so they don't get `read_file`. */
  readonly lacksReader?: true;
  readonly lacksSchema?: true;
}

export interface AdapterTry {
  readonly reduction: Reduction;
  /** The provider's words, if it has refused an earlier try. */
  readonly why: string | undefined;
  /** Set if the failure may be about such a part. The smallest loss first, and all of them last. */
  offered: readonly Reduction[];
  /** Set if new documents may be what makes the request too long. */
  shortened?: Reduction;
  /** The `runtimeContext` from which a picked model may have its key. Errors must not quote it. */
  readonly secrets?: object;
  /** These run if the answer counts. Nothing may be remembered before. */
  readonly onAccepted: (() => void)[];
}

/** Set during a request to a model. */
export const adapterTry: StepStorage<AdapterTry> = new StepStorage();
