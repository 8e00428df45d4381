/**
 * The facts that a step's tools read and change. Each call gets a copy. Its changes are recorded
 * with its result, and are merged in the order of the calls, whichever ends first. So calls that
 * run together don't see each other's changes.
 */
import { isDeepStrictEqual } from "node:util";
import { type FactsDelta, type Json, limits } from "@triad/protocol";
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

export class ToolFacts {
  private readonly known: () => Facts;
  private readonly kept: FactsDelta[] = [];
  /** The model's ids of the calls that have used the memory of the task's user. */
  readonly privateCalls: Set<string> = new Set();

  constructor(known: () => Facts) {
    this.known = known;
  }

  /** The changes of all calls. */
  get changed(): FactsDelta {
    return Object.assign({}, ...this.kept);
  }

  /** For a call that begins now. */
  next(): CallFacts {
    const { changed } = this;
    const place = this.kept.push({}) - 1;
    const before = (): Facts =>
      runUnmarked(() =>
        Object.fromEntries(
          Object.entries({ ...this.known(), ...changed }).filter(([, value]) => value !== null),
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
        this.kept[place] = changes;
        if (Object.keys(changes).some((name) => name.startsWith(limits.USER_FACT_PREFIX)))
          markPrivate();
      },
    };
  }
}

function diffFacts(before: Facts, after: Facts): FactsDelta | undefined {
  const valueIn = (facts: Facts, name: string): Json =>
    Object.hasOwn(facts, name) ? (facts[name] ?? null) : null;
  const names = Object.keys({ ...before, ...after }).filter(
    (name) => !isDeepStrictEqual(valueIn(after, name), valueIn(before, name)),
  );
  return names.length === 0
    ? undefined
    : validateFacts(Object.fromEntries(names.map((name) => [name, valueIn(after, name)])));
}
