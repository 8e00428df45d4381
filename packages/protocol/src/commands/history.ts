/**
 * The command with which the leader writes changes of the coordinators into the cluster's history.
 * Only the leader sees that a coordinator has started, crashed or stopped responding.
 */
import { z } from "zod";
import { COORDINATORS_MAX } from "../limits.ts";
import { list, optional, type Shape, token, whole } from "../wire/schema-parts.ts";

/**
 * Times are in milliseconds since the epoch. A coordinator with neither time has not been heard
 * from yet.
 */
const seenCoordinator = z.object({
  id: token,
  startedAt: optional(whole),
  crashed: optional(z.literal(true)),
  downSince: optional(whole),
});

/** The list has room for twice the limit, because a replacement joins before the old one leaves. */
export const noteCluster = z.object({
  type: z.literal("NoteCluster"),
  leader: token,
  term: whole,
  coordinators: list(seenCoordinator, 2 * COORDINATORS_MAX),
});
/**
 * The coordinators as the leader sees them. The differences from the previous `NoteCluster` are
 * added to the history.
 */
export interface NoteCluster extends Shape<typeof noteCluster> {}
