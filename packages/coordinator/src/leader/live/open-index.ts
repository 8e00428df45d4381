/**
 * An index in memory of the unfinished tasks of each tenant (`space`), so that they can be listed
 * and counted without reading their records. Millions may wait for a person or a time, so it keeps
 * only a few fields of each. Tasks that compute scores are left out.
 */
import { spaceOf } from "@triad/protocol";
import type { ListedQuestion, Rest } from "../../rules/state/records/rest-records.ts";

export interface OpenTask {
  readonly id: string;
  readonly openedAt: number;
  /** It has a question for a person. */
  readonly isAsking: boolean;
  /**
   * For a suspended task: when a timer or a deadline next wakes it. `Rest` is the stored summary of
   * such a task.
   */
  readonly dueAt: number | null;
  readonly isForSignal?: true;
  readonly questions: readonly ListedQuestion[] | undefined;
}

export function toIdleTask(
  id: string,
  openedAt: number,
  { dueAt, questions, isForSignal, isForUser }: Rest,
): OpenTask {
  const isAsking = questions.length > 0 || isForUser === true;
  return {
    id,
    openedAt,
    isAsking,
    dueAt,
    questions: isAsking ? questions : undefined,
    ...(isForSignal && { isForSignal }),
  };
}

export class OpenIndex {
  private readonly spaces = new Map<string, Map<string, OpenTask>>();
  /** The suspended tasks that have stopped at a code change, with these questions. */
  readonly stops: Map<string, readonly ListedQuestion[]> = new Map();
  size = 0;
  asking = 0;
  awaitingSignals = 0;

  clear(): void {
    this.spaces.clear();
    this.stops.clear();
    this.size = 0;
    this.asking = 0;
    this.awaitingSignals = 0;
  }

  get(id: string): OpenTask | undefined {
    return this.spaces.get(spaceOf(id))?.get(id);
  }

  /** @param task undefined if it has ended */
  set(id: string, task: OpenTask | undefined): void {
    const space = spaceOf(id);
    const tenantTasks = this.spaces.get(space) ?? new Map<string, OpenTask>();
    const before = tenantTasks.get(id);
    this.size += Number(task !== undefined) - Number(before !== undefined);
    this.asking += Number(task?.isAsking === true) - Number(before?.isAsking === true);
    this.awaitingSignals +=
      Number(task?.isForSignal === true) - Number(before?.isForSignal === true);

    const stops = task?.questions?.filter(({ stop }) => stop !== undefined);
    if (stops?.length) this.stops.set(id, stops);
    else this.stops.delete(id);

    if (task === undefined) tenantTasks.delete(id);
    else tenantTasks.set(id, task);
    if (tenantTasks.size === 0) this.spaces.delete(space);
    else this.spaces.set(space, tenantTasks);
  }

  get count(): number {
    let count = 0;
    for (const tasks of this.spaces.values()) count += tasks.size;
    return count;
  }

  /**
   * A copy, so that it may be read in slices while tasks come and go.
   * @param space empty for the whole cluster
   */
  of(space: string): readonly OpenTask[] {
    const openTasks: OpenTask[] = [];
    for (const tasks of space === "" ? this.spaces.values() : [this.spaces.get(space)])
      for (const task of tasks?.values() ?? []) openTasks.push(task);
    return openTasks;
  }
}
