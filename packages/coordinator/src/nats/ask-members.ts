/**
 * Sends one request about the members to one coordinator. Used by coordinators, and by a process
 * that wants to join.
 */
import type { NatsConnection } from "@nats-io/transport-node";
import { decodeMessage, encodeMessage, type MembersQuestion, TriadError } from "@triad/protocol";
import { isUnanswered } from "@triad/protocol/nats";
import type { MembersAnswer } from "../leader/members/member-changes.ts";

/** Undefined if no valid answer arrives in time. */
export async function askMembers(
  connection: NatsConnection,
  subject: string,
  question: MembersQuestion,
  timeoutMs: number,
): Promise<MembersAnswer | undefined> {
  try {
    const { data } = await connection.request(
      subject,
      encodeMessage({ kind: "members", question }),
      { timeout: Math.max(1, timeoutMs) },
    );
    const { message } = decodeMessage(data);
    return message.kind === "membersAre" ||
      message.kind === "notLeader" ||
      message.kind === "refused"
      ? message
      : undefined;
  } catch (error) {
    if (isUnanswered(error) || error instanceof TriadError) return undefined;
    throw error;
  }
}
