/**
 * Changes the cluster's members, at the leader. Checks each request, proposes the change, and
 * completes changes that an earlier leader began.
 *
 * A member is a coordinator in the Raft group. For example, to replace c1 with c4, c4 joins as a
 * learner, which gets the log but has no vote. Then c4 is promoted to voter, and c1 leaves. Each of
 * these moves is one entry of the log.
 *
 * - C1: One change at a time. A new coordinator joins, catches up and becomes a voter, and the one
 *   that it replaces leaves, before the next change starts.
 * - C2: A voter is removed only if a majority of the remaining voters is up, unless `force` is set.
 *   The last voter is never removed.
 * - C3: A leader that is to leave transfers its leadership first.
 * - C4: A change in progress is recorded in the state, so that a new leader can complete it.
 * - C5: A change is confirmed only after a later entry is committed too. A majority then has on
 *   disk that the change is committed. The removed coordinator may be switched off, and the others
 *   can elect a leader without it.
 */

import {
  type CatchUpView,
  type ClusterMember,
  type ClusterMembersView,
  limits,
  type MembersQuestion,
  type MembersReply,
  type ProposeReply,
  SERVED_LEVEL_MIN,
  TriadError,
} from "@triad/protocol";
import { plural } from "@triad/protocol/words";
import type { PeerProgress } from "../../log/driver/ports.ts";
import type { ProposeOutcome, RaftDriver } from "../../log/driver/raft-driver.ts";
import { schedulePass } from "../../passes.ts";
import type { Clock } from "../../ports.ts";
import { majoritySize } from "../../raft/quorum.ts";
import { type MemberMove, planMemberChange } from "../../rules/state/members.ts";
import type { MembersRecord } from "../../rules/state/records/members-record.ts";
import { ProposalError } from "../commit/proposal-queue.ts";
import type { Replica } from "../replica.ts";

export type MembersAnswer = MembersReply | Exclude<ProposeReply, { readonly kind: "proposed" }>;

export interface MemberChangesPorts {
  readonly cluster: string;
  readonly raftId: number;
  readonly firstVoters: readonly number[];
  readonly directory: { readonly applied: MembersRecord };
  readonly replica: Pick<
    Replica,
    "leads" | "level" | "leader" | "softState" | "whenApplied" | "propose"
  >;
  readonly driver: Pick<RaftDriver, "peers" | "proposeChange" | "status" | "transferLeadership">;
  readonly clock: Clock;
  /** Progress of the snapshot that is being sent to a member. */
  readonly transfer: (
    raftId: number,
  ) => { readonly bytes: number; readonly bytesTotal: number } | undefined;
  readonly log: (message: string, details: object) => void;
}

/** A member that has been silent for longer counts as down. */
const LIVE_MS = 2_000;
/** A learner that lacks at most this many entries catches up within a heartbeat or two. */
const LAG_ENTRIES_MAX = 512;
const PASS_MS = 250;

export class MemberChanges {
  private readonly ports: MemberChangesPorts;
  /** Raft id → large outputs that this learner lacks, as it last reported. */
  private readonly outputsLeft = new Map<number, number>();
  private cancelPass: (() => void) | undefined;
  private finishing = false;
  /** The last change confirmed according to C5, and its term. */
  private confirmed = { change: 0, term: 0 };

  constructor(ports: MemberChangesPorts) {
    this.ports = ports;
  }

  start(): void {
    this.cancelPass = schedulePass(this.ports.clock, PASS_MS, () => {
      void this.finishReplacement();
      this.start();
    }).cancel;
  }

  stop(): void {
    this.cancelPass?.();
  }

  async answer(request: MembersQuestion): Promise<MembersAnswer> {
    const { replica } = this.ports;
    if (
      replica.level < SERVED_LEVEL_MIN &&
      replica.softState.role === "StateLeader" &&
      request.ask === "remove"
    ) {
      const message = `The members can be changed from feature level ${SERVED_LEVEL_MIN} on. Run \`triad level raise\` first.`;
      return { kind: "refused", code: "TRIAD_LEVEL_TOO_LOW", message };
    }
    if (!replica.leads) return { kind: "notLeader", leader: replica.leader };
    try {
      const move = this.planMove(request);
      if (move === "handOver") {
        await this.handOver();
        return { kind: "notLeader", leader: replica.leader };
      }
      const isCommitted = move === undefined || (await this.commitMove(move));
      return isCommitted && (await this.confirmChange())
        ? this.buildReply()
        : { kind: "notLeader", leader: replica.leader };
    } catch (error) {
      if (!(error instanceof TriadError)) throw error;
      return { kind: "refused", code: error.code, message: error.message };
    }
  }

  /**
   * Returns the next move for this request, or undefined if there is nothing to do. Throws if the
   * change is not allowed.
   */
  private planMove(request: MembersQuestion): MemberMove | "handOver" | undefined {
    switch (request.ask) {
      case "list":
        return undefined;
      case "join":
        return this.planJoin(request);
      case "vote":
        return this.planPromotion(request.node, request.outputsLeft);
      case "remove":
        return this.planRemoval(request.id, request.force);
    }
  }

  /** `id` is a coordinator's name, and `node` identifies its data folder. */
  private planJoin({
    id,
    node,
    http,
    replaces,
  }: Extract<MembersQuestion, { ask: "join" }>): MemberMove | undefined {
    const { members } = this.ports.directory.applied;
    const existingMember = members.find((member) => member.node === node);
    if (existingMember?.http === http) return undefined;
    if (existingMember !== undefined)
      return { kind: "address", raftId: existingMember.raftId, http };
    if (members.some((member) => member.id === id)) {
      throw new TriadError(
        "TRIAD_COORDINATOR_EXISTS",
        `the member ${id} has another data folder; if that folder is lost, first run \`triad coordinators remove ${id}\``,
      );
    }
    this.assertNothingUnderWay();
    if (replaces !== undefined && !members.some((member) => member.id === replaces))
      throw createNotFoundError(replaces);
    if (members.length - (replaces === undefined ? 0 : 1) >= limits.COORDINATORS_MAX)
      throw new TriadError(
        "TRIAD_MEMBERS_MAX",
        `the cluster has ${members.length} coordinators, which is the maximum`,
      );
    return {
      kind: "join",
      member: { id, node, http, ...(replaces === undefined ? {} : { replaces }) },
    };
  }

  private planPromotion(node: string, outputsLeft: number): MemberMove | undefined {
    const member = this.ports.directory.applied.members.find((one) => one.node === node);
    if (member === undefined) throw createNotFoundError(node);
    if (member.role === "voter") return undefined;
    this.outputsLeft.set(member.raftId, outputsLeft);
    const progress = this.findProgress(member);
    // `match` is the last entry that the learner is known to have.
    const isCaughtUp =
      progress !== undefined &&
      this.ports.driver.status().lastIndex - progress.match <= LAG_ENTRIES_MAX;
    return outputsLeft === 0 && isCaughtUp && isLive(progress)
      ? { kind: "vote", raftId: member.raftId }
      : undefined;
  }

  private planRemoval(id: string, force: boolean): MemberMove | "handOver" {
    const { members } = this.ports.directory.applied;
    const leaving = members.find((member) => member.id === id);
    if (leaving === undefined) throw createNotFoundError(id);
    if (leaving.role === "learner") return { kind: "leave", raftId: leaving.raftId };
    if (leaving !== this.findReplacedMember()) this.assertNothingUnderWay();
    const remainingVoters = members.filter(
      (member) => member.role === "voter" && member !== leaving,
    );
    if (remainingVoters.length === 0)
      throw new TriadError(
        "TRIAD_LAST_COORDINATOR",
        `${id} is the last coordinator that votes, so it can't be removed`,
      );
    if (!force && !this.hasLiveMajority(remainingVoters)) {
      const up = remainingVoters.filter((member) => this.isUp(member)).map((member) => member.id);
      throw new TriadError(
        "TRIAD_MAJORITY_AT_RISK",
        `without ${id}, ${plural(remainingVoters.length, "coordinator votes", "coordinators vote")} and ${majoritySize(remainingVoters.length)} of them must be up, but only ${up.length} would be (${up.join(", ") || "none"})`,
      );
    }
    return leaving.raftId === this.ports.raftId
      ? "handOver"
      : { kind: "leave", raftId: leaving.raftId }; // C3
  }

  /** Throws if another coordinator is still joining or leaving (C1). */
  private assertNothingUnderWay(): void {
    const joining = this.ports.directory.applied.members.find(({ role }) => role === "learner");
    if (joining !== undefined) {
      const advice = `wait until it votes, or cancel this with \`triad coordinators remove ${joining.id}\``;
      throw new TriadError(
        "TRIAD_MEMBERS_CHANGING",
        `${joining.id} is joining the cluster; ${advice}`,
      );
    }
    const leaving = this.findReplacedMember();
    if (leaving !== undefined)
      throw new TriadError(
        "TRIAD_MEMBERS_CHANGING",
        `${leaving.id} is leaving the cluster; repeat the request when it has left`,
      );
  }

  /** The member whose replacement is a voter already. */
  private findReplacedMember(): ClusterMember | undefined {
    const { members } = this.ports.directory.applied;
    return members.find(({ id }) =>
      members.some(({ role, replaces }) => role === "voter" && replaces === id),
    );
  }

  /** Completes a change in progress (C4). */
  private async finishReplacement(): Promise<void> {
    const leaving =
      this.ports.replica.leads && !this.finishing ? this.findReplacedMember() : undefined;
    if (leaving === undefined) return;
    this.finishing = true;
    try {
      const move = this.planRemoval(leaving.id, false);
      if (move === "handOver") await this.handOver();
      else await this.commitMove(move);
    } catch (error) {
      if (!(error instanceof TriadError)) throw error;
      // Not possible yet. The next pass tries again.
      this.ports.log("a replaced coordinator cannot leave yet", {
        id: leaving.id,
        reason: error.message,
      });
    } finally {
      this.finishing = false;
    }
  }

  private async handOver(): Promise<void> {
    const handedOver = await this.ports.driver.transferLeadership();
    this.ports.log("this leader is being removed and hands over its leadership", { handedOver });
  }

  /**
   * Returns false if this coordinator no longer leads. Only the next leader then knows the outcome.
   */
  private async commitMove(move: MemberMove): Promise<boolean> {
    const { driver, directory, replica, log } = this.ports;
    const { change, record } = planMemberChange(directory.applied, move);
    const outcome: ProposeOutcome = driver.proposeChange(change);
    if (!outcome.ok && outcome.reason === "busy") throw new TriadError("TRIAD_MEMBERS_CHANGING");
    if (!outcome.ok) return false;
    await replica.whenApplied(outcome.index);
    if (!replica.leads || directory.applied.change !== record.change) return false;
    log("the members were changed", {
      move: move.kind,
      members: record.members.map(({ id, role }) => `${id} ${role}`),
    });
    return true;
  }

  /**
   * Commits one more entry after the last change (C5). Returns false if this coordinator no longer
   * leads.
   */
  private async confirmChange(): Promise<boolean> {
    const { replica, directory } = this.ports;
    const { change: changeCount } = directory.applied;
    const { term } = replica.softState;
    if (
      changeCount === 0 ||
      (this.confirmed.change === changeCount && this.confirmed.term === term)
    )
      return replica.leads;
    try {
      await replica.propose({ type: "Tick" });
    } catch (error) {
      if (error instanceof ProposalError) return false;
      throw error;
    }
    this.confirmed = { change: changeCount, term };
    return replica.leads;
  }

  private findProgress({ raftId }: ClusterMember): PeerProgress | undefined {
    return this.ports.driver.peers().find(({ id }) => id === raftId);
  }

  private isUp(member: ClusterMember): boolean {
    return member.raftId === this.ports.raftId || isLive(this.findProgress(member));
  }

  private hasLiveMajority(voters: readonly ClusterMember[]): boolean {
    return voters.filter((member) => this.isUp(member)).length >= majoritySize(voters.length);
  }

  private buildReply(): MembersReply {
    const { cluster, replica, directory, firstVoters } = this.ports;
    const { change, nextRaftId, members } = directory.applied;
    const view: ClusterMembersView = {
      cluster,
      leader: replica.leader,
      change,
      coordinators: members.map((member) => {
        const catchUp = member.role === "learner" ? this.describeCatchUp(member) : undefined;
        return {
          ...member,
          live: this.isUp(member),
          ...(catchUp === undefined ? {} : { catchUp }),
        };
      }),
    };
    return { kind: "membersAre", view, nextRaftId, firstVoters };
  }

  private describeCatchUp(member: ClusterMember): CatchUpView {
    const { driver, transfer } = this.ports;
    const { bytes, bytesTotal } = transfer(member.raftId) ?? { bytes: 0, bytesTotal: 0 };
    const entriesLeft = Math.max(
      0,
      driver.status().lastIndex - (this.findProgress(member)?.match ?? 0),
    );
    return {
      entriesLeft,
      bytes,
      bytesTotal,
      outputsLeft: this.outputsLeft.get(member.raftId) ?? null,
    };
  }
}

const isLive = (progress: PeerProgress | undefined): boolean =>
  progress !== undefined && progress.silentMs <= LIVE_MS;

const createNotFoundError = (id: string): TriadError =>
  new TriadError("TRIAD_COORDINATOR_NOT_FOUND", `the cluster has no coordinator ${id}`);
