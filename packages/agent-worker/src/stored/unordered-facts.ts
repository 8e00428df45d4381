/**
 * Merges the changes of facts that parallel tool calls have recorded before 2.0.0, in a team with
 * `defaults` before "0.8". No such call saw the changes of another, so in a replay the last record
 * alone would lose them. They are merged in the order of the calls. If two can't be merged, the
 * later call wins.
 */
import { isDeepStrictEqual } from "node:util";
import type { FactsDelta, Json } from "@triad/protocol";
import { getField, isWorkspaceFact } from "@triad/protocol/internal";
import { mergeFact } from "./merge-fact.ts";

interface CallChanges {
  readonly call: { readonly name: string; readonly input: unknown };
  readonly changes: FactsDelta;
  /** The facts as the call got them. */
  readonly base: Readonly<Record<string, Json>>;
}

export class UnorderedFacts {
  changed: FactsDelta = {};
  /** In the order of the calls. */
  private readonly changesByCall: (CallChanges | undefined)[] = [];
  /** By the name of a fact: how many of its changes were overwritten. */
  private readonly losses = new Map<string, number>();

  /** Returns a function that merges the call's changes, and names the facts that have lost one. */
  addCall(
    call: CallChanges["call"],
    readBase: () => CallChanges["base"],
  ): (changes: FactsDelta) => readonly string[] {
    const position = this.changesByCall.push(undefined) - 1;
    return (changes) => {
      this.changesByCall[position] = { call, changes, base: readBase() };
      return Object.keys(changes).filter((name) => !this.merge(name));
    };
  }

  /** Computes the fact from the changes of all calls. Returns false if another one is lost. */
  private merge(name: string): boolean {
    const writes = this.changesByCall.filter((one): one is CallChanges =>
      Object.hasOwn(one?.changes ?? {}, name),
    );
    let value: Json = null;
    let losses = 0;
    for (const [i, { call, changes, base }] of writes.entries()) {
      const later = getField(changes, name);
      const previous = writes[i - 1]?.call;
      const isRepeat =
        previous?.name === call.name && isDeepStrictEqual(previous.input, call.input);
      const merged: Json | undefined =
        previous === undefined || isWorkspaceFact(name)
          ? later
          : mergeFact({ base: getField(base, name), earlier: value, later }, isRepeat);
      value = merged === undefined ? later : merged;
      if (!isDeepStrictEqual(value, merged)) losses++;
    }
    this.changed = { ...this.changed, [name]: value };
    const previousLosses = this.losses.get(name) ?? 0;
    this.losses.set(name, losses);
    return losses <= previousLosses;
  }
}
