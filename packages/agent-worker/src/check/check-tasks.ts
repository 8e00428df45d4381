/**
 * Checks one page of waiting steps against new code, for `triad deploy --check`. Several steps are
 * checked at a time, within a bound on memory.
 */
import { type Dispatch, decodeDispatchBody, listOutcomeBodies, Semaphore } from "@triad/protocol";
import type { PendingRequest, WaitingStep } from "@triad/protocol/internal";
import { KeptTranscripts } from "../core/index.ts";
import { DryStart, type DryStartPorts } from "./dry-start.ts";
import { type Forecast, forecastStep, pickMostSerious } from "./forecast.ts";
import { followReplacingCall } from "./replacing-call.ts";

/**
 * A step is weighted by the large values that it will load, so that few large steps run at once.
 */
const BYTES_AT_ONCE = 64 * 1024 ** 2;
const STEP_BYTES = 1024 ** 2;

export interface TaskForecast extends Forecast {
  readonly task: string;
  readonly agent: string;
  /** Absent for a task. Otherwise `task` is the id of the `PendingRequest`. */
  readonly kind?: Exclude<PendingRequest["kind"], "task">;
  /** The task has failed, and the forecast is about its retry. */
  readonly hasFailed?: true;
}

/** Returns one forecast for each task. For an ensemble, it is the most serious one of its members. */
export async function checkTasks(
  steps: readonly WaitingStep[],
  ports: DryStartPorts,
): Promise<readonly TaskForecast[]> {
  const running = new Semaphore(BYTES_AT_ONCE);
  const forecasts = await Promise.all(
    steps
      .map(toDispatch)
      .map((dispatch) =>
        running.run(() => checkStep(dispatch, ports), STEP_BYTES + countStoredBytes(dispatch)),
      ),
  );
  return [...Map.groupBy(forecasts, ({ task }) => task).values()].map(pickMostSerious);
}

async function checkStep(dispatch: Dispatch, ports: DryStartPorts): Promise<TaskForecast> {
  const { task, agent } = dispatch;
  const first = await new DryStart(dispatch, ports).run();
  const result = await followReplacingCall(first, dispatch, ports);
  return { task, agent, ...forecastStep(dispatch, result) };
}

function toDispatch({ head, body }: WaitingStep): Dispatch {
  const decoded = decodeDispatchBody(Buffer.from(body, "base64"));
  // The body has the whole transcript, so nothing is lacking.
  return new KeptTranscripts().complete({ ...head, no: 0 }, decoded) as Dispatch;
}

function countStoredBytes({ effects = [], inputBody }: Dispatch): number {
  const bodies = effects.flatMap(({ outcome }) => listOutcomeBodies(outcome));
  return bodies.reduce((sum, body) => sum + (body?.bytes ?? 0), inputBody?.bytes ?? 0);
}
