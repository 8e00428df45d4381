/**
 * Tests the cluster's NATS subjects as another client on the same server sees them. The published
 * data is there. Anything written that is not a valid message for its subject is counted, logged
 * and dropped, and the cluster goes on.
 */
import { statSync } from "node:fs";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import {
  decodeMessage,
  encodeMessage,
  limits,
  type Message,
  type Subjects,
  subjectsOf,
} from "@triad/protocol";
import { eventually, type TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Ledger } from "../support/ledger.ts";
import { Orders, START_MS } from "../support/orders-cluster.ts";
import { PlainNats } from "../support/plain-nats.ts";
import { scrape } from "../support/prometheus.ts";
import { readEvents } from "../support/task-events.ts";

export function subjectsSuite(shared: () => TestCluster): void {
  let cluster: TestCluster;
  let orders: Orders;
  let nats: PlainNats;
  let subjects: Subjects;

  beforeAll(async () => {
    cluster = shared();
    orders = new Orders(cluster);
    nats = await PlainNats.connect(cluster.info.nats);
    subjects = subjectsOf(cluster.info.cluster);
  }, START_MS);

  afterAll(async () => {
    await nats?.[Symbol.asyncDispose]();
  }, START_MS);

  describe("the nats-server of a cluster", () => {
    it("refuses connections without a password, and only the owner can read the files with the password", async () => {
      const open = cluster.info.nats.replace(/\/\/.*@/, "//");
      const refused = await PlainNats.connect(open).catch((error: unknown) => String(error));
      expect(refused).toMatch(/authorization|did not answer/i);
      expect(statSync(join(cluster.dataDir, "nats.json")).mode & 0o777).toBe(0o600);
      expect(statSync(join(cluster.dataDir, "run", "nats.conf")).mode & 0o777).toBe(0o600);
    });

    it.each([
      ["client", "coordinator.c1.propose", "task.t-1.events"],
      ["client", "worker.w1.inbox", "worker.w1.inbox"],
      ["owner", "raft.c1.control", "raft.c1.control"],
      ["worker", "worker.w1.inbox", "coordinator.c1.propose"],
      ["worker", "raft.c1.control", "raft.c1.control"],
      ["worker", "checkpoint.0", "checkpoint.0"],
      ["owner", "coordinator.c1.task", "coordinator.c1.task"],
      ["worker", "coordinator.c1.api", "task.t-1.events"],
    ] as const)(
      "does not allow a %s to publish on %s or to subscribe to %s",
      async (role, published, heard) => {
        await using one = await PlainNats.connect(cluster.natsOf(role));
        one.publish(`triad.${cluster.info.cluster}.${published}`, new Uint8Array(1));
        await one.flush();
        expect(one.complaint).toMatch(/permissions violation for publish/i);
        one.complaint = undefined;
        one.subscribe(`triad.${cluster.info.cluster}.${heard}`, () => undefined);
        await one.flush();
        expect(one.complaint).toMatch(/permissions violation for subscription/i);
      },
    );
  });

  it("does not let a worker's password read the answers to a client", async () => {
    await using worker = await PlainNats.connect(cluster.natsOf("worker"));
    const heard: string[] = [];
    worker.subscribe("_INBOX.>", ({ subject }) => heard.push(subject));
    await worker.flush();
    const client = await TriadClient.connect({ servers: cluster.natsOf("client") });
    expect((await client.cluster()).leader).not.toBeNull();
    await client.close();
    await worker.flush();
    expect(heard.filter((subject) => subject.startsWith("_INBOX.client."))).toEqual([]);
    expect(
      await worker.request("triad.discover", encodeMessage({ kind: "discover" })),
    ).toBeInstanceOf(Uint8Array);
  });

  type Of<K extends Message["kind"]> = Extract<Message, { kind: K }>;

  /** Collects messages of one kind on a subject until `stop` is called. */
  function listen<K extends Message["kind"]>(
    subject: string,
    kind: K,
  ): { readonly heard: Of<K>[]; readonly stop: () => void } {
    const heard: Of<K>[] = [];
    const stop = nats.subscribe(subject, ({ data }) => {
      const { message } = decodeMessage(data);
      if (message.kind === kind) heard.push(message as Of<K>);
    });
    return { heard, stop };
  }

  const ask = async (subject: string, data: Uint8Array): Promise<Message> =>
    decodeMessage(await nats.request(subject, data)).message;

  const dropped = async (address: string): Promise<number> =>
    (await scrape(address)).sum("triad_frames_dropped_total");

  /** Checks that `write` makes each of these processes count exactly `more` dropped frames. */
  async function drops(
    addresses: readonly string[],
    more: number,
    write: () => void | Promise<void>,
  ): Promise<void> {
    const before = await Promise.all(addresses.map(dropped));
    await write();
    await nats.flush();
    let moved: readonly number[] = [];
    await eventually("the frames are counted", async () => {
      moved = (await Promise.all(addresses.map(dropped))).map(
        (value, i) => value - (before[i] ?? 0),
      );
      return moved.every((value) => value >= more);
    }).catch((error: unknown) => {
      throw new Error(`dropped ${moved} of ${more} frames`, { cause: error });
    });
    expect(moved).toEqual(addresses.map(() => more));
  }

  /** Invalid envelopes of several kinds. The codec's own tests cover it in detail. */
  const GARBAGE: readonly Uint8Array[] = [
    new Uint8Array(1),
    new TextEncoder().encode("hello, is this a queue?"),
    Uint8Array.from({ length: 4_096 }, (_, i) => (i * 2_654_435_761) & 0xff),
    // A list that claims to have four billion elements.
    Uint8Array.of(0xdd, 0xff, 0xff, 0xff, 0xff),
    // A thousand nested lists.
    new Uint8Array(1_000).fill(0x91),
    // A complete envelope with a valid message, but of another version.
    encodeMessage({ kind: "discover" }).map((byte, i) => (i === 1 ? 99 : byte)),
    // As large as NATS allows.
    new Uint8Array(limits.FRAME_BYTES_MAX + 1_000).fill(0xc0),
  ];

  describe("a client of the nats-server", () => {
    it("gets every routing decision and commit after it was committed", async () => {
      const decisions = listen(subjects.decision(), "decisions");
      const commits = listen(subjects.commit(0), "commit");
      await nats.flush();
      const accepted = await cluster.ask("POST", "/v1/tasks", {
        body: { input: '{"hops":3}', requires: { "walking-north": 1 } },
      });
      const { task, commitIndex } = accepted.json as { task: string; commitIndex: number };
      const ended = await cluster.outcome(task);
      const own = () =>
        decisions.heard.flatMap(({ index, decisions: made }) =>
          made.filter((one) => one.task === task).map((one) => ({ index, ...one })),
        );
      await eventually("the last decision is heard", () => own().length >= 3);
      expect(own().map(({ step, agent }) => [step, agent])).toEqual(
        ended.steps?.map(({ n, agent }) => [n, agent]),
      );
      expect(own().map(({ reason }) => reason)).toEqual(["only", "named", "only"]);
      // In the task's own entry if a worker was free at that moment, else in a later one.
      expect(own()[0]?.index).toBeGreaterThanOrEqual(commitIndex);
      const indexes = commits.heard.map(({ index }) => index);
      // Entries that are applied together are published as one commit, and their decisions have its
      // index.
      expect(indexes).toEqual(expect.arrayContaining(own().map(({ index }) => index)));
      expect(indexes).toEqual([...new Set(indexes)].toSorted((a, b) => a - b));
      // Published after the commit, so a listener finds it applied at the leader.
      const { http } = await orders.leader();
      expect((await scrape(http)).sum("triad_raft_applied_index")).toBeGreaterThanOrEqual(
        Math.max(...indexes),
      );
      decisions.stop();
      commits.stop();
    });

    it("can discover every coordinator and read transcripts by page", async () => {
      const { task, conversation } = await orders.submit("walking", { hops: 4 });
      await cluster.outcome(task);
      const found = listen("_INBOX.discovery", "discovered");
      nats.publish("triad.discover", encodeMessage({ kind: "discover" }), "_INBOX.discovery");
      await eventually("three answers", () => found.heard.length === 3);
      found.stop();
      expect(new Set(found.heard.map(({ http }) => http))).toEqual(new Set(cluster.info.http));
      expect(new Set(found.heard.map(({ cluster: name }) => name))).toEqual(
        new Set([cluster.info.cluster]),
      );
      const page = await ask(
        subjects.read("c2"),
        encodeMessage({ kind: "readTranscript", conversation, from: 2, to: 3 }),
      );
      expect(page).toMatchObject({
        kind: "transcript",
        events: [
          { seq: 2, type: "step" },
          { seq: 3, type: "step" },
        ],
      });
    });
  });

  describe("an invalid message", () => {
    it.each(["propose", "read"] as const)("on %s is refused, counted and logged", async (lane) => {
      const address = await orders.addressOf("c2");
      await drops([address], GARBAGE.length, async () => {
        for (const bytes of GARBAGE) {
          expect(await ask(subjects[lane]("c2"), bytes)).toMatchObject({
            kind: "refused",
            code: "TRIAD_FRAME_INVALID",
          });
        }
      });
      await eventually("it is logged", () => orders.log("c2").includes(subjects[lane]("c2")));
    });

    it.each([
      ["heartbeats", (): string => subjects.heartbeat("w1")],
      ["status", (): string => subjects.status("c1")],
      ["discovery", (): string => "triad.discover"],
    ] as const)("on the subject for %s is counted by every coordinator", async (_what, subject) => {
      await drops(cluster.info.http, GARBAGE.length, () => {
        for (const bytes of GARBAGE) nats.publish(subject(), bytes);
      });
    });

    it.each(["control", "replicate", "snapshot"] as const)(
      "on Raft's subject for %s is counted and logged",
      async (lane) => {
        const address = await orders.addressOf("c3");
        await drops([address], GARBAGE.length, () => {
          for (const bytes of GARBAGE) nats.publish(subjects.raft("c3", lane), bytes);
        });
        await eventually("it is logged", () => orders.log("c3").includes(subjects.raftAll("c3")));
      },
    );

    it("of Raft, changed on the way or for another coordinator, is dropped and starts no election", async () => {
      const view = await cluster.steady();
      const [follower, other] = view.coordinators.filter(({ id }) => id !== view.leader);
      if (follower === undefined || other === undefined)
        throw new Error("the cluster has no two followers");
      const frameFor = async (id: string): Promise<Uint8Array> => {
        const frames: Uint8Array[] = [];
        const stop = nats.subscribe(subjects.raftAll(id), ({ data }) => void frames.push(data));
        return eventually(`a frame for ${id}`, () => frames[0]).finally(stop);
      };
      const [whole, misdirected] = await Promise.all([frameFor(follower.id), frameFor(other.id)]);
      const changed = Array.from({ length: whole.length }, (_, at) =>
        whole.map((byte, i) => (i === at ? byte ^ 0x40 : byte)),
      );
      const send = (frames: readonly Uint8Array[]): Promise<void> =>
        drops([follower.http], frames.length, () => {
          for (const bytes of frames) nats.publish(subjects.raft(follower.id, "control"), bytes);
        });
      const term = async (): Promise<number> =>
        (await scrape(follower.http)).sum("triad_raft_term");
      // A leader that stalls causes an election too. But a coordinator that is alone gets no
      // pre-votes, so only these frames could raise its term.
      const paused = view.coordinators.filter(({ id }) => id !== follower.id);
      for (const { pid } of paused) process.kill(pid, "SIGSTOP");
      try {
        // When this one is counted, the coordinator has read all that the others had sent.
        await send([new Uint8Array(1)]);
        const before = await term();
        await send([...changed, misdirected]);
        expect([before >= view.term, await term()]).toEqual([true, before]);
      } finally {
        for (const { pid } of paused) process.kill(pid, "SIGCONT");
      }
      await cluster.steady();
    });

    it("in a worker's inbox is counted and logged by that worker", async () => {
      const worker = (await orders.workers()).find(({ id }) => id === "w1");
      await drops([worker?.http ?? ""], GARBAGE.length + 1, () => {
        for (const bytes of GARBAGE) nats.publish(subjects.inbox("w1"), bytes);
        nats.publish(subjects.inbox("w1"), encodeMessage({ kind: "discover" }));
      });
      await eventually("it is logged", () => orders.log("w1").includes(subjects.inbox("w1")));
    });

    it("among a task's live events is counted by the coordinator with the stream, and not shown to clients", async () => {
      using ledger = new Ledger();
      const { task } = await orders.submit("waiting", { waitMs: 60_000, ledger: ledger.file });
      const address = cluster.info.http[1] ?? "";
      const reading = readEvents(address, task);
      await eventually("the step runs", () => ledger.count("start") === 1);
      const forged: Message = {
        ...({
          kind: "live",
          task,
          step: 1,
          member: 0,
          attempt: 1,
          start: 1,
          n: 1_000,
          event: "delta",
          agent: "waiter",
          worker: "w1",
        } as const),
        fence: 1,
        text: "a delta of a fence that is void",
      };
      await eventually("the stream is open there", async () => {
        const before = await dropped(address);
        nats.publish(subjects.taskEvents(task), new Uint8Array(1));
        await nats.flush();
        return (await dropped(address)) > before;
      });
      await drops([address], GARBAGE.length + 1, () => {
        for (const bytes of GARBAGE) nats.publish(subjects.taskEvents(task), bytes);
        nats.publish(subjects.taskEvents(task), encodeMessage({ ...forged, task: "t-another" }));
        nats.publish(subjects.taskEvents(task), encodeMessage(forged));
      });
      await orders.cancel(task);
      const events = await reading;
      expect(events.at(-1)?.event).toBe("cancelled");
      expect(JSON.stringify(events)).not.toContain("void");
    });

    it("that belongs to another subject or another sender is dropped", async () => {
      const [status] = await statuses();
      const beat = {
        kind: "heartbeat",
        worker: "w1",
        bootId: "b-x",
        token: 1,
        echoTerm: 0,
        echoNo: 0,
        fences: [],
        threads: 1,
        inFlight: 0,
        lagMs: 0,
      } as const;
      await drops(cluster.info.http, 4, () => {
        nats.publish(subjects.heartbeat("w1"), encodeMessage({ kind: "discover" }));
        nats.publish(subjects.heartbeat("w2"), encodeMessage(beat));
        nats.publish(subjects.status("c1"), encodeMessage(beat));
        nats.publish(subjects.status("c9"), encodeMessage(status ?? beat));
      });
      const answer = await ask(subjects.propose("c1"), encodeMessage({ kind: "discover" }));
      expect(answer).toMatchObject({ kind: "refused", code: "TRIAD_FRAME_INVALID" });
    });

    /** At least one status message from each coordinator. */
    async function statuses(): Promise<readonly Of<"status">[]> {
      const { heard, stop } = listen(subjects.statusAll(), "status");
      await eventually(
        "every coordinator says how it is",
        () => new Set(heard.map(({ id }) => id)).size === 3,
      );
      stop();
      return heard;
    }

    it("of a worker is refused if it proposes a command that workers may not propose", async () => {
      const { task } = await orders.submit("waiting", { waitMs: 60_000 });
      const { id } = await orders.leader();
      const propose = (command: object): Promise<Message> =>
        ask(
          subjects.propose(id),
          encodeMessage({ kind: "propose", from: "w1", commands: [command] } as unknown as Message),
        );
      const foreign: readonly object[] = [
        { type: "EndTask", task, status: "cancelled", assign: [] },
        { type: "WorkerLost", worker: "w2", token: 1, reason: "silent" },
        { type: "WorkerLost", worker: "w2", token: 1, reason: "left" },
        { type: "Feedback", task, quality: 0, request: "r-1" },
        { type: "SetConfig", retentionMs: 1 },
        { type: "Tick" },
      ];
      for (const command of foreign)
        expect(await propose(command)).toMatchObject({
          kind: "refused",
          code: "TRIAD_BAD_REQUEST",
        });
      // A worker reports its own end. Here the message names a registration that was replaced long
      // ago.
      const leave = { type: "WorkerLost", worker: "w1", token: 0, reason: "left" };
      expect(await propose(leave)).toMatchObject({
        kind: "proposed",
        results: [{ outcome: "duplicate" }],
      });
      const stolen = {
        type: "StepFailed",
        task,
        step: 1,
        member: 0,
        fence: 1,
        cause: "threw",
        terminal: true,
        retryAt: 0,
        assign: [],
      };
      const error = { code: "TRIAD_STEP_FAILED", message: "says somebody else" };
      expect(await propose({ ...stolen, error })).toMatchObject({
        kind: "proposed",
        results: [{ outcome: "fenced" }],
      });
      expect((await orders.task(task)).status).toBe("running");
      await orders.cancel(task);
    });

    it("does not end any process, and the cluster still completes tasks", async () => {
      const view = await cluster.steady();
      expect(view.coordinators.map(({ pid }) => pid).toSorted()).toEqual(
        [...cluster.info.pids.coordinators].toSorted(),
      );
      expect(view.workers.map(({ pid }) => pid).toSorted()).toEqual(
        [...cluster.info.pids.workers].toSorted(),
      );
      expect((await orders.run("walking", { hops: 5 })).status).toBe("completed");
    });
  });
}
