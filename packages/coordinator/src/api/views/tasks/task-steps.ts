/**
 * Reads the steps for a task's view, with consecutive rounds joined. The steps of long loops are
 * cached, so reading such a task again costs only its new steps.
 */
import { ExpiringMap } from "@triad/protocol/internal";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";
import type { AgreedStep, Negotiations } from "../negotiations.ts";
import { type Joined, joinRounds } from "./joined-rounds.ts";
import { stepsOf } from "./task-view.ts";

type Steps = readonly Joined<AgreedStep>[];

const CACHE_BYTES = 4 * 1024 * 1024;
/** A task is cached if it has this many steps for each joined one. */
const ROUNDS_MIN = 100;

export class TaskSteps {
  private readonly state: StateReader;
  private readonly negotiations: Negotiations;
  private readonly cache = new ExpiringMap<Steps>(CACHE_BYTES);

  constructor(state: StateReader, negotiations: Negotiations) {
    this.state = state;
    this.negotiations = negotiations;
  }

  /**
   * @param current reads the task. It is called again if the reading has paused, because more steps
   *   may be committed meanwhile
   */
  async read(
    current: () => TaskRecord,
  ): Promise<{ readonly task: TaskRecord; readonly steps: Steps }> {
    let task = current();
    let steps = this.readCached(task);
    // Becomes false if a fence shows that steps were undone during the read.
    let isCacheable = true;
    for (let stepsRead = steps.at(-1)?.n ?? 0; stepsRead < task.steps; task = current()) {
      const fence = task.steps >= ROUNDS_MIN ? this.fenceAt(task.id, task.steps) : undefined;
      isCacheable &&=
        stepsRead === 0 || steps.at(-1)?.fences[0] === this.fenceAt(task.id, stepsRead);
      steps = joinRounds([
        ...steps,
        ...(await this.negotiations.agreed(task.id, await stepsOf(this.state, task, stepsRead))),
      ]);
      stepsRead = task.steps;
      isCacheable &&= fence !== undefined && steps.at(-1)?.fences[0] === fence;
    }
    if (isCacheable && task.steps >= ROUNDS_MIN * Math.max(1, steps.length))
      this.cache.set(task.id, steps, 2 * JSON.stringify(steps).length);
    return { task, steps };
  }

  /**
   * Fences are unique, and an undo takes back the latest steps. So a step's fence tells whether
   * anything up to it has changed.
   */
  private fenceAt(task: string, n: number): number | undefined {
    return this.state.step(task, n)?.fences[0];
  }

  private readCached({ id, steps: count }: TaskRecord): Steps {
    const steps = this.cache.get(id) ?? [];
    const last = steps.at(-1);
    return last !== undefined && last.n <= count && this.fenceAt(id, last.n) === last.fences[0]
      ? steps
      : [];
  }
}
