/** A leader and two followers in virtual time, with enough work for the followers to store checkpoints. */
import { type Command, type CoordinatorStatus, FEATURE_LEVEL, type TeamManifest } from "@triad/protocol";
import type { CheckpointBus, SentCheckpoint } from "../../src/leader/storing/checkpoint-exchange.ts";
import { keys } from "../../src/rules/state/keys.ts";
import type { StateRecord } from "../../src/rules/state/records.ts";
import { finished, manifest, openTask, registerTeam, registerWorker } from "../state/memory-state.ts";
import { SingleCoordinator, TestState } from "./single-coordinator.ts";

const ROUND_MS = 25;
const STATUS_ROUNDS = 10;
/** Commands of a round. */
const WIDTH = 7;
export const TEAM: TeamManifest = { ...manifest(), agents: manifest().agents.map((agent) => ({ ...agent, concurrency: 64 })) };

/** Each step lists the workers, and each new task its facts. That must not search through thousands of records. */
class BusyState extends TestState {
  constructor(level: number) {
    super();
    this.records.set(keys.level, { level });
  }

  override list(prefix: string): ReadonlyMap<string, StateRecord> {
    if (prefix.startsWith("fact/") && this.conversation(prefix.split("/")[1] ?? "")?.factNames === 0) return new Map();
    if (prefix !== keys.workers) return super.list(prefix);
    return new Map(["w1", "w2"].flatMap((id) => this.worker(id) ?? []).map((worker) => [keys.worker(worker.id), worker]));
  }
}

export class BusyCluster {
  readonly leader: SingleCoordinator;
  readonly followers: readonly [SingleCoordinator, SingleCoordinator];
  readonly warnings: string[] = [];
  /** What arrives of a checkpoint that the leader sends. */
  carry: (sent: SentCheckpoint) => SentCheckpoint | undefined = (sent) => sent;
  published = 0;
  /** The followers learn of no commit meanwhile. */
  isStalled = false;
  private readonly receivers = new Set<(sent: SentCheckpoint) => void>();
  private readonly tasks: string[] = [];
  private rounds = 0;
  private delivered = 0;

  constructor({ appliesAll = false, level = FEATURE_LEVEL } = {}) {
    const checkpointBus: CheckpointBus = {
      publish: (sent) => {
        this.published++;
        const arrived = this.carry(sent);
        if (arrived !== undefined) for (const receive of this.receivers) receive(arrived);
      },
      subscribe: (receive) => {
        this.receivers.add(receive);
        return () => void this.receivers.delete(receive);
      },
    };
    const warn = (message: string): void => void this.warnings.push(message);
    const coordinator = (): SingleCoordinator => new SingleCoordinator(new BusyState(level), {}, 0, { checkpointBus, appliesAll, warn });
    this.leader = coordinator();
    this.followers = [coordinator(), coordinator()];
    this.leader.lead();
    for (const follower of this.followers) follower.stepDown();
    for (const commands of [[], [registerTeam(TEAM)], [registerWorker("w1", "b1", TEAM)]]) this.commit(...commands);
  }

  get all(): readonly SingleCoordinator[] {
    return [this.leader, ...this.followers];
  }

  commit(...commands: readonly Command[]): void {
    for (const command of commands) void this.leader.replica.propose(command);
    this.leader.release();
    if (this.isStalled) return;
    const entries = this.leader.log.slice(this.delivered);
    this.delivered += entries.length;
    if (entries.length > 0) for (const { replica } of this.followers) replica.onCommitted(entries);
    for (const { clock } of this.followers) clock.turn();
  }

  /** Each task hands off nine times, and is then replaced by another. */
  work(ms: number): void {
    for (let done = 0; done < ms; done += ROUND_MS) {
      this.commit(...Array.from({ length: WIDTH }, (_, place) => this.next(place)));
      this.pass();
    }
  }

  idle(ms: number): void {
    for (let done = 0; done < ms; done += ROUND_MS) {
      this.commit();
      this.pass();
    }
  }

  private next(place: number): Command {
    const { state } = this.leader;
    const task = state.task(this.tasks[place] ?? "");
    if (task !== undefined && task.phase !== "ended") {
      const next = task.steps < 9 ? ({ kind: "handoff", requires: { a: 1 } } as const) : ({ kind: "finish" } as const);
      return finished(state, task.id, { next, facts: { [`fact-${task.steps % 3}`]: task.steps } });
    }
    const id = `t-${this.rounds}-${place}`;
    this.tasks[place] = id;
    return openTask(id, { maxTransitions: 20 });
  }

  private pass(): void {
    for (const { clock } of this.all) clock.advance(ROUND_MS);
    if (this.rounds++ % STATUS_ROUNDS !== 0) return;
    const { replica, state } = this.leader;
    const fences = [...replica.index.heldBy("w1").keys()];
    const beat = { worker: "w1", bootId: "b1", token: state.worker("w1")?.token ?? 0, fences };
    replica.heartbeat({ kind: "heartbeat", ...beat, echoTerm: 1, echoNo: 0, threads: 2, inFlight: 0, lagMs: 0, level: FEATURE_LEVEL });
    for (const [i, from] of this.all.entries()) for (const to of this.all) if (to !== from) to.replica.hear(statusOf(from, `c${i}`));
  }
}

function statusOf({ replica, state }: SingleCoordinator, id: string): CoordinatorStatus {
  const { index: checkIndex, stateHash: checkHash } = state.checkpoint;
  const stores = replica.isStoring ? { stores: true } : {};
  return { id, role: replica.leads ? "leader" : "follower", checkIndex, checkHash, ...stores } as CoordinatorStatus;
}
