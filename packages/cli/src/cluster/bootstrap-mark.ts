/**
 * Marks a cluster as bootstrapped once all of its coordinators were ready. After that, none of them
 * is started with --bootstrap again.
 */
import { messageOf } from "@triad/protocol/words";
import type { ClusterFiles } from "./cluster-files.ts";

const POLL_MS = 250;

export interface MarkOptions {
  /** Whether every coordinator is ready now. */
  readonly ready: () => Promise<boolean>;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
}

/**
 * Resolves when the mark is on disk or `signal` fires. A failed write (a full disk, for example) is
 * retried: without the mark, a store that is lost later would be taken for a new one.
 */
export async function markWhenReady(
  files: ClusterFiles,
  { ready, log, signal }: MarkOptions,
): Promise<void> {
  let problem = "";
  while (!signal.aborted && !files.bootstrapped) {
    if (await ready()) {
      try {
        files.markBootstrapped();
        log("every coordinator was ready: the cluster is bootstrapped");
        return;
      } catch (error) {
        if (messageOf(error) !== problem)
          log(`can't mark the cluster as bootstrapped, retrying: ${messageOf(error)}`);
        problem = messageOf(error);
      }
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}
