/**
 * The state machine of the log: applies an entry's bytes to the state by the rules of the cluster's
 * feature level, and raises the level if the entry says so. Coordinators, restores and audits all
 * use it.
 *
 * - The level changes only between two entries, never within one.
 * - The level rises one by one, and each step has its own migration, so that the records of a state
 *   always match its level.
 */
import {
  type Command,
  decodeCommands,
  encodeEffectKey,
  FEATURE_LEVEL,
  levelOfEntry,
  limits,
  TriadError,
} from "@triad/protocol";
import type { ApplyResult } from "../rules/state/apply.ts";
import { keys } from "../rules/state/records/keys.ts";
import { rules as newestRules, type Rules } from "../rules/state/rules.ts";
import type { Sha256 } from "../rules/state/store/application.ts";
import type { StateReader } from "../rules/state/store/state-reader.ts";
import { Transaction } from "../rules/state/store/transaction.ts";
import { getFrozenRules } from "./frozen-rules.ts";
import { loadMigrations } from "./load-migrations.ts";

/**
 * A single command may be as large as a request body allows, so an entry may slightly exceed the
 * limit for several commands.
 */
const ENTRY_DECODE_BYTES_MAX: number = 2 * limits.FRAME_BYTES_MAX;

export interface AppliedEntry extends Omit<ApplyResult, "results"> {
  readonly commands: readonly Command[];
  /** The leader's clock in milliseconds since the epoch, or 0 if the entry has none. */
  readonly at: number;
  /** How much the entry counts towards the next checkpoint. */
  readonly weight: number;
}

export class StateMachine {
  private readonly state: StateReader;
  private readonly sha256: Sha256;
  private current: { readonly level: number; readonly rules: Rules };

  /** Throws TRIAD_LEVEL_UNSUPPORTED if the state belongs to a newer version. */
  constructor(state: StateReader, sha256: Sha256) {
    this.state = state;
    this.sha256 = sha256;
    this.current = { level: state.level(), rules: getRules(state.level()) };
  }

  get level(): number {
    return this.current.level;
  }

  get rules(): Rules {
    return this.current.rules;
  }

  /**
   * Computes the writes of an entry. The caller must add them to the state before the next entry.
   * Throws TRIAD_FRAME_INVALID if the entry can't be decoded.
   */
  apply(data: Uint8Array): AppliedEntry {
    const raised = levelOfEntry(data);
    if (raised !== undefined) return this.raiseLevel(raised);
    const { at, commands } = decodeCommands(data, ENTRY_DECODE_BYTES_MAX);
    return {
      ...this.rules.applyEntry(this.state, commands, at, this.sha256),
      commands,
      at,
      weight: commands.length,
    };
  }

  private raiseLevel(level: number): AppliedEntry {
    const tx = new Transaction(this.state);
    const rules = getRules(level);
    // A new cluster has nothing to migrate. Up to level 10, the migrations still wrote its first
    // records, and every coordinator must write the same.
    const isNew = tx.meta().seq === 0 && level > 10;
    // Two leaders may each have proposed the same level.
    for (let next = this.level + 1; next <= level; next++) {
      if (!isNew)
        loadMigrations().migrate(tx, next, (...call) => this.sha256(encodeEffectKey(...call)));
      tx.put(keys.level, { level: next });
      this.current = { level, rules };
    }
    return { writes: tx.writes(), events: [], commands: [], at: 0, weight: 1 };
  }
}

/** Throws TRIAD_LEVEL_UNSUPPORTED if the level belongs to a newer version. */
export function getRules(level: number): Rules {
  if (level === FEATURE_LEVEL) return newestRules;
  if (level < FEATURE_LEVEL) return getFrozenRules(level);
  const message = `The cluster is at feature level ${level}, and this version of Triad supports levels up to ${FEATURE_LEVEL}. Use a newer version.`;
  throw new TriadError("TRIAD_LEVEL_UNSUPPORTED", message, { level, supported: FEATURE_LEVEL });
}
