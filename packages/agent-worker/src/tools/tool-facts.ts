/**
 * The facts that a step's tools read and change. Each call gets a copy. Its changes are recorded
 * with its result, and are merged in the order of the calls, whichever ends first. So calls that
 * run together don't see each other's changes. If two of them can't be merged, the later call wins,
 * and the one that ends last tells the log and the model.
 */

import { isDeepStrictEqual } from "node:util";
import { type FactsDelta, type Json, limits } from "@triad/protocol";
import { getField, isMergedElsewhere, mergeFact } from "@triad/protocol/internal";
import { validateFacts } from "../authoring/results/step-result.ts";
import { markPrivate, runUnmarked, watchUserFacts } from "../effects/call-marks.ts";

type Facts = Readonly<Record<string, Json>>;

/** The facts of one call. */
export interface CallFacts {
  /**
   * A try of the call begins. Returns a function for its copy, which is made when the tool first
   * reads it.
   */
  begin(): () => Record<string, Json>;
  /** What the latest try has changed, if anything. @throws TriadError if a value can't be a fact */
  changes(): FactsDelta | undefined;
  /** These changes count. They may be recorded ones. */
  keep(changes: FactsDelta): void;
}

interface FactUser {
  readonly name: string;
  readonly input: unknown;
  readonly onLost?: ((names: readonly string[]) => void) | undefined;
}

interface KeptChanges {
  readonly call: FactUser;
  readonly changes: FactsDelta;
  /** The facts as the call got them. */
  readonly base: Facts;
}

interface FactPorts {
  readFacts(): Facts;
  /** The team's default. */
  readonly mergesFacts: boolean;
  warn(message: string): void;
}

export class ToolFacts {
  private readonly ports: FactPorts;
  /** In the order of the calls. */
  private readonly kept: (KeptChanges | undefined)[] = [];
  /** By the name of a fact: how many of its changes were overwritten. */
  private readonly losses = new Map<string, number>();
  /** The changes of all calls. */
  changed: FactsDelta = {};
  /** The model's ids of the calls that have used the memory of the task's user. */
  readonly privateCalls: Set<string> = new Set();

  constructor(ports: FactPorts) {
    this.ports = ports;
  }

  /** For a call that begins now. */
  next(call: FactUser): CallFacts {
    const { changed } = this;
    const place = this.kept.push(undefined) - 1;
    const before = (): Facts =>
      runUnmarked(() =>
        Object.fromEntries(
          Object.entries({ ...this.ports.readFacts(), ...changed }).filter(
            ([, value]) => value !== null,
          ),
        ),
      );
    let latest: { copy?: Record<string, Json> } = {};
    return {
      begin: () => {
        const own: typeof latest = {};
        latest = own;
        return () => {
          own.copy ??= watchUserFacts(
            Object.assign(Object.create(null) as Record<string, Json>, structuredClone(before())),
          );
          return own.copy;
        };
      },
      changes: () => runUnmarked(() => latest.copy && diffFacts(before(), latest.copy)),
      keep: (changes) => {
        if (Object.keys(changes).length === 0) return;
        this.kept[place] = { call, changes, base: before() };
        this.reportLosses(
          call,
          Object.keys(changes).filter((name) => !this.merge(name)),
        );
        if (Object.keys(changes).some((name) => name.startsWith(limits.USER_FACT_PREFIX)))
          markPrivate();
      },
    };
  }

  /** Computes the fact from the changes of all calls. Returns false if another one is lost. */
  private merge(name: string): boolean {
    const all = this.kept.filter((one): one is KeptChanges =>
      Object.hasOwn(one?.changes ?? {}, name),
    );
    let value: Json = null;
    let losses = 0;
    for (const [i, { call, changes, base }] of all.entries()) {
      const later = getField(changes, name);
      const previous = all[i - 1]?.call;
      const isRepeat =
        previous?.name === call.name && isDeepStrictEqual(previous.input, call.input);
      const merged: Json | undefined =
        previous === undefined || isMergedElsewhere(name)
          ? later
          : mergeFact({ base: getField(base, name), earlier: value, later }, isRepeat);
      value = merged !== undefined && this.ports.mergesFacts ? merged : later;
      if (!isDeepStrictEqual(value, merged)) losses++;
    }
    this.changed = { ...this.changed, [name]: value };
    const known = this.losses.get(name) ?? 0;
    this.losses.set(name, losses);
    return losses <= known;
  }

  private reportLosses({ name, onLost }: FactUser, lost: readonly string[]): void {
    if (lost.length === 0) return;
    this.ports.warn(
      `the tool "${name}" and a parallel call changed the same facts, and only the later call's change is kept: ${lost.join(", ")}`,
    );
    if (this.ports.mergesFacts) onLost?.(lost);
  }
}

function diffFacts(before: Facts, after: Facts): FactsDelta | undefined {
  const names = Object.keys({ ...before, ...after }).filter(
    (name) => !isDeepStrictEqual(getField(after, name), getField(before, name)),
  );
  return names.length === 0
    ? undefined
    : validateFacts(Object.fromEntries(names.map((name) => [name, getField(after, name)])));
}
