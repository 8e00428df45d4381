/** The rules of a released level, as a coordinator of this version calls them. */
import type { Command, CommandResult } from "@triad/protocol";
import type { Rules } from "../rules/state/rules.ts";
import type { StateSource } from "../rules/state/store/state-reader.ts";
import { Transaction } from "../rules/state/store/transaction.ts";
import { loadMigrations } from "./load-migrations.ts";

/** Up to level 10, the rules can't ask the router. Their dry run shows which steps wait. */
interface FrozenRules extends Omit<Rules, "planCommand"> {
  readonly rehearse: (...command: [StateSource, Command, number, unknown]) => {
    readonly result: CommandResult;
    readonly events: readonly { readonly kind: string; readonly task: string }[];
    readonly after: StateSource;
  };
}

/** They load at their first use, because a new log begins at level 0 too, but never needs them. */
export function getFrozenRules(level: number): Rules {
  let rules: FrozenRules | undefined;
  const load = (): FrozenRules => {
    rules ??= loadMigrations().loadFrozenRules(level) as FrozenRules;
    return rules;
  };
  return {
    applyEntry: (...entry) => load().applyEntry(...entry),
    planCommand(state, proposed, at, sha256, route) {
      let command = proposed;
      if ("assign" in proposed) {
        const unrouted = { ...proposed, assign: [] };
        const { result, events, after } = load().rehearse(state, unrouted, at, sha256);
        const waiting = events.flatMap(({ kind, task }) => (kind === "waiting" ? task : []));
        // The transaction class of those rules lacks the current read methods.
        command = { ...proposed, assign: route(new Transaction(after), waiting, result) };
      }
      const { results, events, writes } = load().applyEntry(state, [command], at, sha256);
      return { result: results[0] as CommandResult, events, writes };
    },
    // The first entry of a log is empty. No level takes a checkpoint of that.
    isCheckpointDue: (since) => since.commands > 0 && load().isCheckpointDue(since),
  };
}
