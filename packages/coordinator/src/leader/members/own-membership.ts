/**
 * Manages this coordinator's own membership. A learner asks to become a voter. A coordinator that
 * is behind asks who the members are. A removed one reports that it was removed.
 *
 * O1: It asks to become a voter only once it has applied everything committed and holds every large
 * output that the state refers to. From then on the others rely on it.
 * O2: A removed coordinator keeps running until the leader confirms the removal. The others may
 * need its vote until then to learn that the change is committed.
 */

import {
  type CoordinatorStatus,
  type MembersQuestion,
  type MembersReply,
  TriadError,
} from "@triad/protocol";
import type { SoftStateReport } from "../../log/driver/ports.ts";
import { schedulePass } from "../../passes.ts";
import type { Clock } from "../../ports.ts";
import type { MembersAnswer } from "./member-changes.ts";
import type { MemberDirectory } from "./member-directory.ts";

export interface OwnMembershipPorts {
  /** This coordinator's name, such as "c2". `node` identifies its data folder. */
  readonly self: string;
  readonly node: string;
  /** The HTTP address that this coordinator was started with. */
  readonly http: string;
  readonly directory: MemberDirectory;
  readonly clock: Clock;
  readonly replica: { readonly softState: SoftStateReport; readonly caughtUp: boolean };
  /** Fetches missing large outputs. Resolves with the number still missing. */
  readonly outputs: () => Promise<number>;
  readonly ask: (question: MembersQuestion) => Promise<MembersReply>;
  readonly askAt: (
    coordinator: string,
    question: MembersQuestion,
    timeoutMs: number,
  ) => Promise<MembersAnswer | undefined>;
  /** Called once, when this coordinator was removed for good. */
  readonly removed: () => void;
}

const PASS_MS = 250;
const ASK_MS = 1_000;

export class OwnMembership {
  private readonly ports: OwnMembershipPorts;
  /** The last coordinator that claimed to lead, with its term. */
  private claimedLeader = { id: "", term: 0, atMs: 0 };
  private cancelPass: (() => void) | undefined;
  private stopped = false;

  constructor(ports: OwnMembershipPorts) {
    this.ports = ports;
  }

  start(): void {
    if (this.stopped) return;
    this.cancelPass = schedulePass(
      this.ports.clock,
      PASS_MS,
      () => void this.pass().finally(() => this.start()),
    ).cancel;
  }

  stop(): void {
    this.stopped = true;
    this.cancelPass?.();
  }

  /**
   * Takes the status of any coordinator of this cluster, also of one that this coordinator does not
   * know as a member.
   */
  hear({ id, role, term }: CoordinatorStatus): void {
    if (role === "leader" && id !== this.ports.self && term >= this.claimedLeader.term)
      this.claimedLeader = { id, term, atMs: this.ports.clock.monotonicMs() };
  }

  private async pass(): Promise<void> {
    const { directory, removed } = this.ports;
    const answered = this.missesLeader() && (await this.fetchMembers());
    if (directory.hasLeft) {
      if (!answered) return; // Follows O2.
      this.stop();
      removed();
    } else if (directory.own?.role === "learner") await this.requestPromotion();
    else await this.reportAddress();
  }

  /** Reports this coordinator's address to the leader if the state has another one. */
  private async reportAddress(): Promise<void> {
    const { directory, replica, self: id, node, http } = this.ports;
    const { own } = directory;
    if (own === undefined || own.http === http || http === "" || !replica.caughtUp) return;
    await this.tryAskLeader({ ask: "join", id, node, http });
  }

  private async tryAskLeader(question: MembersQuestion): Promise<void> {
    try {
      await this.ports.ask(question);
    } catch (error) {
      if (!(error instanceof TriadError)) throw error; // The next pass asks again.
    }
  }

  /**
   * True if there is a leader that this coordinator does not follow. It may not know that leader
   * yet, or may no longer be a member.
   */
  private missesLeader(): boolean {
    const { leader, term } = this.ports.replica.softState;
    const isFresh = this.ports.clock.monotonicMs() - this.claimedLeader.atMs < 2 * ASK_MS;
    // Raft reports the leader 0 if it knows none.
    const isUnknownLeader =
      leader === 0 ||
      term < this.claimedLeader.term ||
      !this.ports.directory.isMember(this.claimedLeader.id);
    return (
      this.claimedLeader.id !== "" && isFresh && (isUnknownLeader || this.ports.directory.hasLeft)
    );
  }

  private async fetchMembers(): Promise<boolean> {
    const answer = await this.ports.askAt(this.claimedLeader.id, { ask: "list" }, ASK_MS);
    if (answer?.kind !== "membersAre") return false;
    this.ports.directory.learn(answer);
    return true;
  }

  /** Asks the leader to make this learner a voter, once it has caught up (O1). */
  private async requestPromotion(): Promise<void> {
    const { replica, node, outputs } = this.ports;
    if (replica.caughtUp)
      await this.tryAskLeader({ ask: "vote", node, outputsLeft: await outputs() });
  }
}
