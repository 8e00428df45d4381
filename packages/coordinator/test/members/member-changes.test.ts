/**
 * How a leader handles requests about the members: which changes it makes, in which order, and
 * which it refuses.
 */
import { FEATURE_LEVEL } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { MemberChanges, type MemberChangesPorts } from "../../src/leader/members/member-changes.ts";
import { encodeConfChange } from "../../src/raft/conf-change-codec.ts";
import { createMembersRecord, readMemberWrites } from "../../src/rules/state/members.ts";
import { keys } from "../../src/rules/state/records/keys.ts";

const LAST = 10_000;

/** A leader c1 in a cluster of this size. Its proposals are applied immediately. */
function leader(count: number) {
  const ids = Array.from({ length: count }, (_, i) => i + 1);
  const directory = {
    applied: createMembersRecord(
      ids.map((n) => ({ id: `c${n}`, raftId: n, node: `n${n}`, http: `http://c${n}` })),
    ),
  };
  const now = {
    leads: true,
    level: FEATURE_LEVEL,
    handedOver: 0,
    silent: new Set<number>(),
    match: new Map<number, number>(),
    turn: () => undefined,
  };
  const clock = {
    monotonicMs: () => 0,
    wallMs: () => 0,
    soon: (run: () => void) => run(),
    schedule: (_: number, run: () => void) => {
      now.turn = run as never;
      return () => undefined;
    },
  };
  const replica = {
    get leads() {
      return now.leads;
    },
    get level() {
      return now.level;
    },
    leader: "c1",
    softState: { leader: 1, role: "StateLeader", term: 3 },
    whenApplied: () => Promise.resolve(),
    propose: () => Promise.resolve({ outcome: "ok" }),
  };
  const driver = {
    peers: () =>
      directory.applied.members
        .filter(({ raftId }) => raftId !== 1)
        .map(({ raftId: id }) => ({
          id,
          match: now.match.get(id) ?? LAST,
          silentMs: now.silent.has(id) ? 60_000 : 10,
        })),
    proposeChange: (change: Parameters<typeof encodeConfChange>[0]) => {
      const { type, data } = encodeConfChange(change);
      directory.applied = readMemberWrites({ index: 1, term: 3, type, data }).get(keys.members)!;
      return { ok: true, index: 1, term: 3 };
    },
    status: () => ({ lastIndex: LAST }),
    transferLeadership: () => {
      now.handedOver++;
      now.leads = false;
      return Promise.resolve(true);
    },
  };
  const changes = new MemberChanges({
    cluster: "c",
    raftId: 1,
    firstVoters: ids,
    directory,
    replica,
    driver,
    clock,
    transfer: () => undefined,
    log: () => undefined,
  } as unknown as MemberChangesPorts);
  const roles = (): readonly string[] =>
    directory.applied.members.map(({ id, role }) => (role === "voter" ? id : `${id}?`));
  const join = (n: number, replaces?: string) =>
    changes.answer({
      ask: "join",
      id: `c${n}`,
      node: `n${n}`,
      http: "http://new",
      ...(replaces === undefined ? {} : { replaces }),
    });
  const remove = (id: string, force = false) => changes.answer({ ask: "remove", id, force });
  const vote = (n: number, outputsLeft = 0) =>
    changes.answer({ ask: "vote", node: `n${n}`, outputsLeft });
  /** Runs one turn of the leader's own work. */
  const turn = async (): Promise<void> => {
    changes.start();
    now.turn();
    await new Promise((resolve) => setImmediate(resolve));
  };
  return { now, roles, join, remove, vote, turn, changes };
}

const refusal = (code: string) => expect.objectContaining({ kind: "refused", code });

describe("a new coordinator", () => {
  it("votes only after it has nearly the whole log and every large output", async () => {
    const { now, roles, join, vote } = leader(3);
    expect(await join(4)).toMatchObject({
      kind: "membersAre",
      nextRaftId: 5,
      firstVoters: [1, 2, 3],
    });
    expect(roles()).toEqual(["c1", "c2", "c3", "c4?"]);
    now.match.set(4, 100);
    const early = await vote(4);
    expect(early).toMatchObject({
      view: {
        coordinators: {
          3: { role: "learner", catchUp: { entriesLeft: LAST - 100, outputsLeft: 0 } },
        },
      },
    });
    now.match.set(4, LAST);
    await vote(4, 7);
    expect(roles()).toContain("c4?");
    await vote(4);
    expect(roles()).toEqual(["c1", "c2", "c3", "c4"]);
  });

  it("may ask to join again, but not under the id of another coordinator", async () => {
    const { roles, join, changes } = leader(3);
    await join(4);
    await join(4);
    expect(roles()).toHaveLength(4);
    expect(
      await changes.answer({ ask: "join", id: "c4", node: "other", http: "http://new" }),
    ).toEqual(refusal("TRIAD_COORDINATOR_EXISTS"));
    expect(
      await changes.answer({ ask: "join", id: "c2", node: "other", http: "http://new" }),
    ).toEqual(refusal("TRIAD_COORDINATOR_EXISTS"));
  });

  it("can't join until the previous one votes or is removed", async () => {
    const { roles, join, remove } = leader(3);
    await join(4);
    expect(await join(5)).toEqual(refusal("TRIAD_MEMBERS_CHANGING"));
    expect(await remove("c2")).toEqual(refusal("TRIAD_MEMBERS_CHANGING"));
    await remove("c4");
    await join(5);
    expect(roles()).toEqual(["c1", "c2", "c3", "c5?"]);
  });

  it("replaces another coordinator, which transfers the leadership first if it leads", async () => {
    const { now, roles, join, vote, turn } = leader(3);
    await join(4, "c2");
    await vote(4);
    await turn();
    expect(roles()).toEqual(["c1", "c3", "c4"]);
    await join(5, "c1");
    await vote(5);
    await turn();
    expect([now.handedOver, roles()]).toEqual([1, ["c1", "c3", "c4", "c5"]]);
    now.leads = true; // As if the next leader were asked.
    expect(await join(6)).toEqual(refusal("TRIAD_MEMBERS_CHANGING"));
  });
});

describe("a coordinator that is to be removed", () => {
  it("stays if the rest would have no live majority, unless forced, and always if it is the last one", async () => {
    const { now, roles, remove } = leader(3);
    now.silent.add(3);
    expect(await remove("c2")).toEqual(refusal("TRIAD_MAJORITY_AT_RISK"));
    await remove("c3");
    expect(roles()).toEqual(["c1", "c2"]);
    now.silent.add(2);
    await remove("c2", true);
    expect(await remove("c1", true)).toEqual(refusal("TRIAD_LAST_COORDINATOR"));
    expect(await remove("c9")).toEqual(refusal("TRIAD_COORDINATOR_NOT_FOUND"));
  });

  it("transfers the leadership first if it leads", async () => {
    const { now, roles, remove } = leader(3);
    expect(await remove("c1")).toMatchObject({ kind: "notLeader" });
    expect([now.handedOver, roles()]).toEqual([1, ["c1", "c2", "c3"]]);
  });

  it("stays below the served feature levels", async () => {
    const { now, remove } = leader(3);
    now.level = 0;
    expect(await remove("c2")).toEqual(refusal("TRIAD_LEVEL_TOO_LOW"));
  });
});
