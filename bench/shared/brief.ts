/**
 * With BENCH_BRIEF=1, a benchmark only shows that it still runs, as CI does. What has no option is
 * as small as it can be, and no target is checked. Its figures mean nothing then.
 */
export const IS_BRIEF: boolean = process.env["BENCH_BRIEF"] === "1";

/** A lone coordinator starts sooner, and has no elections on a busy machine. */
export const CLUSTER_SIZE: { readonly coordinators: number; readonly workers: number } = IS_BRIEF
  ? { coordinators: 1, workers: 1 }
  : { coordinators: 3, workers: 2 };

/** The exit code of a run that has missed a target. */
export const MISSED: number = IS_BRIEF ? 0 : 1;
