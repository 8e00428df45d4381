/** Creates steps and their members. A step has one member, or one for each agent of an ensemble. */
import type { Requirements } from "@triad/protocol";
import type { Member, OpenStep, TaskRecord } from "../../records/records.ts";

/** A member that waits for its first assignment. */
export function createMember(member: number, agent: string | null): Member {
  return {
    member,
    agent,
    state: "waiting",
    attempt: 1,
    start: 0,
    retryAt: 0,
    alone: false,
    fence: 0,
    worker: "",
    workerToken: 0,
    assignedAt: 0,
    requires: {},
    routing: null,
    voteWeight: 0,
    because: "new",
    error: null,
  };
}

/** Creates a step with one member, or as many as the ensemble has. */
export function createStep(
  n: number,
  requires: Requirements | null,
  named: string | null,
  members: number,
): OpenStep {
  return {
    n,
    requires,
    named,
    members: Array.from({ length: members }, (_, i) => createMember(i, named)),
  };
}

/** The number of members in a step of this task. */
export function countMembers(task: TaskRecord): number {
  return task.strategy.kind === "ensemble" ? task.strategy.agents : 1;
}

/**
 * The job of a step: the skills that were asked for, and by whom. All rounds of the agent share it.
 */
export function getJob({ requires, askedBy }: OpenStep): Pick<OpenStep, "requires" | "askedBy"> {
  return askedBy === undefined ? { requires } : { requires, askedBy };
}
