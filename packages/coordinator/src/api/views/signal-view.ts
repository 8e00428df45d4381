/** Shows the signals for which a task waits, and those that are kept under a name. */
import type { AwaitedSignal, Json, SignalList } from "@triad/protocol";
import { iso } from "../../iso-time.ts";
import type { EffectRecord } from "../../rules/state/records/effect-records.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import { readAskedEffects } from "../../rules/state/store/journal.ts";
import { listOldSignals } from "../../rules/state/store/old-signals.ts";
import {
  getSignalId,
  listKeptSignals,
  readSignal,
  readWaiters,
} from "../../rules/state/store/signal-store.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { sha256 } from "../../sha256.ts";
import type { TextOf } from "./whole-texts.ts";

const WAITS_SHOWN = 100;
const OLD_SIGNALS_SHOWN = 100;

function showWait(task: string, effect: EffectRecord | undefined): readonly AwaitedSignal[] {
  if (effect?.signal === undefined || effect.state !== "asked") return [];
  const { name, misfit } = effect.signal;
  const until = effect.until === undefined ? {} : { until: iso(effect.until) };
  return [{ name, task, ...until, ...(misfit !== undefined && { misfit }) }];
}

export function listOwnSignalWaits(
  state: StateReader,
  { id, step }: TaskRecord,
): readonly AwaitedSignal[] {
  if (step === null) return [];
  return step.members
    .filter((member) => member.state === "parked")
    .flatMap(({ member }) => readAskedEffects(state, { task: id, step: step.n, member }))
    .flatMap((effect) => showWait(id, effect));
}

export function showSignals(
  state: StateReader,
  space: string,
  name: string,
  textOf: TextOf,
): SignalList {
  const id = getSignalId(sha256, space, name);
  const stored = [...listOldSignals(state, id, OLD_SIGNALS_SHOWN), ...listKeptSignals(state, id)];
  const signals = stored.map((kept) => {
    const { data, body, who } = readSignal(state, kept);
    return {
      data: JSON.parse(
        body === undefined
          ? data
          : textOf({
              ...body,
              head: JSON.stringify(
                `${body.head}… [${body.bytes} bytes are too many for this list]`,
              ),
            }),
      ) as Json,
      sentAt: iso(kept.at),
      ...(who !== undefined && { sentBy: who }),
      expiresAt: iso(kept.until),
    };
  });
  const waits = readWaiters(state, id, WAITS_SHOWN)
    .filter(({ task, step }) => state.task(task)?.step?.n === step)
    .flatMap(({ task, step, member, n }) => showWait(task, state.effect(task, step, member, n)));
  return { name, signals, waits };
}
