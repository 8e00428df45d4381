/** Registers a team once its new models are checked. The cluster says which ones are new. */
import { type CommandResult, limits, pause, type RegisterTeam } from "@triad/protocol";
import type { Logger } from "pino";
import type { Clock } from "../../ports.ts";

/**
 * Longer than a probe's own timeout, because a model object may ignore that, or a thread may die.
 */
const CHECK_MS_MAX = 30_000;
const REASON_LENGTH = 512;

/** Resolves with the reason why a model has failed its check, if one has. */
export type CheckModels = (labels: readonly string[]) => Promise<string | undefined>;

interface RegistrationPorts {
  register(check?: RegisterTeam["modelCheck"]): Promise<CommandResult>;
  readonly checkModels: CheckModels;
  readonly clock: Clock;
  readonly log: Logger;
}

export async function registerAfterCheck(ports: RegistrationPorts): Promise<CommandResult> {
  const first = await ports.register({ state: "open" });
  const { newModels } = Object(first.details) as { newModels?: readonly string[] };
  if (newModels === undefined) return first;

  const refusal = await checkInTime(newModels, ports);
  if (refusal === undefined) return ports.register();

  // Wait until any old workers that have gone count as lost. If they have, this worker is needed.
  await pause(ports.clock, limits.WORKER_LOST_MS + 1_000);
  const reason = refusal.slice(0, REASON_LENGTH).toWellFormed();
  const second = await ports.register({ state: "refused", reason });
  if (Object(second.details).isKeptOut !== true) return second;

  const message = `a new model has failed its check (to go on anyway, use --skip-model-check or TRIAD_SKIP_MODEL_CHECK=1): ${reason}`;
  return { outcome: "refused", code: "TRIAD_VERSION_FAILED", message };
}

function checkInTime(
  models: readonly string[],
  { checkModels, clock, log }: RegistrationPorts,
): Promise<string | undefined> {
  log.info({ models }, "checking the new models");
  const { promise: late, resolve } = Promise.withResolvers<undefined>();
  const cancel = clock.schedule(CHECK_MS_MAX, () => {
    log.warn({ models }, "the check of the new models has not ended, so the rollout goes on");
    resolve(undefined);
  });
  return Promise.race([checkModels(models), late]).finally(cancel);
}
