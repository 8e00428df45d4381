/** The cluster's members as a record that each change contains as a whole. */
import { encodeCanonical } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { decodeConfChange, encodeConfChange } from "../../src/raft/conf-change-codec.ts";
import {
  createMembersRecord,
  decodeMembers,
  type MemberMove,
  planMemberChange,
  readMemberWrites,
  toConfState,
} from "../../src/rules/state/members.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import type { MembersRecord } from "../../src/rules/state/records/members-record.ts";

const member = (n: number) => ({
  id: `c${n}`,
  raftId: n,
  node: `n${n}`,
  http: `http://127.0.0.1:${7070 + n}`,
});
const FIRST = createMembersRecord([member(2), member(1), member(3)]);
const newcomer = (n: number, replaces?: string) => ({
  id: `c${n}`,
  node: `n${n}`,
  http: "http://10.0.0.9:7070",
  ...(replaces === undefined ? {} : { replaces }),
});

/** Passes the record through an entry, as the state receives it. */
function applied(before: MembersRecord, move: MemberMove): MembersRecord {
  const { record, change } = planMemberChange(before, move);
  const { type, data } = encodeConfChange(change);
  const written = readMemberWrites({ index: 9, term: 2, type, data }).get(keys.members);
  expect(written).toEqual(record);
  expect(decodeConfChange(type, data)).toMatchObject({
    transition: "ConfChangeTransitionAuto",
    changes: [{}],
  });
  return written!;
}

describe("a change of the members", () => {
  it("adds a learner, makes it a voter, removes the member that it replaces, and never reuses a raft id", () => {
    const joined = applied(FIRST, { kind: "join", member: newcomer(4, "c2") });
    expect(toConfState(joined)).toMatchObject({ voters: [1, 2, 3], learners: [4] });
    const voting = applied(joined, { kind: "vote", raftId: 4 });
    expect(toConfState(voting)).toMatchObject({ voters: [1, 2, 3, 4], learners: [] });
    const settled = applied(voting, { kind: "leave", raftId: 2 });
    expect(settled.members.map(({ id, replaces }) => [id, replaces])).toEqual([
      ["c1", undefined],
      ["c3", undefined],
      ["c4", undefined],
    ]);
    const without = applied(settled, { kind: "leave", raftId: 4 });
    expect(applied(without, { kind: "join", member: newcomer(4) }).members.at(-1)).toMatchObject({
      id: "c4",
      raftId: 5,
    });
  });

  it("can set a new address without a change of Raft's configuration", () => {
    const moved = applied(FIRST, { kind: "address", raftId: 2, http: "http://10.0.0.2:80" });
    expect(moved.members[1]).toMatchObject({ id: "c2", http: "http://10.0.0.2:80" });
    expect(toConfState(moved)).toEqual(toConfState(FIRST));
  });

  it("is not written by any other entry", () => {
    expect(
      readMemberWrites({ index: 1, term: 1, type: "EntryNormal", data: new Uint8Array([1, 2]) })
        .size,
    ).toBe(0);
  });

  it.each([
    ["no content", null],
    ["no members", { change: 1, nextRaftId: 4, members: [] }],
    ["no voter", { change: 1, nextRaftId: 4, members: [{ ...member(1), role: "learner" }] }],
    [
      "a raft id that is not assigned yet",
      { change: 1, nextRaftId: 4, members: [{ ...member(4), role: "voter" }] },
    ],
    [
      "the same node twice",
      {
        change: 1,
        nextRaftId: 4,
        members: [1, 2].map((n) => ({ ...member(n), node: "n", role: "voter" })),
      },
    ],
    [
      "an invalid name",
      { change: 1, nextRaftId: 4, members: [{ ...member(1), id: "a b", role: "voter" }] },
    ],
  ])("is refused if the record has %s", (_what, value) => {
    expect(() => decodeMembers(encodeCanonical(value as never))).toThrow(
      expect.objectContaining({ code: "TRIAD_FRAME_INVALID" }),
    );
  });
});
