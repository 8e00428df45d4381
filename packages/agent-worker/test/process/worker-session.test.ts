/** A worker's registration, heartbeats and end, with an in-memory bus and a manual clock. */
import {
  type Command,
  type CommandResult,
  encodeMessage,
  type Heartbeat,
  limits,
  SERVED_LEVEL_MIN,
  subjectsOf,
  type TeamManifest,
} from "@triad/protocol";
import pino from "pino";
import { describe, expect, test } from "vitest";
import { defineAgent, defineTeam, digestOf, manifestOf } from "../../src/index.ts";
import type { WorkerMetrics } from "../../src/ports.ts";
import { CoordinatorDirectory } from "../../src/process/cluster/coordinator-directory.ts";
import { AgentPool } from "../../src/process/pool/agent-pool.ts";
import { type SessionEnd, WorkerSession } from "../../src/process/pool/worker-session.ts";
import { itemOf } from "../support/make.ts";
import { ManualClock } from "../support/manual-clock.ts";
import { MemoryBus } from "../support/memory-bus.ts";

const subjects = subjectsOf("c");
const manifest = manifestOf(
  defineTeam({
    name: "t",
    agents: [
      defineAgent({
        name: "a",
        prompt: { template: "x", version: 1 },
        step: (turn) => turn.finish(),
      }),
    ],
  }),
);

function bench(
  judge: (command: Command) => CommandResult | Promise<CommandResult>,
  team: TeamManifest = manifest,
) {
  const bus = new MemoryBus();
  const clock = new ManualClock();
  const proposed: Command[] = [];
  let fenced = 0;
  const metrics: WorkerMetrics = {
    stepEnded: () => undefined,
    mailboxDepth: () => undefined,
    inFlight: () => undefined,
    fencedWrites: (count) => {
      fenced += count;
    },
    modelCalled: () => undefined,
    toolCalled: () => undefined,
    viewRecall: () => undefined,
    frameDropped: () => undefined,
  };
  const threads = {
    count: 1,
    stateBytes: 0,
    isReady: () => true,
    isStalled: () => false,
    run: () => undefined,
    runAlone: () => undefined,
    abort: () => undefined,
    close: () => Promise.resolve(),
  };
  const sink = {
    settle: () => undefined,
    abandon: () => undefined,
    live: () => undefined,
    record: async (): Promise<CommandResult> => ({ outcome: "fenced" }),
  };
  const pool = new AgentPool({
    warn: () => undefined,
    worker: "w1",
    threads,
    sink,
    metrics,
    clock,
    timeoutMsOf: () => 1_000,
    lacking: () => undefined,
  });
  const link = {
    propose: async (command: Command) => {
      proposed.push(command);
      return judge(command);
    },
  };
  const directory = new CoordinatorDirectory(bus, "c", []);
  const log = pino({ level: "silent" });
  const digest = digestOf(team);
  const identity = {
    worker: "w1",
    bootId: "b-1",
    pid: 1,
    threads: 1,
    http: "",
    manifest: team,
    digest,
  };
  const session = new WorkerSession({
    ...identity,
    bus,
    clock,
    directory,
    link,
    pool,
    metrics,
    log,
    lagMs: () => 0,
  });
  let end: SessionEnd | undefined;
  void session.ended.then((ended) => {
    end = ended;
  });
  const beats = (): Heartbeat[] =>
    bus.published.flatMap(({ message }) => (message.kind === "heartbeat" ? [message] : []));
  return { bus, clock, proposed, pool, session, beats, end: () => end, fenced: () => fenced };
}

const header = { term: 1, leader: "c1" };
const accepting =
  (token: number) =>
  (command: Command): CommandResult =>
    command.type === "RegisterWorker" ? { outcome: "ok", token } : { outcome: "ok" };

describe("the session of a worker", () => {
  test("sends heartbeats with token 0 until it is registered, and then immediately with its token", async () => {
    const joined = Promise.withResolvers<CommandResult>();
    const b = bench((command) =>
      command.type === "RegisterWorker" ? joined.promise : { outcome: "ok" },
    );
    b.session.start();
    await b.clock.advance(3 * limits.HEARTBEAT_MS - 1);
    expect(b.beats().map((beat) => beat.token)).toEqual([0, 0, 0]);
    joined.resolve({ outcome: "ok", token: 7 });
    await b.clock.advance(0);
    expect(b.beats().map((beat) => beat.token)).toEqual([0, 0, 0, 7]);
    await b.clock.advance(limits.HEARTBEAT_MS);
    expect(b.beats().map((beat) => beat.token)).toEqual([0, 0, 0, 7, 7]);
  });

  test("sends a large team in parts, and only if the cluster does not have it", async () => {
    const large: TeamManifest = {
      ...manifest,
      agents: Array.from({ length: 3_000 }, (_, n) => ({ ...manifest.agents[0]!, name: `a${n}` })),
    };
    let staged = 0;
    const judge = (command: Command): CommandResult => {
      if (command.type === "StageTeam") staged++;
      const isThere = command.type !== "RegisterTeam" || staged > 1;
      return isThere
        ? accepting(7)(command)
        : { outcome: "refused", code: "TRIAD_TEAM_INCOMPLETE" };
    };
    const first = bench(judge, large);
    first.session.start();
    await first.clock.advance(0);
    expect(first.session.isRegistered).toBe(true);
    const parts = first.proposed.flatMap((command) =>
      command.type === "StageTeam" ? [command] : [],
    );
    expect(parts.flatMap(({ manifest: part }) => part.agents)).toEqual(large.agents);
    expect(parts.map(({ part, parts: of }) => [part, of])).toEqual(
      parts.map((_, n) => [n, parts.length]),
    );
    for (const part of parts)
      expect(encodeMessage({ kind: "propose", from: "w1", commands: [part] }).length).toBeLessThan(
        limits.ENTRY_BYTES_MAX,
      );

    const second = bench(judge, large);
    second.session.start();
    await second.clock.advance(0);
    expect(second.proposed).toEqual([
      { type: "RegisterTeam", digest: digestOf(large) },
      expect.objectContaining({ type: "RegisterWorker" }),
    ]);
  });

  test("W1: retries its registration without end, at least once per second", async () => {
    const b = bench(() => ({ outcome: "refused", code: "TRIAD_NOT_READY" }));
    b.session.start();
    await b.clock.advance(60_000);
    expect(b.end()).toBeUndefined();
    expect(b.proposed.length).toBeGreaterThan(60);
    expect(b.proposed.length).toBeLessThan(120);
  });

  test("waits as long as the other team's workers may be dead", async () => {
    let isLost = false;
    const b = bench((command) =>
      isLost
        ? accepting(7)(command)
        : { outcome: "refused", code: "TRIAD_TEAM_VERSION", details: { isTransient: true } },
    );
    b.session.start();
    await b.clock.advance(20_000);
    isLost = true;
    await b.clock.advance(2_000);
    expect([b.end(), b.session.isRegistered]).toEqual([undefined, true]);
  });

  test("waits for a while if the cluster has another team, and then fails with TRIAD_TEAM_VERSION", async () => {
    let other = true;
    const judge = (command: Command): CommandResult =>
      other ? { outcome: "refused", code: "TRIAD_TEAM_VERSION" } : accepting(7)(command);
    const patient = bench(judge);
    patient.session.start();
    await patient.clock.advance(limits.WORKER_LOST_MS);
    expect(patient.end()).toBeUndefined();
    other = false;
    await patient.clock.advance(2_000);
    expect(patient.session.isRegistered).toBe(true);

    other = true;
    const refused = bench(judge);
    refused.session.start();
    await refused.clock.advance(10_000);
    expect(refused.end()).toMatchObject({ kind: "failed", error: { code: "TRIAD_TEAM_VERSION" } });
    const count = refused.proposed.length;
    await refused.clock.advance(10_000);
    expect(refused.proposed.length).toBe(count);
  });

  test("registers its team again if the cluster has lost it", async () => {
    let lost = 2;
    const b = bench((command) =>
      command.type === "RegisterWorker" && lost-- > 0
        ? { outcome: "refused", code: "TRIAD_NO_TEAM" }
        : accepting(7)(command),
    );
    b.session.start();
    await b.clock.advance(2_000);
    expect(b.session.isRegistered).toBe(true);
    expect(b.proposed.map((command) => command.type)).toEqual(
      Array.from({ length: 3 }, () => ["RegisterTeam", "RegisterWorker"]).flat(),
    );
  });

  test("accepts no step before its registration, and accepts it when it is sent again", async () => {
    const joined = Promise.withResolvers<CommandResult>();
    const b = bench((command) =>
      command.type === "RegisterWorker" ? joined.promise : { outcome: "ok" },
    );
    b.session.start();
    await b.clock.advance(0);
    const dispatch = (no: number): void =>
      b.bus.deliver(subjects.inbox("w1"), {
        kind: "dispatch",
        ...header,
        items: [itemOf(2_000, "a", "", { no })],
      });
    dispatch(1);
    joined.resolve({ outcome: "ok", token: 7 });
    await b.clock.advance(limits.HEARTBEAT_MS);
    expect(b.beats().at(-1)).toMatchObject({ token: 7, echoNo: 1, fences: [] });
    dispatch(2);
    await b.clock.advance(limits.HEARTBEAT_MS);
    expect(b.beats().at(-1)).toMatchObject({ token: 7, echoNo: 2, fences: [2_000] });
  });

  test("W4: ends without running a step of a cluster below the served levels", async () => {
    const b = bench(accepting(7));
    b.session.start();
    await b.clock.advance(0);
    b.bus.deliver(subjects.inbox("w1"), {
      kind: "dispatch",
      ...header,
      items: [itemOf(1, "a", "", { level: SERVED_LEVEL_MIN - 1 })],
    });
    await b.clock.advance(0);
    expect(b.end()).toMatchObject({ kind: "failed", error: { code: "TRIAD_LEVEL_TOO_LOW" } });
    expect(b.pool.fences).toEqual([]);
  });

  test("ignores a drain before its registration, which is for its predecessor, and obeys one after it", async () => {
    const joined = Promise.withResolvers<CommandResult>();
    const b = bench((command) =>
      command.type === "RegisterWorker" ? joined.promise : { outcome: "ok" },
    );
    b.session.start();
    await b.clock.advance(0);
    b.bus.deliver(subjects.inbox("w1"), { kind: "drain", ...header });
    await b.clock.advance(3_000);
    expect(b.end()).toBeUndefined();
    joined.resolve({ outcome: "ok", token: 7 });
    await b.clock.advance(0);
    b.bus.deliver(subjects.inbox("w1"), { kind: "drain", ...header });
    await b.clock.advance(3_000);
    expect(b.end()).toEqual({ kind: "drained" });
  });

  test("W2: reports the highest number of the highest term in its heartbeats", async () => {
    const b = bench(accepting(7));
    b.session.start();
    await b.clock.advance(0);
    const dispatch = (term: number, ...numbers: number[]): void =>
      b.bus.deliver(subjects.inbox("w1"), {
        kind: "dispatch",
        term,
        leader: "c1",
        items: numbers.map((no) => itemOf(term * 100 + no, "a", "", { no })),
      });
    const echo = async (): Promise<unknown> => {
      await b.clock.advance(limits.HEARTBEAT_MS);
      const beat = b.beats().at(-1);
      return [beat?.echoTerm, beat?.echoNo];
    };
    dispatch(1, 1, 2, 3);
    expect(await echo()).toEqual([1, 3]);
    dispatch(3, 1);
    expect(await echo()).toEqual([3, 1]);
    dispatch(1, 9);
    dispatch(3, 5, 4);
    expect(await echo()).toEqual([3, 5]);
    expect(b.beats().at(-1)?.fences.length).toBe(7);
  });

  test("W3: registers again only once when its token is invalid, however often it gets the message", async () => {
    let token = 7;
    const b = bench((command) => accepting(token)(command));
    b.session.start();
    await b.clock.advance(0);
    token = 8;
    for (let i = 0; i < 5; i++)
      b.bus.deliver(subjects.inbox("w1"), { kind: "reregister", ...header, token: 7 });
    await b.clock.advance(0);
    b.bus.deliver(subjects.inbox("w1"), { kind: "reregister", ...header, token: 7 });
    await b.clock.advance(1_000);
    expect(b.proposed.filter((command) => command.type === "RegisterWorker").length).toBe(2);
    expect([b.beats().at(-1)?.token, b.fenced()]).toEqual([8, 1]);
  });

  test("sends half as many heartbeats after five seconds without work", async () => {
    const b = bench(accepting(7));
    b.session.start();
    const beatsIn = async (ms: number): Promise<number> => {
      const before = b.beats().length;
      await b.clock.advance(ms);
      return b.beats().length - before;
    };
    await b.clock.advance(1_000);
    expect(await beatsIn(2_000)).toBe(8);
    await b.clock.advance(3_000);
    expect(await beatsIn(2_000)).toBe(4);
  });

  test("sends no heartbeats while it is disconnected, and does not send them later", async () => {
    const b = bench(accepting(7));
    b.session.start();
    await b.clock.advance(0);
    const before = b.beats().length;
    b.bus.connected = false;
    await b.clock.advance(10_000);
    expect(b.beats().length).toBe(before);
    b.bus.connected = true;
    await b.clock.advance(limits.HEARTBEAT_MS);
    expect(b.beats().length).toBe(before + 1);
  });

  test("deregisters after a drain if it is idle, and leaves soon even if no coordinator answers", async () => {
    const b = bench(accepting(7));
    b.session.start();
    await b.clock.advance(0);
    let drained = false;
    void b.session.drain(10_000).then(() => {
      drained = true;
    });
    await b.clock.advance(100);
    expect(drained).toBe(true);
    expect(b.proposed.slice(2).map((command) => command.type)).toEqual([
      "DrainWorker",
      "WorkerLost",
    ]);

    const silent = bench((command) =>
      command.type === "DrainWorker" || command.type === "WorkerLost"
        ? new Promise(() => undefined)
        : accepting(7)(command),
    );
    silent.session.start();
    await silent.clock.advance(0);
    let gone = false;
    void silent.session.drain(10_000).then(() => {
      gone = true;
    });
    await silent.clock.advance(4_000);
    expect(gone).toBe(true);
  });

  test("does not register again if it counts as lost during a drain, and leaves after its steps", async () => {
    const b = bench(accepting(7));
    b.session.start();
    await b.clock.advance(0);
    b.pool.deliver(itemOf(1, "a", ""));
    b.bus.deliver(subjects.inbox("w1"), { kind: "drain", ...header });
    await b.clock.advance(1_000);
    expect(b.end()).toBeUndefined();
    for (let i = 0; i < 3; i++)
      b.bus.deliver(subjects.inbox("w1"), { kind: "reregister", ...header, token: 7 });
    b.pool.ended(1, { kind: "aborted", serviceMs: 0 });
    await b.clock.advance(1_000);
    expect(b.end()).toEqual({ kind: "drained" });
    expect(b.proposed.filter(({ type }) => type === "RegisterWorker").length).toBe(1);
    expect(b.fenced()).toBe(1);
  });

  test("leaves at the end of the drain period although a step still runs", async () => {
    const b = bench(accepting(7));
    b.session.start();
    await b.clock.advance(0);
    b.pool.deliver(itemOf(1, "a", ""));
    let drained = false;
    void b.session.drain(10_000).then(() => {
      drained = true;
    });
    await b.clock.advance(9_000);
    expect(drained).toBe(false);
    await b.clock.advance(2_000);
    expect(drained).toBe(true);
    expect(b.proposed.at(-1)).toMatchObject({ type: "WorkerLost", token: 7, reason: "left" });
  });
});
