/**
 * A step sees the facts, the messages and the time of its first start in every replay, whatever
 * happens while it waits.
 */
import { expect, test } from "vitest";
import type { StepAgentOptions, Turn } from "../../packages/agent-worker/src/index.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

const CHAT = { conversation: "chat" };

/** `orders` notes what the customer asks about, and `payer` says what it sees. */
async function shop(
  step: StepAgentOptions["step"],
): Promise<{ cluster: SmallCluster; asksAbout(order: string | null): Promise<void> }> {
  const team = teamOf(["refunds", "orders", "payer"], (turn) => {
    if (turn.agent === "payer") return turn.finish({ output: seen(turn) });
    if (turn.agent === "refunds") return step(turn);
    return turn.finish({
      output: `Found the ${turn.input}.`,
      facts: { order: turn.input === "nothing" ? null : turn.input },
    });
  });
  const cluster = new SmallCluster(team);
  let n = 0;
  const asksAbout = async (order: string | null): Promise<void> => {
    cluster.atMs += 1_000;
    cluster.open(`order ${++n}`, order ?? "nothing", { ...CHAT, to: "orders" });
    await cluster.settle(`order ${n}`);
  };
  await asksAbout("lamp");
  cluster.open("t", "Refund it.", CHAT);
  await cluster.settle("t");
  return { cluster, asksAbout };
}

const seen = (turn: Turn): string =>
  JSON.stringify([turn.facts, turn.transcript.map(({ text }) => text), turn.messages()]);

async function approve(cluster: SmallCluster): Promise<string> {
  for (const question of cluster.questions()) cluster.answer(question, '"yes"');
  await cluster.settle("t");
  return String(cluster.task("t").output);
}

test.each(["sofa", null])(
  "a step and the agents that it calls don't see that the order became %s",
  async (other) => {
    const { cluster, asksAbout } = await shop(async (turn) => {
      await turn.ask("Approve?");
      return turn.finish({
        output: [seen(turn), (await turn.call("payer", { input: "pay" })).output],
      });
    });
    await asksAbout(other);
    const views = JSON.parse(await approve(cluster)) as readonly string[];
    expect(views.map((view) => [JSON.parse(view)[0], /sofa|nothing/.test(view)])).toEqual(
      views.map(() => [{ order: "lamp" }, false]),
    );
  },
);

test("a failed step is retried with its own facts, also if it had called nothing", async () => {
  let isDown = true;
  const { cluster, asksAbout } = await shop((turn) =>
    isDown ? Promise.reject(new Error("down")) : turn.finish({ output: turn.facts.order }),
  );
  await asksAbout("sofa");
  isDown = false;
  cluster.apply({ type: "RetryTask", task: "t", request: "r", assign: [] });
  expect(await approve(cluster)).toBe("lamp");
});

test("a step asks for newer facts, and a replay gets the same ones", async () => {
  const { cluster, asksAbout } = await shop(async (turn) => {
    await turn.ask("First?");
    const between = await turn.latestFacts();
    await turn.ask("Second?");
    return turn.finish({ output: [turn.facts, between, await turn.latestFacts()] });
  });
  await asksAbout("sofa");
  await approve(cluster);
  await asksAbout(null);
  expect(JSON.parse(await approve(cluster))).toEqual([{ order: "lamp" }, { order: "sofa" }, {}]);
});

test("an answer in the chat is seen after its question, and not before", async () => {
  const { cluster } = await shop(async (turn) => {
    const before = seen(turn);
    await turn.ask("Which card?", { inChat: true });
    return turn.finish({
      output: [before, seen(turn), (await turn.call("payer", { input: "pay" })).output],
    });
  });
  cluster.say("chat", "the blue one");
  const views = JSON.parse(await approve(cluster)) as readonly string[];
  expect(views.map((view) => view.match(/the blue one/g)?.length ?? 0)).toEqual([0, 2, 2]);
});

test("the time stands still between two waits, and the time of the latest result has its own name", async () => {
  const { cluster } = await shop(async (turn) => {
    const first = turn.now();
    await turn.effect("upload", {}, () => new Promise((done) => setTimeout(done, 10)));
    const [second, uploaded] = [turn.now(), turn.lastResultAt()];
    await turn.ask("Go on?");
    return turn.finish({
      output: { stood: second === first, isLater: uploaded > first, answered: turn.now() },
    });
  });
  cluster.atMs = Date.now() + 60_000;
  expect(JSON.parse(await approve(cluster))).toEqual({
    stood: true,
    isLater: true,
    answered: cluster.atMs,
  });
});

test("a loop that sleeps until a time ends", async () => {
  const cluster = new SmallCluster(
    teamOf(["timer"], async (turn) => {
      let sleeps = 0;
      for (const end = turn.now() + 150_000; turn.now() < end; sleeps++) await turn.sleep("1m");
      return turn.finish({ output: sleeps });
    }),
  );
  cluster.atMs = Date.now();
  cluster.open("t", "wait");
  expect([await cluster.settle("t"), cluster.task("t").output]).toEqual([true, "3"]);
});

test("a step that an earlier release began keeps its rules", async () => {
  const team = teamOf(["refunds", "orders"], async (turn) => {
    if (turn.agent === "orders") return turn.finish({ facts: { order: "sofa" } });
    await turn.effect("look", {}, () => undefined);
    const moves = turn.now() === turn.lastResultAt();
    await turn.ask("Approve?");
    return turn.finish({ output: `${turn.facts.order} ${moves}` });
  });
  const cluster = new SmallCluster(team);
  // Its workers don't say `pinned`.
  cluster.asSent = (command) =>
    command.type === "EffectIntended" ? (({ pinned: _, ...rest }) => rest)(command) : command;
  cluster.open("t", "Refund it.", { ...CHAT, facts: { order: "lamp" } });
  await cluster.settle("t");
  cluster.open("other", "sofa", { ...CHAT, to: "orders" });
  await cluster.settle("other");
  expect(await approve(cluster)).toBe("sofa true");
});
