/**
 * Lets any coordinator list or change the cluster's members, as in `triad coordinators remove c2`.
 * Only the leader can answer, so this forwards the request, and repeats it if the leader changes or
 * is silent. Each request is safe to repeat.
 */
import {
  type Attempt,
  type ClusterMembersView,
  isErrorCode,
  type MembersQuestion,
  type MembersReply,
  TriadError,
  untilAnswered,
} from "@triad/protocol";
import type { Clock } from "../../ports.ts";
import type { MembersAnswer } from "./member-changes.ts";

export interface MembersClientPorts {
  readonly self: string;
  readonly clock: Clock;
  /** The id of the leader, or "" if unknown. */
  readonly leader: () => string;
  readonly isMember: (id: string) => boolean;
  /** Answers in this process, if this coordinator leads. */
  readonly here: (question: MembersQuestion) => Promise<MembersAnswer>;
  /** Undefined if the coordinator does not answer in time. */
  readonly there: (
    coordinator: string,
    question: MembersQuestion,
    timeoutMs: number,
  ) => Promise<MembersAnswer | undefined>;
}

/** The part of the API that deals with members. */
export interface MembersApi {
  list(): Promise<ClusterMembersView>;
  remove(id: string, force: boolean): Promise<ClusterMembersView>;
}

/**
 * A leader that is to leave transfers its leadership first. That takes as long as an election at
 * worst.
 */
const WAIT_MS_MAX = 5_000;
/** A change is answered after it is committed on a majority and applied. */
const TRY_MS = 2_000;

export class MembersClient implements MembersApi {
  private readonly ports: MembersClientPorts;

  constructor(ports: MembersClientPorts) {
    this.ports = ports;
  }

  async list(): Promise<ClusterMembersView> {
    return (await this.ask({ ask: "list" })).view;
  }

  async remove(id: string, force: boolean): Promise<ClusterMembersView> {
    return (await this.ask({ ask: "remove", id, force })).view;
  }

  /** @throws TriadError with the leader's reason for rejecting, or TRIAD_NO_LEADER */
  async ask(request: MembersQuestion): Promise<MembersReply> {
    const { self, clock, leader, isMember, here: handleLocally, there: forward } = this.ports;
    // If a try gets no answer and the coordinator is no member afterwards, that try has removed it.
    const wasMember = request.ask === "remove" && isMember(request.id);
    let tries = 0;
    const reply = await untilAnswered<MembersReply | "removed">({
      clock,
      withinMs: WAIT_MS_MAX,
      whom: leader,
      ask: async (coordinator) => {
        tries++;
        const response =
          coordinator === self
            ? await handleLocally(request)
            : await forward(coordinator, request, TRY_MS);
        const isDone =
          tries > 1 &&
          wasMember &&
          response?.kind === "refused" &&
          response.code === "TRIAD_COORDINATOR_NOT_FOUND";
        return isDone ? { kind: "answer", value: "removed" } : toAttempt(response);
      },
    });
    return reply === "removed" ? this.ask({ ask: "list" }) : reply;
  }
}

/** @throws TriadError with the leader's reason for rejecting */
export function toAttempt(answer: MembersAnswer | undefined): Attempt<MembersReply> {
  switch (answer?.kind) {
    case "membersAre":
      return { kind: "answer", value: answer };
    case "refused":
      throw new TriadError(
        isErrorCode(answer.code) ? answer.code : "TRIAD_INTERNAL",
        answer.message,
      );
    default:
      return { kind: "again", leader: answer?.leader ?? "" };
  }
}
