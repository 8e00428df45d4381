/**
 * Lets a model's adapters take part in handling a rejected request. Only the adapters know what the
 * request contains, such as files or a schema, so they suggest what a retry could leave out: a
 * *reduction*. They never send a reduced request by themselves. core/failures/policy.ts decides
 * that.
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
  /** The provider's error message, if it has rejected an earlier try. */
  readonly why: string | undefined;
  /**
   * The adapters set this if a part that they could leave out may have caused the failure. The
   * smallest loss comes first, and the last reduction leaves out all such parts.
   */
  offered: readonly Reduction[];
  /** Set if new documents may be what makes the request too long. */
  shortened?: Reduction;
  /**
   * The `runtimeContext`, from which a model that is chosen for each request may have its API key.
   * Errors must not quote it.
   */
  readonly secrets?: object;
  /** These run if the response is accepted. Before that, an adapter must not remember anything. */
  readonly onAccepted: (() => void)[];
}

/** Set during a request to a model. */
export const adapterTry: StepStorage<AdapterTry> = new StepStorage();
