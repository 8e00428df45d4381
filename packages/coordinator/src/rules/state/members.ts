/**
 * Stores which coordinators form the Raft group, and turns a move (join, promotion to voter, new
 * address, leave) into a configuration change of Raft. The entry of each change contains the whole
 * new list. Before the first change, the members are those given at start-up.
 *
 * - M1: A Raft id is used only once. The record contains the next one.
 * - M2: Each change moves only one member, so that the old and new majorities always overlap.
 * - M3: The record in an entry is checked before it is appended and again when it is read, because
 *   an unreadable entry would stop every coordinator.
 */
import {
  type Canonical,
  type ClusterMember,
  decodeCanonical,
  encodeCanonical,
  isToken,
  TriadError,
} from "@triad/protocol";
import type { ConfChangeV2 } from "../../raft/conf-change.ts";
import { asConfChangeV2 } from "../../raft/conf-change.ts";
import { decodeConfChange } from "../../raft/conf-change-codec.ts";
import type { ConfState, Entry } from "../../raft/types.ts";
import { keys } from "./records/keys.ts";
import type { MembersRecord } from "./records/members-record.ts";

export type { MembersRecord };

/** The record of a new cluster, before any change. */
export function createMembersRecord(
  members: readonly Omit<ClusterMember, "role">[],
): MembersRecord {
  const inOrder = members
    .map(({ id, raftId, node, http }): ClusterMember => ({ id, raftId, node, http, role: "voter" }))
    .sort(compareRaftIds);
  return { change: 0, nextRaftId: (inOrder.at(-1)?.raftId ?? 0) + 1, members: inOrder };
}

const compareRaftIds = (a: ClusterMember, b: ClusterMember): number => a.raftId - b.raftId;

export type MemberMove =
  | { readonly kind: "join"; readonly member: Omit<ClusterMember, "role" | "raftId"> }
  | { readonly kind: "vote"; readonly raftId: number }
  | { readonly kind: "address"; readonly raftId: number; readonly http: string }
  | { readonly kind: "leave"; readonly raftId: number };

/** Returns the record after a move, and the corresponding change of Raft's configuration. */
export function planMemberChange(
  before: MembersRecord,
  move: MemberMove,
): { readonly record: MembersRecord; readonly change: ConfChangeV2 } {
  const [members, nodeId, type] = applyMove(before, move);
  const nextRaftId = Math.max(before.nextRaftId, nodeId + 1);
  const record = { change: before.change + 1, nextRaftId, members };
  const change: ConfChangeV2 = {
    transition: "ConfChangeTransitionAuto",
    changes: [{ type, nodeId }],
    context: encodeCanonical(record as unknown as Canonical),
  };
  return { record, change };
}

function applyMove(
  before: MembersRecord,
  move: MemberMove,
): [readonly ClusterMember[], number, ConfChangeV2["changes"][number]["type"]] {
  switch (move.kind) {
    case "join": {
      const raftId = before.nextRaftId;
      return [
        [...before.members, { ...move.member, raftId, role: "learner" }],
        raftId,
        "ConfChangeAddLearnerNode",
      ];
    }
    case "vote":
      return [
        updateMember(before, move.raftId, { role: "voter" }),
        move.raftId,
        "ConfChangeAddNode",
      ];
    case "address":
      return [
        updateMember(before, move.raftId, { http: move.http }),
        move.raftId,
        "ConfChangeUpdateNode",
      ];
    case "leave": {
      const leaving = before.members.find(({ raftId }) => raftId === move.raftId);
      const rest = before.members.filter((member) => member !== leaving);
      // A member that was to replace the leaving one has nobody to replace any more.
      const settled = rest.map((member) =>
        member.replaces === leaving?.id ? clearReplaces(member) : member,
      );
      return [settled, move.raftId, "ConfChangeRemoveNode"];
    }
  }
}

function updateMember(
  { members }: MembersRecord,
  raftId: number,
  change: Partial<ClusterMember>,
): readonly ClusterMember[] {
  return members.map((member) => (member.raftId === raftId ? { ...member, ...change } : member));
}

function clearReplaces({ id, raftId, node, http, role }: ClusterMember): ClusterMember {
  return { id, raftId, node, http, role };
}

/** The writes of a committed membership change. Empty for any other entry. */
export function readMemberWrites(entry: Entry): ReadonlyMap<string, MembersRecord> {
  const record = readMembersRecord(entry);
  return record === undefined ? NO_WRITES : new Map([[keys.members, record]]);
}

const NO_WRITES: ReadonlyMap<string, MembersRecord> = new Map();

/** @throws TriadError TRIAD_FRAME_INVALID */
function readMembersRecord({ type, data }: Entry): MembersRecord | undefined {
  if (type === "EntryNormal") return undefined;
  const { context } = asConfChangeV2(decodeConfChange(type, data));
  return context === undefined ? undefined : decodeMembers(context);
}

/**
 * Decodes and validates the record of an entry (M3).
 * @throws TriadError TRIAD_FRAME_INVALID
 */
export function decodeMembers(bytes: Uint8Array): MembersRecord {
  let value: unknown;
  try {
    value = decodeCanonical(bytes);
  } catch {
    value = undefined;
  }
  if (!isMembersRecord(value))
    throw new TriadError(
      "TRIAD_FRAME_INVALID",
      "a change of the members that does not say who they are",
    );
  return value;
}

const isNumber = (value: unknown, min: number): value is number =>
  Number.isSafeInteger(value) && (value as number) >= min;

function isMembersRecord(value: unknown): value is MembersRecord {
  if (typeof value !== "object" || value === null) return false;
  const { change, nextRaftId, members } = value as Partial<Record<keyof MembersRecord, unknown>>;
  if (!isNumber(change, 1) || !isNumber(nextRaftId, 2) || !Array.isArray(members)) return false;
  if (!members.every(isMember)) return false;
  const areDistinct = (values: readonly unknown[]): boolean =>
    new Set(values).size === values.length;
  return (
    members.some(({ role }) => role === "voter") &&
    members.every(({ raftId }) => raftId < nextRaftId) &&
    areDistinct(members.map(({ raftId }) => raftId)) &&
    areDistinct(members.map(({ id }) => id)) &&
    areDistinct(members.map(({ node }) => node))
  );
}

function isMember(value: unknown): value is ClusterMember {
  if (typeof value !== "object" || value === null) return false;
  const { id, raftId, node, http, role, replaces } = value as Partial<
    Record<keyof ClusterMember, unknown>
  >;
  const hasValidNames =
    typeof id === "string" &&
    isToken(id) &&
    typeof node === "string" &&
    isToken(node) &&
    typeof http === "string";
  const hasValidRole =
    (role === "voter" || role === "learner") &&
    (replaces === undefined || (typeof replaces === "string" && isToken(replaces)));
  return hasValidNames && hasValidRole && isNumber(raftId, 1);
}

/** Raft's configuration according to this record. */
export function toConfState({ members }: MembersRecord): ConfState {
  const listIds = (role: ClusterMember["role"]): number[] =>
    members
      .filter((member) => member.role === role)
      .map(({ raftId }) => raftId)
      .sort((a, b) => a - b);
  return {
    voters: listIds("voter"),
    learners: listIds("learner"),
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
}
