/** Measures how far actors and timers are behind, for the metrics. */
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

export interface ActorLoad {
  /** By the actors' name. An agent with instructions is listed only while messages wait for it. */
  readonly queues: ReadonlyMap<string, { readonly queued: number; readonly longest: number }>;
  readonly timerDelayMs: number;
}

/** @param tasks the unfinished tasks that are not suspended */
export function measureActorLoad(
  state: StateReader,
  tasks: Iterable<TaskRecord>,
  now: number,
): ActorLoad {
  const names = state.team()?.agents.filter((name) => state.agent(name)?.manifest.handlers) ?? [];
  const queues = new Map(names.map((name) => [name, { queued: 0, longest: 0 }]));
  const waiting = [...tasks].filter(({ phase }) => phase === "queued");
  for (const [id, { length }] of Map.groupBy(waiting, ({ conversation }) => conversation)) {
    const name = state.conversation(id)?.actor?.name;
    if (name === undefined) continue;
    const { queued = 0, longest = 0 } = queues.get(name) ?? {};
    queues.set(name, { queued: queued + length, longest: Math.max(longest, length) });
  }
  return { queues, timerDelayMs: Math.max(0, now - (state.meta().nextTimer ?? now)) };
}
