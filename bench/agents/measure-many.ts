/**
 * Thousands of conversations that wait for a slow model at the same time. The model holds every
 * answer back until no more requests arrive.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { Refusal } from "./http.ts";
import type { Figures, Stage } from "./trial.ts";

const ANSWER = "One moment, please.";
const WARM_CONVERSATIONS = 50;
/** 500 customers arrive in a second. */
const ARRIVAL_MS = 2;
/** If no request has reached the model for this long, the system lets no more through. */
const QUIET_MS = 4_000;
const LOOK_MS = 250;
/**
 * The shares of the time limit after which the model answers in any case, and after which open
 * conversations count as unfinished.
 */
const HOLD_SHARE = 0.6;
const WAIT_SHARE = 0.9;

function outcomeOf(error: unknown): string {
  if (error instanceof Refusal) return `refused ${error.code}`;
  const { code, message } = error as NodeJS.ErrnoException;
  return code === "ECONNRESET" || code === "EPIPE"
    ? "reset"
    : `failed ${code ?? message.slice(0, 80)}`;
}

/** The outcomes of one kind, such as "12 TRIAD_QUEUE_FULL", or 0. */
function listed(outcomes: readonly string[], kind: string): string | 0 {
  const groups = Map.groupBy(
    outcomes.filter((outcome) => outcome.startsWith(kind)),
    (outcome) => outcome.slice(kind.length),
  );
  return [...groups].map(([what, { length }]) => `${length}${what}`).join(", ") || 0;
}

export async function measureMany({
  system,
  model,
  size,
  limitSeconds,
  say,
}: Stage): Promise<Figures> {
  const converse = (): Promise<boolean> =>
    system.ask(
      { to: "support", conversation: randomUUID(), input: "Where is my suitcase?" },
      ANSWER,
    );
  await system.start();
  model.script = () => ({ text: ANSWER });
  await Promise.all(Array.from({ length: Math.min(size, WARM_CONVERSATIONS) }, converse));
  const before = system.usage();
  const release = Promise.withResolvers<void>();
  let askedAt = performance.now();
  model.script = () => {
    askedAt = performance.now();
    return { text: ANSWER, heldUntil: release.promise };
  };
  const outcomes: string[] = [];
  for (let n = 0; n < size; n++) {
    void pause(n * ARRIVAL_MS)
      .then(converse)
      .then(() => "completed", outcomeOf)
      .then((outcome) => outcomes.push(outcome));
  }
  const arrivedAt = performance.now() + size * ARRIVAL_MS;
  const waitWhile = async (isSo: () => boolean, share: number): Promise<void> => {
    for (let looks = 1; isSo() && process.uptime() < limitSeconds * share; looks++) {
      if (looks % 8 === 0)
        say(`${model.open} wait for the model, ${outcomes.length} of ${size} have ended`);
      await pause(LOOK_MS);
    }
  };
  await waitWhile(
    () =>
      model.open + outcomes.length < size &&
      performance.now() < Math.max(arrivedAt, askedAt) + QUIET_MS,
    HOLD_SHARE,
  );
  const [open, held] = [model.open, system.usage()];
  release.resolve();
  await waitWhile(() => outcomes.length < size, WAIT_SHARE);
  const completed = outcomes.filter((outcome) => outcome === "completed").length;
  const after = system.usage();
  return {
    "open at the model at once": open,
    "KB of memory for each of these": (1024 * (held.rssMib - before.rssMib)) / open,
    "KB of anonymous memory for each": (1024 * (held.anonymousMib - before.anonymousMib)) / open,
    completed,
    refused: listed(outcomes, "refused"),
    "connections reset": listed(outcomes, "reset"),
    failed: listed(outcomes, "failed"),
    "unfinished at the time limit": size - outcomes.length,
    "processor ms for each completed one": (after.cpuMs - before.cpuMs) / completed,
    "peak MiB": after.peakMib,
    "anonymous MiB at the end": after.anonymousMib,
  };
}
