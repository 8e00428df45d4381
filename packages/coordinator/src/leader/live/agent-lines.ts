/**
 * Holds the tasks that have found an agent full, and says whose turn it is. waiting-queue.ts tries
 * them when a slot (capacity for one step) is freed.
 *
 * Each agent has a line. A line consists of groups, whose tasks have the same needs (`wants`). The
 * next task is that of the queue key (a tenant and a user) with the fewest slots at the agent,
 * whatever its group. The order of each map is the order of the turns, and decides a tie.
 */

import { FairQueue, moveToEnd, NOBODY, type QueueKey, type SlotCounts } from "./fair-queue.ts";
import { compareSlotCounts, estimateTasksAhead } from "./fair-shares.ts";
import { QueueKeyCounts } from "./queue-key-counts.ts";

/** Stands for the name of the full agent if the task waits for no particular one. */
export const NO_AGENT = "";
/** Groups of one line that are compared for a slot. */
const GROUPS_COMPARED_MAX = 16;

export interface TaskGroup {
  readonly agent: string;
  readonly wants: string;
  readonly tasks: FairQueue;
}

interface NextTask {
  readonly group: TaskGroup;
  readonly item: string;
  readonly queueKey: QueueKey;
}

export class AgentLines {
  /** Agent → wants → group. */
  private readonly lines = new Map<string, Map<string, TaskGroup>>();
  private readonly groupByTask = new Map<string, TaskGroup>();
  private readonly counts = new QueueKeyCounts();

  /** The number of lines. None of them is empty. */
  get size(): number {
    return this.lines.size;
  }

  has(agent: string): boolean {
    return this.lines.has(agent);
  }

  listAgents(): string[] {
    return [...this.lines.keys()];
  }

  findGroup(task: string): TaskGroup | undefined {
    return this.groupByTask.get(task);
  }

  /** A task that is in this group already keeps its position. */
  add(task: string, agent: string, wants: string, queueKey: QueueKey): void {
    const currentGroup = this.groupByTask.get(task);
    if (currentGroup?.agent === agent && currentGroup.wants === wants) return;
    this.remove(task);
    const line = this.lines.get(agent) ?? new Map<string, TaskGroup>();
    const group = line.get(wants) ?? { agent, wants, tasks: new FairQueue() };
    this.lines.set(agent, line.set(wants, group));
    group.tasks.add(task, queueKey);
    this.groupByTask.set(task, group);
    this.counts.add(agent, queueKey, 1);
  }

  remove(task: string): void {
    const group = this.groupByTask.get(task);
    if (group === undefined) return;
    const { agent, wants, tasks } = group;
    this.groupByTask.delete(task);
    this.counts.add(agent, tasks.findQueueKey(task) ?? NOBODY, -1);
    tasks.delete(task);
    const line = this.lines.get(agent);
    if (tasks.size === 0) line?.delete(wants);
    if (line?.size === 0) this.lines.delete(agent);
  }

  clear(): void {
    for (const part of [this.lines, this.groupByTask, this.counts]) part.clear();
  }

  /** The task whose turn it is at this agent. It stays in its group. */
  findNextTask(
    agent: string,
    slots: SlotCounts,
    except?: ReadonlySet<TaskGroup>,
  ): NextTask | undefined {
    let best: NextTask | undefined;
    let compared = 0;
    for (const group of this.lines.get(agent)?.values() ?? []) {
      if (except?.has(group)) continue;
      const candidate = group.tasks.next(slots);
      if (candidate === undefined) continue;
      if (best === undefined || compareSlotCounts(best.queueKey, candidate.queueKey, slots) > 0)
        best = { group, ...candidate };
      if (++compared >= GROUPS_COMPARED_MAX) break;
    }
    return best;
  }

  /** The queue key and the group have had their turn. */
  markServed(group: TaskGroup, queueKey: QueueKey): void {
    group.tasks.markServed(queueKey);
    const line = this.lines.get(group.agent);
    if (line !== undefined) moveToEnd(line, group.wants);
  }

  /** The agent's line has had its turn. */
  moveToEnd(agent: string): void {
    moveToEnd(this.lines, agent);
  }

  /**
   * Estimates how many tasks the agent would serve before this one: those of the same user, plus
   * one of each other user and tenant per turn. `task` is "" for a new task.
   *
   * For a task that is in this agent's line already, the result is 0 if a slot is free, because it
   * is next. Otherwise the rest of the line counts, so that the router may prefer another agent.
   */
  countAhead(task: string, agent: string, hasFreeSlot: boolean, { space, user }: QueueKey): number {
    const agentCounts = this.counts.of(agent);
    const isInLine = this.groupByTask.get(task)?.agent === agent;
    if (agentCounts.count === 0 || (isInLine && hasFreeSlot)) return 0;
    const tenantCounts = agentCounts.of(space);
    const aheadOfSameUser = tenantCounts.of(user).count - (isInLine ? 1 : 0);
    const aheadInSpace = estimateTasksAhead(tenantCounts, user, aheadOfSameUser);
    return estimateTasksAhead(agentCounts, space, aheadInSpace);
  }

  /** How many tasks wait for a slot at each agent. */
  countByAgent(): readonly (readonly [agent: string, tasks: number])[] {
    const agents = this.listAgents().filter((agent) => agent !== NO_AGENT);
    return agents.map((agent) => [agent, this.counts.of(agent).count]);
  }
}
