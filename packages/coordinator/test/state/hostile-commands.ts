/**
 * Commands with extreme values that the codec still accepts: names of inherited properties, numbers
 * that overflow or underflow, invalid text. Most fit the current state, so that long histories are
 * possible.
 */
import { type Assignment, type Command, ROUTING_DIM, type TeamManifest } from "@triad/protocol";
import fc from "fast-check";
import { hashManifest } from "../../src/rules/state/team/registry.ts";
import { type MemoryState, manifest, registerWorker, sha256 } from "./memory-state.ts";

const of = fc.constantFrom;
const task = of("t1", "t2", "t3");
const skill = of("a", "b", "vote", "toString", "valueOf");
const text = fc.oneof(fc.string({ maxLength: 8 }), of("", "\ud800", "\u0000", "a/b", "toString"));
const name = text.filter((value) => value !== "");
const tiny = of(0, 1, 0.5, 1e-300, Number.MIN_VALUE);
const whole = of(0, 1, 32, 1_000, Number.MAX_SAFE_INTEGER);
const many = Object.fromEntries(
  Array.from({ length: 256 }, (_, i) => [`nobody-has-${i}`.padEnd(64, "x"), 1]),
);
const weights = fc.dictionary(skill, of(0, 1, 1e6, Number.MIN_VALUE), { maxKeys: 3 });
const requires = fc.oneof(
  { weight: 30, arbitrary: weights },
  { weight: 1, arbitrary: fc.constant(many) },
);
const facts = fc.dictionary(name, fc.jsonValue({ maxDepth: 2 }), { maxKeys: 3 });
const vector = (length: number) =>
  of(0, 127, 128, 255).map((byte) => new Uint8Array(length).fill(byte));
const error = fc.record({ code: text, message: text });

/** Picks for the open steps of this state, valid and invalid. */
function picks(state: MemoryState): fc.Arbitrary<Assignment[]> {
  const one = fc
    .record({ task, worker: of("w1", "w2", "w3"), requires, agent: fc.nat(9), ahead: of(0, 0, 1) })
    .map((wish): Assignment => {
      const step = state.tx.task(wish.task)?.step;
      const waiting = step?.members.find((member) => member.state === "waiting");
      const agents = state.tx.team()?.agents ?? ["alice"];
      return {
        task: wish.task,
        step: (step?.n ?? 1) + wish.ahead,
        member: waiting?.member ?? 0,
        agent: waiting?.agent ?? (agents[wish.agent % agents.length] as string),
        requires: wish.requires,
        worker: wish.worker,
        workerToken: state.tx.worker(wish.worker)?.token ?? 0,
        routing: { score: -Number.MAX_VALUE, runnerUp: null, candidates: [], reason: "best" },
      };
    });
  return fc.array(one, { maxLength: 6 });
}

const team = fc
  .record({
    alpha: of("auto" as const, Number.MIN_VALUE, 1e6),
    lambda: of(0, 1, 1e6),
    beta: of(Number.MIN_VALUE, 1, 1e6),
    quality: tiny,
  })
  .chain(({ quality, ...numbers }) =>
    fc
      .record({ weights: of("uniform", "trust"), stepPolicy: of("reject", "clamp", "unsafe") })
      .map((words): Command => {
        const { skills, agents, ...rest } = manifest();
        const able = agents.map((agent) => ({
          ...agent,
          capabilities: { ...agent.capabilities, toString: quality },
        }));
        const all: TeamManifest = {
          ...rest,
          skills: [...skills, "toString"],
          agents: able,
          negotiation: { ...numbers, ...words },
        };
        return { type: "RegisterTeam", manifest: all, digest: hashManifest(all, sha256) };
      }),
  );

/** The codec refuses some of these. The caller must check that. */
export function hostileCommand(state: MemoryState): fc.Arbitrary<unknown> {
  const assign = picks(state);
  const kind = <T extends string>(type: T) => fc.constant(type);
  const held = fc.record({ task, member: of(0, 0, 0, 1, 2) }).map((place) => {
    const step = state.tx.task(place.task)?.step;
    return { ...place, step: step?.n ?? 1, fence: step?.members[place.member]?.fence ?? 1 };
  });
  const ofStep = (fields: fc.Arbitrary<object>) =>
    fc.tuple(held, fields).map(([place, rest]) => ({ ...place, ...rest }));
  const ensemble = {
    kind: kind("ensemble"),
    agents: of(1, 2, 3),
    aggregate: of("first", "majority", "weighted", "merge", "judge"),
  };
  const asked = {
    requestDigest: text,
    input: text,
    observations: fc.constant([]),
    facts,
    maxTransitions: of(0, 1, 32),
    requires,
  };
  const strategy = fc.oneof(
    fc.constant({ kind: "single" }),
    fc.record({ ...ensemble, quorum: of(1, 2, 3) }),
  );
  const next = fc.oneof(
    fc.constant({ kind: "finish" }),
    fc.record({ kind: kind("handoff"), to: of("alice", "bob", "toString") }),
  );
  const usage = fc.record({
    tokensIn: whole,
    tokensOut: whole,
    costUsd: of(0, 1e9, Number.MIN_VALUE),
  });
  const evidence = fc.record({ vector: vector(256), scale: of(0, 1e6, Number.MIN_VALUE) });
  const result = {
    output: text,
    facts,
    usage,
    serviceMs: of(0, 1e12, Number.MIN_VALUE),
    quality: tiny,
    evidence,
    next,
    assign,
  };
  const effect = {
    n: of(1, 2, 256),
    name,
    inputDigest: text,
    onDoubt: of("sameKey", "ask", "repeat"),
  };
  const call = fc.record({
    task: of("t8", "t9"),
    conversation: of("c8", "c1"),
    input: text,
    to: of("alice", "bob"),
    facts,
    budgetUsd: tiny,
  });
  const slot = of(1_040, 1_040, 1_040, 1_040, 1_040, 1_040, 1_040, 1e13);
  const { requestDigest, ...words } = asked;
  const order = fc.record(
    { ...words, strategy, deadlineMs: whole },
    { noNullPrototype: true, requiredKeys: Object.keys(words) as never },
  );
  const pattern = {
    requestDigest,
    cron: text,
    zone: text,
    conversation: of("c1", "c2"),
    order,
    nextAt: slot,
  };
  const verdict = fc.oneof(
    fc.constant({ kind: "repeat" }),
    fc.record({ kind: kind("done"), value: text }),
  );
  const outcome = fc.oneof(
    fc.record({ kind: kind("returned"), value: text }),
    fc.record({ kind: kind("threw"), error }),
  );
  return fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record(
        {
          type: kind("OpenTask"),
          task,
          conversation: of("c1", "c2"),
          ...asked,
          strategy,
          embedding: vector(ROUTING_DIM),
          to: of("alice", "bob"),
          startAt: of(0, 0, 0, 0, 0, 1e13),
          whenBusy: of("queue", "queue", "queue", "queue", "interrupt", "reject"),
          assign,
        },
        {
          requiredKeys: [
            "type",
            "task",
            "conversation",
            "input",
            "requestDigest",
            "observations",
            "facts",
            "maxTransitions",
            "strategy",
            "assign",
          ],
        },
      ),
    },
    { weight: 9, arbitrary: fc.record({ type: kind("Assign"), assign }) },
    { weight: 9, arbitrary: ofStep(fc.record({ type: kind("StepFinished"), ...result })) },
    {
      weight: 3,
      arbitrary: ofStep(
        fc.record({
          type: kind("StepFailed"),
          cause: of("threw"),
          terminal: fc.boolean(),
          error,
          retryAt: whole,
          assign,
        }),
      ),
    },
    {
      weight: 3,
      arbitrary: ofStep(fc.record({ type: kind("StepLost"), alone: fc.boolean(), assign })),
    },
    { weight: 4, arbitrary: ofStep(fc.record({ type: kind("EffectIntended"), ...effect })) },
    {
      weight: 2,
      arbitrary: ofStep(fc.record({ type: kind("EffectIntended"), ...effect, call, assign })),
    },
    { weight: 1, arbitrary: ofStep(fc.record({ type: kind("StepWaits"), assign })) },
    { weight: 1, arbitrary: fc.record({ type: kind("StartTask"), task, assign }) },
    {
      weight: 3,
      arbitrary: fc.record({
        type: kind("AddSchedule"),
        schedule: of("s1", "s1", "s2"),
        ...pattern,
      }),
    },
    {
      weight: 1,
      arbitrary: fc.record({ type: kind("RemoveSchedule"), schedule: of("s1", "s2", "s3") }),
    },
    {
      weight: 4,
      arbitrary: fc.record({
        type: kind("StartSlot"),
        schedule: of("s1"),
        from: slot,
        slot,
        nextAt: of(0, 1e13, 1e13),
        task,
        assign,
      }),
    },
    {
      weight: 3,
      arbitrary: ofStep(fc.record({ type: kind("EffectDone"), n: of(1, 2, 256), outcome })),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        type: kind("EffectResolved"),
        task,
        n: of(1, 2),
        verdict,
        request: text,
        assign,
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        type: kind("EndTask"),
        task,
        status: of("cancelled", "expired", "failed"),
        assign,
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({ type: kind("Feedback"), task, quality: tiny, request: text }),
    },
    {
      weight: 2,
      arbitrary: fc.record({ worker: of("w1", "w2", "w3"), boot: of("b1", "b2") }).map((who) => ({
        ...registerWorker(who.worker, who.boot),
        digest: state.tx.team()?.digest ?? "",
      })),
    },
    { weight: 1, arbitrary: fc.record({ type: kind("DrainWorker"), worker: of("w1", "w2") }) },
    { weight: 1, arbitrary: team },
  );
}
