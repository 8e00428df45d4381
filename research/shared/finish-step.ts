import type { Dispatch } from "@triad/protocol";
import type { MemoryLeader } from "../../packages/coordinator/src/memory/memory-leader.ts";

/** Plays an agent that finishes its task at once, and a person who rates it. */
export function finishStep(
  leader: MemoryLeader,
  { task, step, member, fence }: Dispatch,
  quality: number,
): void {
  const result = {
    output: "",
    facts: {},
    usage: { tokensIn: 0, tokensOut: 0, costUsd: 0 },
    serviceMs: 1,
  };
  leader.demand({
    type: "StepFinished",
    task,
    step,
    member,
    fence,
    ...result,
    next: { kind: "finish" },
    assign: [],
  });
  leader.demand({ type: "Feedback", task, quality, request: "rating" });
}
