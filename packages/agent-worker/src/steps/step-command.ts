/**
 * Builds the command that reports a step's end to the leader. The fields that the leader fills in
 * (assignments and the time of the next attempt) are left empty.
 */
import type { Command, DispatchHead } from "@triad/protocol";
import { COMMAND_BYTES } from "../command-bytes.ts";
import type { StepOutcome } from "../ports.ts";
import { createKilledFailure } from "./interrupted-failures.ts";

export interface SizedCommand {
  readonly command: Command;
  /** Estimated size on the wire, for batching. */
  readonly bytes: number;
}

/** UTF-8 size of the longest error message, with details and a stack. */
const FAILED_BYTES = 24_576;

/** Undefined if there is nothing to commit. */
export function createOutcomeCommand(
  dispatch: DispatchHead,
  outcome: StepOutcome,
): SizedCommand | undefined {
  const { task, step, member, fence } = dispatch;
  const id = { task, step, member, fence };
  switch (outcome.kind) {
    case "aborted":
      return undefined;
    case "waits":
      return {
        command: {
          type: "StepWaits",
          ...id,
          ...(outcome.asks === undefined ? {} : { asks: outcome.asks }),
          ...(outcome.outage && { outage: outcome.outage }),
          ...(outcome.hasCaughtUp && { hasCaughtUp: true }),
          ...(outcome.isKept && { isKept: true }),
          ...(outcome.wakeInMs !== undefined && { wakeInMs: outcome.wakeInMs }),
          assign: [],
        },
        bytes: outcome.outage === undefined ? COMMAND_BYTES : FAILED_BYTES,
      };
    case "again":
      return {
        command: {
          type: "StepLost",
          ...id,
          alone: false,
          ...(outcome.isReplay && { isReplay: true }),
          assign: [],
        },
        bytes: COMMAND_BYTES,
      };
    case "failed": {
      const { cause, terminal, error, again, stack, mayBeTransient } = outcome;
      const more = {
        ...(again === undefined ? {} : { again }),
        ...(stack === undefined ? {} : { stack }),
        ...(mayBeTransient && { mayBeTransient }),
        ...(outcome.usesCustomersKey && { usesCustomersKey: outcome.usesCustomersKey }),
      };
      return {
        command: {
          type: "StepFailed",
          ...id,
          cause,
          terminal,
          error,
          retryAt: 0,
          ...more,
          assign: [],
        },
        bytes: FAILED_BYTES,
      };
    }
    case "finished": {
      const { kind: _, bytes, ...result } = outcome;
      return {
        command: { type: "StepFinished", ...id, ...result, assign: [] },
        bytes: COMMAND_BYTES + bytes,
      };
    }
  }
}

/**
 * Builds the command for a step whose thread has died.
 * @param outcome `killed` if the step itself caused the death, which fails its attempt. Otherwise
 *   it starts again in the same attempt
 * @param alone the step may be the cause, so its next start gets a thread to itself
 */
export function createDeathCommand(
  dispatch: DispatchHead,
  outcome: "killed" | "lost" | "again",
  reason: string,
  alone: boolean,
): SizedCommand {
  const { task, step, member, fence } = dispatch;
  const id = { task, step, member, fence };
  if (outcome !== "killed")
    return { command: { type: "StepLost", ...id, alone, assign: [] }, bytes: COMMAND_BYTES };
  return {
    command: { type: "StepFailed", ...id, ...createKilledFailure(reason), retryAt: 0, assign: [] },
    bytes: FAILED_BYTES,
  };
}
