/** An answer has the files of the work that was committed, and no others. */
import { createHash } from "node:crypto";
import { defineTeam } from "@triad/agent-worker";
import { expect, test } from "vitest";
import { z } from "zod";
import {
  defineAgent,
  defineTool,
  type StepAgentOptions,
  type Turn,
} from "../../packages/agent-worker/src/index.ts";
import { testConversation } from "../../packages/agent-worker/src/testing.ts";
import { call } from "../../packages/agent-worker/test/loop/airline.ts";
import { clusterOf } from "../../packages/agent-worker/test/support/replays.ts";
import { userView } from "../../packages/coordinator/src/api/views/user-view.ts";
import { SmallCluster } from "./small-cluster.ts";

const idsOf = (...texts: readonly string[]): readonly string[] =>
  texts.map((text) => createHash("sha256").update(text).digest("hex"));

function clusterWith(
  steps: Readonly<Record<string, NonNullable<StepAgentOptions["step"]>>>,
): SmallCluster {
  const agents = Object.entries(steps).map(([name, step]) => {
    const capabilities = name.startsWith("seller") ? { offers: 0.8 } : { other: 0.8 };
    return defineAgent({
      name,
      prompt: { template: "{{input:text}}" },
      retry: { attempts: 2 },
      capabilities,
      step,
    });
  });
  return new SmallCluster(defineTeam({ name: "t", agents }));
}

async function filesOf(cluster: SmallCluster, task: string): Promise<readonly string[]> {
  await cluster.settle(task);
  return (cluster.task(task).outputFiles ?? []).map(({ id }) => id);
}

const seller = (offer: string, quality: number) => async (turn: Turn) => {
  await turn.file(offer, "offer.txt");
  return turn.finish({ output: offer, quality });
};

test.each([
  [undefined, []],
  ["first", ["first"]],
  ["second", ["second"]],
])("after a failed attempt, the next one makes %s", async (next, expected) => {
  const cluster = clusterWith({
    async clerk(turn) {
      const text = turn.attempt === 1 ? "first" : next;
      if (text !== undefined) await turn.file(text, "offer.txt");
      if (turn.attempt === 1) throw new Error("no prices");
      await turn.ask("Send it?");
      return turn.finish({ output: "Done." });
    },
  });
  cluster.open("t", "An offer.");
  expect(await filesOf(cluster, "t")).toEqual([]);
  for (const question of cluster.questions()) cluster.answer(question, '"yes"');
  expect(await filesOf(cluster, "t")).toEqual(idsOf(...expected));
  expect(cluster.task("t").status).toBe("completed");
});

test.each([
  [{ aggregate: "best" }, ["500"]],
  [{ aggregate: "judge", by: { to: "judge" } }, ["5"]],
  [{ aggregate: "merge", by: { to: "writer" } }, ["5", "500"]],
] as const)("an ensemble with %j", async (how, expected) => {
  const cluster = clusterWith({
    seller1: seller("500", 0.9),
    seller2: seller("5", 0.1),
    judge: (turn) => turn.finish({ output: { answer: "seller2", why: "It is cheap." } }),
    writer: (turn) => turn.finish({ output: "Both." }),
  });
  const task = cluster.say("c", "An offer.", {
    requires: { offers: 1 },
    strategy: { kind: "ensemble", agents: 2, ...how },
  });
  expect((await filesOf(cluster, task)).toSorted()).toEqual(idsOf(...expected).toSorted());
});

test("two called agents keep their files of one name", async () => {
  const cluster = clusterWith({
    async buyer(turn) {
      await turn.fanOut(
        ["seller1", "seller2", "broken"].map((to) => ({ to, input: "An offer." })),
        { onError: "keep" },
      );
      return turn.finish({ output: "Two offers." });
    },
    seller1: seller("500", 1),
    seller2: seller("5", 1),
    async broken(turn) {
      if (turn.step > 1) throw new Error("no prices");
      await turn.file("nothing", "draft.txt");
      return turn.handoff({ to: "broken" });
    },
  });
  cluster.open("t", "Offers.");
  expect((await filesOf(cluster, "t")).toSorted()).toEqual(idsOf("500", "5").toSorted());
});

test("a recorded effect brings its file into a later start, and a later step replaces it by its name", async () => {
  let runs = 0;
  const cluster = clusterWith({
    async clerk(turn) {
      if (turn.step > 1) return seller("final", 1)(turn);
      await turn.effect("print", {}, async () => {
        runs++;
        await Promise.all([
          turn.file("label", "label.txt"),
          turn.file("draft", "offer.txt"),
          turn.file("note", "note.txt", { attach: false }),
        ]);
      });
      await turn.sleep("1h");
      return turn.handoff({ to: "clerk" });
    },
  });
  cluster.open("t", "An offer.");
  expect([await filesOf(cluster, "t"), runs]).toEqual([idsOf("label", "final"), 1]);
});

test("an undo takes files back, and a retry brings those of its own work", async () => {
  let bookings = 0;
  const cluster = clusterWith({
    async clerk(turn) {
      if (turn.step > 1 && bookings === 1) throw new Error("no payment");
      if (turn.step > 1) return turn.finish({ output: "Booked." });
      await turn.effect(
        "book",
        {},
        () => turn.file(`ticket ${++bookings}`, `ticket-${bookings}.txt`),
        { undo: () => undefined },
      );
      await turn.file("terms", "terms.txt");
      return turn.handoff({ to: "clerk" });
    },
  });
  cluster.open("t", "Book.");
  expect([await filesOf(cluster, "t"), cluster.task("t").status]).toEqual([[], "failed"]);
  cluster.apply({ type: "RetryTask", task: "t", request: "r", assign: [] });
  expect(await filesOf(cluster, "t")).toEqual(idsOf("ticket 2", "terms"));
});

test("the eleventh file is refused where it is made", async () => {
  const cluster = clusterWith({
    async clerk(turn) {
      for (let n = 0; n < 10; n++) await turn.file(`page ${n}`, `${n}.txt`);
      return turn.finish({
        output: await turn.file("more", "more.txt").then(String, ({ message }: Error) => message),
      });
    },
  });
  cluster.open("t", "A book.");
  expect(await filesOf(cluster, "t")).toHaveLength(10);
  expect(cluster.task("t").output).toContain("an answer may have 10 files");
});

test("messages that steer each other share the files and the answer, and each is remembered for its own user", async () => {
  const later = [
    { input: "Quickly.", user: "ada" },
    { input: "Mine too.", user: "bob" },
  ];
  const print = defineTool({
    description: "Prints a label.",
    inputSchema: z.object({ n: z.number() }),
    execute({ n }, { turn }) {
      leader.submit(`later-${n}`, {
        input: "",
        ...later[n],
        conversation: turn.conversation,
        whenBusy: "steer",
      });
      return turn.file(`label ${n}`, `label-${n}.txt`);
    },
  });
  const agents = [defineAgent({ name: "desk", instructions: "Help.", tools: { print } })];
  const model = [call("print", { n: 0 }), call("print", { n: 1 }), "Attached."];
  const chat = testConversation(
    defineTeam({ name: "t", model: "openai:any", memory: true, agents }),
    { model, user: "ada" },
  );
  const { leader } = clusterOf(chat);
  await chat.say("A label.");
  await clusterOf(chat).quiet();
  expect(leader.task("later-1").outputFiles?.map(({ id }) => id)).toEqual(
    idsOf("label 0", "label 1"),
  );
  const remembered = (user: string) =>
    userView(leader.state, "", user).exchanges.map(({ input, output }) => `${input} ${output}`);
  expect([remembered("ada"), remembered("bob")]).toEqual([
    ["Quickly. Attached.", "A label. Attached."],
    ["Mine too. Attached."],
  ]);
});
