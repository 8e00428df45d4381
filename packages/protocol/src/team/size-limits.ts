import { FACTS_BYTES_MAX } from "../limits.ts";

export interface SizeLimits {
  /** The facts that one step sets. */
  readonly stepFactsBytesMax: number;
}

export const getSizeLimits = (): SizeLimits => ({ stepFactsBytesMax: FACTS_BYTES_MAX });
