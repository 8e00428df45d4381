/** Makes a read linearizable. */
import { limits, type Timer, TriadError, untilAnswered } from "@triad/protocol";
import { ReadIndexError } from "./ports.ts";
import type { RaftDriver } from "./raft-driver.ts";

/**
 * Returns the index that this coordinator must apply before it may read: everything acknowledged
 * before this call. Keeps trying during an election.
 * @throws TriadError TRIAD_NO_LEADER
 */
export function acknowledgedIndex(
  driver: Pick<RaftDriver, "readIndex">,
  clock: Timer,
  {
    withinMs = limits.FORWARD_MS,
    ...rest
  }: { readonly withinMs?: number; readonly signal?: AbortSignal } = {},
): Promise<number> {
  let limitMs = withinMs;
  return untilAnswered({
    clock,
    withinMs: () => limitMs,
    ...rest,
    ask: async () => {
      try {
        return { kind: "answer", value: await driver.readIndex() };
      } catch (error) {
        if (!(error instanceof ReadIndexError)) throw error;
        if (error.reason === "stopped")
          throw new TriadError("TRIAD_NO_LEADER", "this coordinator stops");
        // A silent leader is replaced later than a dead one.
        if (error.reason === "leaderChanged") limitMs = Math.max(limitMs, limits.SILENT_LEADER_MS);
        return { kind: "again" };
      }
    },
  });
}
