/**
 * Detects a poison pill: a step that kills its worker's process, for example at a container's
 * memory limit. All steps of that worker die with it, and would move to the next worker together.
 *
 * A step that was running at two deaths is a suspect. A worker runs one suspect at a time, so the
 * others get through. A suspect fails after two more deaths. Any progress clears it.
 */
import { effectKind, type TaskError } from "@triad/protocol";
import type { Member, TaskRecord } from "../../records/records.ts";
import type { StateReader } from "../../store/state-reader.ts";

const DEATHS_OF_SUSPECT = 2;
export const DEATHS_MAX = 4;

export const isSuspect = ({ deaths = 0 }: Pick<Member, "deaths">): boolean =>
  deaths >= DEATHS_OF_SUSPECT;

export const clearDeaths = ({ deaths: _, ...member }: Member): Member => member;

/**
 * Counts the death of the member's worker against the step. A worker that has shut down in order
 * does not count, and neither does a death while the step only waited for a model.
 */
export function countDeath(tx: StateReader, task: TaskRecord, member: Member): Member {
  const worker = tx.worker(member.worker);
  if (worker?.token === member.workerToken && worker.down?.isLost === false) return member;
  const running = tx
    .effects(task.id, task.step?.n ?? 0, member.member)
    .filter(({ state, fence }) => state === "intended" && fence === member.fence);
  if (running.length > 0 && running.every((effect) => effectKind(effect).work === "model"))
    return member;
  return { ...member, deaths: (member.deaths ?? 0) + 1 };
}

/**
 * Returns an error if too many workers have died at this step, or undefined if it may start again.
 */
export function checkDeaths({ deaths = 0 }: Member): TaskError | undefined {
  if (deaths < DEATHS_MAX) return undefined;
  const message = `${deaths} workers died at the same point of this step, so it is probably the cause; check the memory that its tools need`;
  return { code: "TRIAD_STEP_UNSTABLE", message };
}
