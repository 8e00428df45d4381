/**
 * The facts that a step's tools read and change. A call copies them at its first read, with the
 * changes of all calls that have ended. Its own changes are recorded with its result.
 *
 * effects/call-order.ts keeps such calls from running together. If two have read before either has
 * ended, the one that ends last wins, and the model is told.
 */

import { isDeepStrictEqual } from "node:util";
import { type FactsDelta, type Json, limits } from "@triad/protocol";
import { getField, isMergedElsewhere } from "@triad/protocol/internal";
import { validateFacts } from "../authoring/results/step-result.ts";
import { markPrivate, runUnmarked, watchUserFacts } from "../effects/call-marks.ts";
import { CallOrder } from "../effects/call-order.ts";
import type { RecordedFacts } from "../effects/effect-call.ts";
import { MergedFacts } from "./compat/merged-facts.ts";

type Facts = Readonly<Record<string, Json>>;

/** The facts of one call. */
export interface CallFacts extends RecordedFacts {
  /** A try of the call begins. Returns a function for its copy. */
  begin(): () => Record<string, Json>;
  /** Whether the latest try has changed a fact. */
  hasChanges(): boolean;
  /** The facts that both the latest try and, since its first read, another call have changed. */
  findCollisions(): readonly string[];
  /** The tool has returned. Other calls see its changes from now on. */
  publish(): void;
}

interface FactUser {
  readonly name: string;
  readonly input: unknown;
  readonly onRead: () => void;
  readonly onLost?: ((names: readonly string[]) => void) | undefined;
}

interface FactPorts {
  readFacts(): Facts;
  /** The team's defaults. */
  readonly mergesFacts: boolean;
  readonly ordersCalls: boolean;
  warn(message: string): void;
}

interface Try {
  read?: { readonly base: Facts; readonly copy: Record<string, Json> };
  /** Set when it is published. */
  overwritten?: readonly string[];
}

export class ToolFacts {
  /** The model's ids of the calls that have used the memory of the task's user. */
  readonly privateCalls: Set<string> = new Set();
  /** For the calls that another framework's loop makes. Undefined for an older team. */
  readonly order: CallOrder | undefined;
  private readonly ports: FactPorts;
  /** The changes of an older team, also those that it recorded before it got new defaults. */
  private readonly merged: MergedFacts;
  private kept: FactsDelta = {};
  /** Of the tools that have returned, and whose results the step has not got yet. */
  private readonly published = new Map<FactUser, FactsDelta>();

  constructor(ports: FactPorts) {
    this.ports = ports;
    this.order = ports.ordersCalls ? new CallOrder() : undefined;
    this.merged = new MergedFacts(ports.mergesFacts);
  }

  /** The changes of all calls. */
  get changed(): FactsDelta {
    return { ...this.merged.changed, ...this.kept };
  }

  /** For a call that begins now. */
  next(call: FactUser): CallFacts {
    const { ordersCalls } = this.ports;
    const { changed: changedBefore } = this;
    const merge = this.merged.addCall(call, () => this.readWith(changedBefore));
    let latest: Try = {};
    const findCollisions = (): readonly string[] => {
      const { read } = latest;
      if (read === undefined) return [];
      const current = this.readCurrent();
      return Object.keys(diffFacts(read)).filter(
        (name) => !isMergedElsewhere(name) && differs(name, read.base, current),
      );
    };
    return {
      begin: () => {
        const own: Try = {};
        latest = own;
        return () => {
          if (own.read === undefined) call.onRead();
          own.read ??= copyFacts(ordersCalls ? this.readCurrent() : this.readWith(changedBefore));
          return own.read.copy;
        };
      },
      hasChanges: () => Object.keys(diffFacts(latest.read)).length > 0,
      findCollisions,
      publish: () => {
        if (!ordersCalls || latest.read === undefined) return;
        latest.overwritten = findCollisions();
        this.published.set(call, diffFacts(latest.read));
      },
      takeChanges: () => {
        this.published.delete(call);
        const { read, overwritten } = latest;
        const changes = diffFacts(read);
        // A tool that has only asked a person runs again from its beginning.
        const isUnfinished = ordersCalls && overwritten === undefined;
        if (isUnfinished || Object.keys(changes).length === 0) return {};
        return { facts: validateFacts(changes), ...(overwritten && { overwritten }) };
      },
      keep: (changes, overwritten) => {
        const names = Object.keys(changes);
        // What was not recorded in order can be merged only with its like.
        const isInOrder = overwritten !== undefined || names.some((name) => name in this.kept);
        if (isInOrder) this.kept = { ...this.kept, ...changes };
        this.reportLosses(call, isInOrder ? (overwritten ?? []) : merge(changes));
        if (names.some((name) => name.startsWith(limits.USER_FACT_PREFIX))) markPrivate();
      },
    };
  }

  private readCurrent(): Facts {
    return this.readWith(Object.assign(this.changed, ...this.published.values()));
  }

  private readWith(changes: FactsDelta): Facts {
    const all = runUnmarked(() => ({ ...this.ports.readFacts(), ...changes }));
    return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== null));
  }

  private reportLosses({ name, onLost }: FactUser, lost: readonly string[]): void {
    if (lost.length === 0) return;
    this.ports.warn(
      `the tool "${name}" and a parallel call changed the same facts, and only the later call's change is kept: ${lost.join(", ")}`,
    );
    if (this.ports.mergesFacts) onLost?.(lost);
  }
}

function copyFacts(base: Facts): NonNullable<Try["read"]> {
  return { base, copy: watchUserFacts(Object.assign(Object.create(null), structuredClone(base))) };
}

const differs = (name: string, a: Facts, b: Facts): boolean =>
  !isDeepStrictEqual(getField(a, name), getField(b, name));

function diffFacts(read: Try["read"]): FactsDelta {
  if (read === undefined) return {};
  const { base, copy } = read;
  return runUnmarked(() => {
    const names = Object.keys({ ...base, ...copy }).filter((name) => differs(name, base, copy));
    return Object.fromEntries(names.map((name) => [name, getField(copy, name)]));
  });
}
