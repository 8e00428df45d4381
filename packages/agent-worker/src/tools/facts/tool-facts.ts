/**
 * Isolates the changes that parallel tool calls make to facts (the named values of a conversation).
 * Tools change facts as plain objects, but a replay does not run a recorded tool. So each try of a
 * call works on a copy, and its changes are recorded with its result.
 *
 * The methods of a call run in this order: `begin` for each try, `propose` (only for a `readOnly`
 * tool), `publish` when the tool returns, `takeChanges` for the record, and `keep` when the step
 * gets the result. A replay of a recorded call runs only `keep`.
 *
 * A call copies each fact when it first uses it, and so sees the changes of all calls that have
 * ended by then. effects/order/call-order.ts keeps calls that use facts from running at the same
 * time. If two calls have read a fact before either has ended, the call that ends last wins, and
 * the model is told. If a change would lose one of another task (fact-reads.ts), the call ends with
 * an error, and none of its changes is kept.
 */

import { type FactsDelta, type Json, limits, type TriadError } from "@triad/protocol";
import {
  digestFact,
  type FactRead,
  getField,
  isSameJson,
  isWorkspaceFact,
} from "@triad/protocol/internal";
import { validateFacts } from "../../authoring/results/step-result.ts";
import type { RecordedFacts } from "../../effects/call.ts";
import {
  callMarks,
  markFactRead,
  markPrivate,
  type ReadFacts,
  runUnmarked,
} from "../../effects/call-marks.ts";
import { CallOrder } from "../../effects/order/call-order.ts";
import { sha256 } from "../../sha256.ts";
import { UnorderedFacts } from "../../stored/unordered-facts.ts";
import { FactCopy, type Facts } from "./fact-copy.ts";
import { addRepeatAdvice, createConflictError, type FactReads } from "./fact-reads.ts";

/** The facts of one call. */
export interface CallFacts extends RecordedFacts {
  /** Begins a try of the call. Returns a function that gets the try's copy of the facts. */
  begin(): () => Record<string, Json>;
  /** Whether the latest try has changed a fact. */
  hasChanges(): boolean;
  /** The facts that both the latest try and, since its first read, another call have changed. */
  findCollisions(): readonly string[];
  /**
   * A `readOnly` tool has returned, and waits for the calls that may have read the same facts.
   * Other `readOnly` calls build on its changes meanwhile, because they can run again too.
   */
  propose(): void;
  /** The tool has returned. Other calls see its changes from now on. */
  publish(): void;
  /** Whether an assignment of a fact has thrown this error into the latest try. It ends the call. */
  isStoppedBy(error: unknown): boolean;
  /** Call this once the step has got the result. @throws if `keep` has rejected its changes */
  assertKept(): void;
}

interface CallInfo {
  readonly name: string;
  readonly toolCallId: string;
  readonly input: unknown;
  readonly isReadOnly: boolean;
  readonly isRecorded: boolean;
  readonly onRead: () => void;
  readonly onLost?: ((names: readonly string[]) => void) | undefined;
}

interface FactPorts {
  readonly reads: FactReads;
  /** The `seq` of the last result that the step has got, or 0. */
  readLastSeq(): number;
  warn(message: string): void;
}

interface TryState {
  copy?: FactCopy;
  readonly readFacts: ReadFacts;
  /** After `turn.latestFacts()`: the stored facts, and those with the changes of other calls. */
  latest?: { readonly stored: Facts; readonly seen: Facts };
  /** What an assignment has thrown. */
  thrown?: TriadError;
  conflict?: TriadError;
  /** The facts in which this try overwrites another call's change. Set when it is published. */
  overwritten?: readonly string[];
  /** The length of `unrecordedChanges` when the try was published. */
  unrecordedCount?: number;
}

export class ToolFacts {
  /** The model's ids of the calls that have used the memory of the task's user. */
  readonly privateCalls: Set<string> = new Set();
  /** Orders the calls of another framework's loop. */
  readonly order: CallOrder = new CallOrder();
  private readonly ports: FactPorts;
  private readonly unordered = new UnorderedFacts();
  /**
   * The changes of the calls whose results the step has got. A change moves from `proposedChanges`
   * (only for a `readOnly` tool) to `publishedChanges`, and then here.
   */
  private appliedChanges: FactsDelta = {};
  /** The changes of the tools that have returned, but whose results the step has not got yet. */
  private readonly publishedChanges = new Map<CallInfo, FactsDelta>();
  private readonly proposedChanges = new Map<CallInfo, FactsDelta>();
  /** The names of the facts that tools with `effect: false` have changed, in order. */
  private readonly unrecordedChanges: string[] = [];
  /** The facts that such a tool has changed last, with the `seq` of the result before that. */
  private readonly unrecordedFacts = new Map<string, number>();
  /** For each running call: updates its copy. */
  private readonly copyUpdaters = new Map<CallInfo, () => void>();

  constructor(ports: FactPorts) {
    this.ports = ports;
  }

  /** The changes of all calls. */
  get changed(): FactsDelta {
    return { ...this.unordered.changed, ...this.appliedChanges };
  }

  /**
   * Tells the coordinator when tools with `effect: false` have changed facts.
   * @param stepFacts what the step sets. Its own code may have replaced a tool's value
   */
  listUnrecorded(stepFacts: FactsDelta): readonly { name: string; after: number }[] {
    return [...this.unrecordedFacts]
      .filter(([name]) => isSameJson(stepFacts[name] ?? null, this.changed[name] ?? null))
      .map(([name, after]) => ({ name, after }))
      .slice(0, limits.FACT_NAMES_MAX);
  }

  /** A call has ended with a conflict, now or in an earlier run. */
  noteConflict(): void {
    this.ports.reads.hasConflict = true;
  }

  /** Creates the facts of a call that begins now. */
  next(call: CallInfo): CallFacts {
    const { changed: changesAtCallStart } = this;
    const { reads } = this.ports;
    const stored = reads.getFactsForCall(call.isRecorded);
    const sources = [stored, reads.dispatch.facts];
    const merge = this.unordered.addCall(call, () => applyChanges(stored, changesAtCallStart));
    let latestTry: TryState = { readFacts: new Map() };
    let rejection: TriadError | undefined;
    let readsProposals = call.isReadOnly && call.isRecorded;
    const readNewest = (base: Facts = stored): Facts =>
      this.readCurrent(base, readsProposals ? this.proposedChanges.values() : []);
    const readChanges = (): FactsDelta => readTryChanges(latestTry, reads.current);
    const findConflicts = (changes: FactsDelta, state: TryState): readonly string[] =>
      // A replay runs an unrecorded tool again, which must then take the same course.
      call.isRecorded ? reads.findConflicts(changes, listReads(state, sources, changes)) : [];
    const findCollisions = (): readonly string[] => {
      const newest = readNewest();
      return Object.keys(readChanges()).filter(
        (name) => !isWorkspaceFact(name) && latestTry.copy?.differsFromBase(name, newest),
      );
    };
    return {
      begin: () => {
        const thisTry: TryState = { readFacts: new Map() };
        latestTry = thisTry;
        if (this.proposedChanges.delete(call)) this.updateCopies();
        Object.assign(callMarks.getStore() ?? {}, {
          readFacts: thisTry.readFacts,
          onLatestFacts(latest: Facts): Facts {
            call.onRead();
            thisTry.latest = { stored: latest, seen: readNewest(latest) };
            return thisTry.latest.seen;
          },
        });
        return () => {
          if (thisTry.copy !== undefined) return thisTry.copy.facts;
          call.onRead();
          thisTry.copy = new FactCopy(readNewest(), {
            onRead: (name) => markFactRead(name, thisTry.readFacts),
            // This stops the tool as early as possible, perhaps before it has written anything.
            onSet(name, value) {
              if (findConflicts({ [name]: value }, thisTry).length === 0) return;
              thisTry.thrown = createConflictError([name], false);
              throw thisTry.thrown;
            },
          });
          if (thisTry === latestTry) this.keepCopyUpdated(call, thisTry.copy, stored, readNewest);
          return thisTry.copy.facts;
        };
      },
      isStoppedBy: (error) => {
        if (latestTry.thrown === undefined || error !== latestTry.thrown) return false;
        latestTry.conflict = latestTry.thrown;
        return true;
      },
      findConflict: (isKeyless) =>
        latestTry.conflict && addRepeatAdvice(latestTry.conflict, isKeyless),
      assertKept: () => {
        if (rejection !== undefined) throw rejection;
      },
      hasChanges: () => Object.keys(readChanges()).length > 0,
      findCollisions,
      propose: () => {
        this.copyUpdaters.delete(call);
        if (findCollisions().length === 0) this.proposedChanges.set(call, readChanges());
        readsProposals = false;
        this.updateCopies();
      },
      publish: () => {
        if (latestTry.copy === undefined) return;
        const changes = readChanges();
        const conflicts = findConflicts(changes, latestTry);
        if (conflicts.length > 0) latestTry.conflict ??= createConflictError(conflicts, true);
        latestTry.overwritten = findCollisions();
        latestTry.unrecordedCount = this.unrecordedChanges.length;
        this.copyUpdaters.delete(call);
        this.proposedChanges.delete(call);
        if (latestTry.conflict === undefined) this.publishedChanges.set(call, changes);
        if (Object.keys(changes).length > 0) this.updateCopies();
      },
      takeChanges: () => {
        this.publishedChanges.delete(call);
        const changes = readChanges();
        const overwritten = this.listOverwritten(latestTry, changes);
        // A tool that has only asked a person runs again from its beginning.
        if (overwritten === undefined || Object.keys(changes).length === 0) return {};
        const readFacts = reads.isChecked ? listReads(latestTry, sources, changes) : [];
        const facts = validateFacts(changes);
        return { facts, overwritten, ...(readFacts.length > 0 && { readFacts }) };
      },
      keep: ({ facts: changes = {}, overwritten, readFacts = [] }, isKeyless) => {
        const conflicts = reads.isRound ? reads.findConflicts(changes, readFacts) : [];
        if (conflicts.length > 0) {
          reads.reject(call.toolCallId, changes);
          rejection = addRepeatAdvice(createConflictError(conflicts, true), isKeyless);
          this.updateCopies();
          return;
        }
        reads.accept(changes, readFacts);
        const names = Object.keys(changes);
        if (!call.isRecorded) this.unrecordedChanges.push(...names);
        // Only old records lack `overwritten`. They can be merged only with others of their kind.
        const isInOrder =
          overwritten !== undefined || names.some((name) => name in this.appliedChanges);
        if (isInOrder) this.appliedChanges = { ...this.appliedChanges, ...changes };
        this.updateCopies();
        this.reportLosses(call, isInOrder ? (overwritten ?? []) : merge(changes));
        if (names.some((name) => name.startsWith(limits.USER_FACT_PREFIX))) markPrivate();
        for (const name of names)
          if (call.isRecorded) this.unrecordedFacts.delete(name);
          else this.unrecordedFacts.set(name, this.ports.readLastSeq());
      },
    };
  }

  /**
   * A tool with `effect: false` can end after this try was published, but before the step gets its
   * result. The try then overwrites that tool's change, and a replay only knows so from the record.
   */
  private listOverwritten(
    { overwritten, unrecordedCount }: TryState,
    changes: FactsDelta,
  ): readonly string[] | undefined {
    if (overwritten === undefined) return undefined;
    const missed = this.unrecordedChanges
      .slice(unrecordedCount)
      .filter((name) => Object.hasOwn(changes, name) && !isWorkspaceFact(name));
    return [...new Set([...overwritten, ...missed])];
  }

  private keepCopyUpdated(
    call: CallInfo,
    copy: FactCopy,
    stored: Facts,
    readNewest: () => Facts,
  ): void {
    if (call.isRecorded) {
      this.copyUpdaters.set(call, () => copy.follow(readNewest()));
    } else {
      // A replay runs this tool again. So the tool sees only the changes of results that the step
      // has got, because only those arrive at the same point in a replay.
      this.copyUpdaters.set(call, () => copy.follow(applyChanges(stored, this.changed)));
    }
  }

  private updateCopies(): void {
    for (const update of this.copyUpdaters.values()) update();
  }

  private readCurrent(stored: Facts, proposals: Iterable<FactsDelta>): Facts {
    return applyChanges(
      stored,
      Object.assign(this.changed, ...this.publishedChanges.values(), ...proposals),
    );
  }

  private reportLosses({ name, onLost }: CallInfo, lost: readonly string[]): void {
    if (lost.length === 0) return;
    this.ports.warn(
      `the tool "${name}" and a parallel call changed the same facts, and only the later call's change is kept: ${lost.join(", ")}`,
    );
    onLost?.(lost);
  }
}

/** The stored facts in the order of their names, with these changes. The value null removes one. */
function applyChanges(stored: Facts, changes: FactsDelta): Facts {
  const sorted = Object.fromEntries(
    Object.keys(stored)
      .sort()
      .map((name) => [name, stored[name]!]),
  );
  const all = Object.entries({ ...sorted, ...changes });
  return Object.fromEntries(all.filter(([, value]) => value !== null));
}

/**
 * Setting a fact to the value that the copy began with is no change, unless the fact has another
 * value by now, and the try has not merely written back what it has read from the copy.
 */
function readTryChanges({ copy, readFacts, latest }: TryState, current: Facts): FactsDelta {
  if (copy === undefined) return {};
  const restored = [...copy.assigned]
    .filter((name) => !readFacts.has(name) || latest !== undefined)
    .map((name) => [name, runUnmarked(() => getField(copy.facts, name))] as const)
    .filter(([name, value]) => !isSameJson(value, getField(latest?.seen ?? current, name)));
  return { ...Object.fromEntries(restored), ...copy.readChanges() };
}

/** @param sources the facts that the call can read, without the changes of other calls */
function listReads(
  { copy, readFacts, latest }: TryState,
  sources: readonly Facts[],
  changes: FactsDelta,
): readonly FactRead[] {
  const names = Object.keys(changes).filter((name) => readFacts.has(name));
  return names.map((name) => {
    const ofTurn = latest === undefined ? readFacts.get(name) : undefined;
    const seen = ofTurn === undefined ? getField(latest?.seen ?? copy?.base ?? {}, name) : ofTurn;
    const isStored = (latest ? [latest.stored] : sources).some((facts) =>
      isSameJson(seen, getField(facts, name)),
    );
    return isStored ? { name, digest: digestFact(seen, sha256) } : { name };
  });
}
