/**
 * Runs one schedule of a cluster whose members change while faults occur. New coordinators join as
 * learners and vote once they have caught up; others leave, sometimes the leader. Everything that
 * holds for fixed members must hold here too. In the end, the remaining members must agree and
 * serve.
 */
import { EventQueue, SeededRandom, TraceHash, VirtualNetwork } from "@triad/testkit";
import { type MemberMove, planMemberChange } from "../../src/rules/state/members.ts";
import { Invariants } from "./invariants.ts";
import { Nemesis, PAUSE_MS_MAX } from "./nemesis.ts";
import { SimNode, type SimWorld } from "./sim-node.ts";

const TROUBLE_MS = 8_000;
const LIVENESS_MS = 20_000;
const MEMBERS_MAX = 6;
const CLOSE_ENTRIES = 20;

export interface ChangesReport {
  readonly traceHash: string;
  /** The number of membership changes. */
  readonly changes: number;
  readonly joined: number;
  readonly retired: number;
  readonly committed: number;
  readonly restarts: number;
}

class Changes {
  readonly #queue = new EventQueue();
  readonly #trace = new TraceHash();
  readonly #invariants = new Invariants();
  readonly #random: SeededRandom;
  readonly #network: VirtualNetwork;
  readonly #world: SimWorld;
  readonly #nodes: SimNode[];
  #busy = true;
  #retired = 0;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
    this.#network = new VirtualNetwork(this.#queue, this.#random.fork());
    const ids = [1, 2, 3];
    this.#world = {
      queue: this.#queue,
      network: this.#network,
      invariants: this.#invariants,
      trace: this.#trace,
      nodes: ids,
      limits: {},
      elected: () => undefined,
    };
    this.#nodes = ids.map((id) => new SimNode(id, this.#world, this.#random.fork()));
  }

  async run(): Promise<ChangesReport> {
    for (const node of this.#nodes) node.start();
    const nemesis = new Nemesis({
      queue: this.#queue,
      network: this.#network,
      nodes: this.#nodes,
      random: this.#random.fork(),
      note: (line) => this.#trace.add(`${this.#queue.nowMs} ${line}`),
    });
    this.#repeat(this.#random.fork(), 60, (random) => this.#change(random));
    this.#repeat(this.#random.fork(), 60, () => this.#retire());
    this.#repeat(this.#random.fork(), 20, () =>
      this.#leader()?.propose(`proposal ${this.#queue.nowMs}`),
    );
    await this.#until(TROUBLE_MS, () => false);
    nemesis.end();
    this.#busy = false;
    await this.#until(PAUSE_MS_MAX, () => false);
    await this.#serve();
    const stopping = this.#nodes.map((node) => node.shutDown());
    await this.#until(1_000, () => false);
    await Promise.all(stopping);
    return {
      traceHash: this.#trace.value(),
      changes: Math.max(...this.#nodes.map(({ members }) => members.change)),
      joined: this.#nodes.length - 3,
      retired: this.#retired,
      committed: this.#invariants.committedIndex,
      restarts: this.#nodes.reduce((sum, node) => sum + node.starts - 1, 0),
    };
  }

  #leader(): SimNode | undefined {
    const leaders = this.#nodes.filter((node) => node.isReadyLeader);
    return leaders.toSorted((a, b) => b.driver!.status().term - a.driver!.status().term)[0];
  }

  #repeat(random: SeededRandom, meanMs: number, act: (random: SeededRandom) => void): void {
    this.#queue.schedule(random.between(0, 2 * meanMs), () => {
      if (!this.#busy) return;
      act(random);
      this.#repeat(random, meanMs, act);
    });
  }

  #change(random: SeededRandom): void {
    const leader = random.chance(0.9)
      ? this.#leader()
      : this.#nodes.find((node) => node.isReadyLeader);
    const move = leader === undefined ? undefined : this.#draw(leader, random);
    if (leader === undefined || move === undefined) return;
    if (move.kind === "leave" && move.raftId === leader.id) {
      // Like the product: a leader that is to leave transfers its leadership first, and the next
      // one removes it.
      void leader.driver?.transferLeadership(1_000);
      return;
    }
    const { record, change } = planMemberChange(leader.members, move);
    if (leader.driver?.proposeChange(change).ok !== true || move.kind !== "join") return;
    const { raftId } = record.members.at(-1)!;
    // If the proposal is lost, the next one gets the same Raft id, and so the same machine.
    if (this.#nodes.some(({ id }) => id === raftId)) return;
    const node = new SimNode(raftId, this.#world, random.fork());
    this.#nodes.push(node);
    node.start();
  }

  /**
   * Switches off the machines of removed members as early as the product allows: when a later entry
   * is committed too.
   */
  #retire(): void {
    const leader = this.#leader();
    if (leader === undefined) return;
    const { term } = leader.driver!.status();
    const left = this.#nodes.filter(
      ({ id }) =>
        id < leader.members.nextRaftId && !this.#members(leader).some((member) => member.id === id),
    );
    const marker = left.some(({ isUp }) => isUp) ? leader.propose("settled") : undefined;
    if (marker === undefined) return;
    const look = (): void => {
      if (leader.driver?.status().term !== term || !leader.isReadyLeader) return;
      if (leader.applied < marker) {
        this.#queue.schedule(5, look);
        return;
      }
      for (const node of left) node.retire();
      this.#retired += left.length;
    };
    this.#queue.schedule(5, look);
  }

  #draw(leader: SimNode, random: SeededRandom): MemberMove | undefined {
    const { members, nextRaftId } = leader.members;
    const learner = members.find(({ role }) => role === "learner");
    if (learner !== undefined) {
      const match = leader.driver?.peers().find(({ id }) => id === learner.raftId)?.match ?? 0;
      if (leader.driver!.status().lastIndex - match <= CLOSE_ENTRIES)
        return { kind: "vote", raftId: learner.raftId };
      return random.chance(0.1) ? { kind: "leave", raftId: learner.raftId } : undefined;
    }
    if (members.length < MEMBERS_MAX && random.chance(0.5))
      return { kind: "join", member: { id: `c${nextRaftId}`, node: `n${nextRaftId}`, http: "" } };
    return members.length > 1 ? { kind: "leave", raftId: random.pick(members).raftId } : undefined;
  }

  async #until(forMs: number, reached: () => boolean): Promise<boolean> {
    const endMs = this.#queue.nowMs + forMs;
    while (!reached()) {
      if (!this.#queue.step(endMs)) {
        this.#queue.runUntil(endMs);
        return reached();
      }
      for (const node of this.#nodes) node.afterStep();
      this.#invariants.assertNone();
    }
    return true;
  }

  /** Requires a leader, and a proposal that every member applies. */
  async #serve(): Promise<void> {
    let marker: number | undefined;
    const served = await this.#until(LIVENESS_MS, () => {
      const leader = this.#leader();
      if (leader === undefined) return false;
      marker ??= leader.propose("the last one");
      return (
        marker !== undefined && this.#members(leader).every((node) => node.applied >= (marker ?? 0))
      );
    });
    if (!served) this.#invariants.breach("liveness", this.#describe());
    this.#invariants.assertNone();
  }

  #members(leader: SimNode): readonly SimNode[] {
    return this.#nodes.filter(({ id }) =>
      leader.members.members.some(({ raftId }) => raftId === id),
    );
  }

  #describe(): string {
    return this.#nodes
      .map((node) => {
        const status = node.driver?.status();
        const members = node.members.members
          .map(({ raftId, role }) => `${raftId}${role === "voter" ? "" : "?"}`)
          .join("");
        return `${node.id} ${status?.role ?? "down"} term ${status?.term} applied ${node.applied} last ${status?.lastIndex} members ${members}`;
      })
      .join("; ");
  }
}

/** Throws a Violation. The same seed gives the same report. */
export function runChanges(seed: number): Promise<ChangesReport> {
  return new Changes(seed).run();
}
