/**
 * Lists the held idempotency keys of a task and its subagents. A failed call holds its key, so that
 * a repeat of the call gets the same one.
 */
import type { HeldKeyView } from "@triad/protocol";
import { readWrite } from "../../../rules/state/ledger/writes.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";
import { CallSearch } from "../../../rules/state/tasks/call-history/call-search.ts";
import { holdsKey } from "../../../rules/state/tasks/repeats/free-key.ts";
import { readState } from "../../../rules/state/tasks/repeats/open-writes.ts";

export function listHeldKeys(state: StateReader, root: TaskRecord): readonly HeldKeyView[] {
  const failed = new CallSearch(state)
    .find(root)
    .filter((call) => call.state === "failed" || call.state === "unknown");
  return failed.flatMap(({ task, step, member, effects, ...call }) =>
    effects.flatMap((effect) => {
      const place = { task: task.id, step, member };
      const callState = readState(state, { task, place, effect });
      // An effect that has succeeded inside a failed tool has no stored error.
      if (callState === "done" || !holdsKey(state, { task, place, effect })) return [];
      const { requests } = readWrite(state, effect);
      return {
        task: task.id,
        id: [step, member, effect.n, effect.fence].join("."),
        tool: call.name,
        input: call.input ?? "",
        state: callState,
        writes: requests ?? [],
        warning: writeWarning(callState, requests),
      };
    }),
  );
}

function writeWarning(state: HeldKeyView["state"], writes: readonly string[] | undefined): string {
  const sentences = [
    writes === undefined
      ? "No request of this call is known to have succeeded."
      : `These requests of the call have succeeded, and a new key repeats them: ${writes.join(", ")}.`,
    ...(state === "unknown" ? ["Its outcome is unknown, so it may have happened."] : []),
    "Check with the provider before you free the key.",
  ];
  return sentences.join(" ");
}
