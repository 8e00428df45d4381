/**
 * The coordinators as members of their cluster, and the messages that change the membership. The
 * decisions themselves are in the log.
 */
import { z } from "zod";
import { COORDINATORS_MAX } from "../limits.ts";
import { list, optional, type Shape, text, token, whole } from "./schema-parts.ts";

/** Plain types only, because the API's description contains them too. */
const count = z.number().int().min(0);

const catchUp = z.object({
  entriesLeft: count.describe("Number of log entries that it lacks."),
  bytes: count.describe(
    "Bytes of the copy of the state that were sent to it so far. Both are 0 if none is being sent.",
  ),
  bytesTotal: count,
  outputsLeft: count
    .nullable()
    .describe("Number of large outputs that it still has to fetch. null until it has reported it."),
});
/** How far a learner has caught up, as seen by the leader. */
export interface CatchUpView extends Shape<typeof catchUp> {}

const member = z.object({
  id: z.string().describe("`c1`, `c2`, …: its name for people and on the bus."),
  raftId: z.number().int().min(1).describe("Its number in Raft. Never reused."),
  node: z.string().describe("UUID of its data folder."),
  http: z.string(),
  role: z.enum(["voter", "learner"]).describe("A learner catches up and does not vote yet."),
  replaces: optional(
    z.string().describe("The member that this one replaces. It leaves when this one votes."),
  ),
});
/** A coordinator that belongs to the cluster. */
export interface ClusterMember extends Shape<typeof member> {}

const memberView = member.extend({
  live: z.boolean().describe("Whether the leader has heard from it recently."),
  catchUp: optional(catchUp),
});
export interface ClusterMemberView extends Shape<typeof memberView> {}

export const membersViewSchema = z.object({
  cluster: z.string(),
  leader: z.string(),
  change: count.describe("Number of changes of the members so far."),
  coordinators: z.array(memberView),
});
/** Answer of `GET /v1/coordinators`, from the leader. */
export interface ClusterMembersView extends Shape<typeof membersViewSchema> {}

const address = text(512);
const question = z.discriminatedUnion("ask", [
  z.object({ ask: z.literal("list") }),
  /**
   * A new coordinator with an empty data folder (`node`) asks to join. The same node gets the same
   * answer again. If its address has changed, the new one is used from now on.
   */
  z.object({
    ask: z.literal("join"),
    id: token,
    node: token,
    http: address,
    replaces: optional(token),
  }),
  /** A learner has applied everything that it was sent, and lacks `outputsLeft` large outputs. */
  z.object({ ask: z.literal("vote"), node: token, outputsLeft: whole }),
  /** `force`: remove it even if the others have no majority that is up. */
  z.object({ ask: z.literal("remove"), id: token, force: z.boolean() }),
]);
export type MembersQuestion = Shape<typeof question>;

export const membersRequestSchema = z.object({ kind: z.literal("members"), question });

/** One more than may vote, because a replacement joins before its predecessor leaves. */
const MEMBERS_MAX = COORDINATORS_MAX + 1;
export const membersReplySchema = z.object({
  kind: z.literal("membersAre"),
  view: membersViewSchema.extend({ coordinators: list(memberView, MEMBERS_MAX) }),
  /**
   * Number for the next new member. A coordinator that has a lower number and is not listed was
   * removed.
   */
  nextRaftId: whole,
  /**
   * The voters with which the cluster began. A log that is read from its first entry starts with
   * them.
   */
  firstVoters: list(whole, MEMBERS_MAX, 1),
});
export interface MembersReply extends Shape<typeof membersReplySchema> {}
