/** The command with which the leader tells the history what only it can see. */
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

/** Coordinators that replace others are members beside them for a while. */
export const noteCluster = z.object({
  type: z.literal("NoteCluster"),
  leader: token,
  term: whole,
  coordinators: list(seenCoordinator, 2 * COORDINATORS_MAX),
});
/**
 * The coordinators as the leader sees them. What differs from the last such command enters the
 * history.
 */
export interface NoteCluster extends Shape<typeof noteCluster> {}
