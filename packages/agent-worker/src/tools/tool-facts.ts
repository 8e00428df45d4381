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
 * the model is told.
 */

import { type FactsDelta, type Json, limits } from "@triad/protocol";
import { isSameJson, isWorkspaceFact } from "@triad/protocol/internal";
import { validateFacts } from "../authoring/results/step-result.ts";
import type { RecordedFacts } from "../effects/call.ts";
import { markPrivate, runUnmarked } from "../effects/call-marks.ts";
import { CallOrder } from "../effects/order/call-order.ts";
import { UnorderedFacts } from "../stored/unordered-facts.ts";
import { FactCopy, type Facts } from "./fact-copy.ts";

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
}

interface CallInfo {
  readonly name: string;
  readonly input: unknown;
  readonly isReadOnly: boolean;
  readonly isRecorded: boolean;
  readonly onRead: () => void;
  readonly onLost?: ((names: readonly string[]) => void) | undefined;
}

interface FactPorts {
  readFacts(): Facts;
  /** The `seq` of the last result that the step has got, or 0. */
  readLastSeq(): number;
  warn(message: string): void;
}

interface TryState {
  copy?: FactCopy;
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
  /** The user facts that such a tool has changed last, with the `seq` of the result before that. */
  private readonly unrecordedUserFacts = new Map<string, number>();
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
   * Tells the coordinator when tools with `effect: false` have changed the user's facts.
   * @param stepFacts what the step sets. Its own code may have replaced a tool's value
   */
  listUnrecorded(stepFacts: FactsDelta): readonly { name: string; after: number }[] {
    return [...this.unrecordedUserFacts]
      .filter(([name]) => isSameJson(stepFacts[name] ?? null, this.changed[name] ?? null))
      .map(([name, after]) => ({ name, after }));
  }

  /** Creates the facts of a call that begins now. */
  next(call: CallInfo): CallFacts {
    const { changed: changesAtCallStart } = this;
    const merge = this.unordered.addCall(call, () => this.readWith(changesAtCallStart));
    let latestTry: TryState = {};
    let readsProposals = call.isReadOnly && call.isRecorded;
    const readNewest = (): Facts =>
      this.readCurrent(readsProposals ? this.proposedChanges.values() : []);
    const readChanges = (): FactsDelta => latestTry.copy?.readChanges() ?? {};
    const findCollisions = (): readonly string[] => {
      const newest = readNewest();
      return Object.keys(readChanges()).filter(
        (name) => !isWorkspaceFact(name) && latestTry.copy?.differsFromBase(name, newest),
      );
    };
    return {
      begin: () => {
        const thisTry: TryState = {};
        latestTry = thisTry;
        if (this.proposedChanges.delete(call)) this.updateCopies();
        return () => {
          if (thisTry.copy !== undefined) return thisTry.copy.facts;
          call.onRead();
          thisTry.copy = new FactCopy(readNewest());
          if (thisTry === latestTry) this.keepCopyUpdated(call, thisTry.copy, readNewest);
          return thisTry.copy.facts;
        };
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
        latestTry.overwritten = findCollisions();
        latestTry.unrecordedCount = this.unrecordedChanges.length;
        this.copyUpdaters.delete(call);
        this.proposedChanges.delete(call);
        this.publishedChanges.set(call, changes);
        if (Object.keys(changes).length > 0) this.updateCopies();
      },
      takeChanges: () => {
        this.publishedChanges.delete(call);
        const changes = readChanges();
        const overwritten = this.listOverwritten(latestTry, changes);
        // A tool that has only asked a person runs again from its beginning.
        if (overwritten === undefined || Object.keys(changes).length === 0) return {};
        return { facts: validateFacts(changes), overwritten };
      },
      keep: (changes, overwritten) => {
        const names = Object.keys(changes);
        if (!call.isRecorded) this.unrecordedChanges.push(...names);
        // Only old records lack `overwritten`. They can be merged only with others of their kind.
        const isInOrder =
          overwritten !== undefined || names.some((name) => name in this.appliedChanges);
        if (isInOrder) this.appliedChanges = { ...this.appliedChanges, ...changes };
        this.updateCopies();
        this.reportLosses(call, isInOrder ? (overwritten ?? []) : merge(changes));
        const userFacts = names.filter((name) => name.startsWith(limits.USER_FACT_PREFIX));
        if (userFacts.length > 0) markPrivate();
        for (const name of userFacts)
          if (call.isRecorded) this.unrecordedUserFacts.delete(name);
          else this.unrecordedUserFacts.set(name, this.ports.readLastSeq());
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

  private keepCopyUpdated(call: CallInfo, copy: FactCopy, readNewest: () => Facts): void {
    if (call.isRecorded) {
      this.copyUpdaters.set(call, () => copy.follow(readNewest()));
    } else {
      // A replay runs this tool again. So the tool sees only the changes of results that the step
      // has got, because only those arrive at the same point in a replay.
      this.copyUpdaters.set(call, () => copy.follow(this.readWith(this.changed)));
    }
  }

  private updateCopies(): void {
    for (const update of this.copyUpdaters.values()) update();
  }

  private readCurrent(proposals: Iterable<FactsDelta>): Facts {
    return this.readWith(
      Object.assign(this.changed, ...this.publishedChanges.values(), ...proposals),
    );
  }

  /** The step's facts with these changes applied. The value null removes a fact. */
  private readWith(changes: FactsDelta): Facts {
    const all = runUnmarked(() => ({ ...this.ports.readFacts(), ...changes }));
    return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== null));
  }

  private reportLosses({ name, onLost }: CallInfo, lost: readonly string[]): void {
    if (lost.length === 0) return;
    this.ports.warn(
      `the tool "${name}" and a parallel call changed the same facts, and only the later call's change is kept: ${lost.join(", ")}`,
    );
    onLost?.(lost);
  }
}
