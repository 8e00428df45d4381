/** A step that the staff tries again changes nothing without their yes. */
import { openai } from "@ai-sdk/openai";
import { defineAgent, defineTeam, defineTool, type Turn } from "triad";
import { beforeEach, expect, test } from "vitest";
import { z } from "zod";
import { fakeModel } from "../../packages/agent-worker/test/support/models.ts";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { randomOf } from "./random-program.ts";
import { drawCache, SmallCluster, teamOf } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

/** Runs the task "try" to its end, and returns what the staff was asked. */
async function runTry(
  cluster: SmallCluster,
  decide: (question: string) => string,
): Promise<string[]> {
  const asked: string[] = [];
  cluster.open("try", "Go.", { staffTry: {} });
  await cluster.settle("try", () => {
    const [question] = cluster.questions();
    if (question === undefined || asked.length > 10) return false;
    expect(question.answeredBy).toBe("staff");
    asked.push(question.text);
    cluster.answer(question, JSON.stringify(decide(question.text)));
    return true;
  });
  return asked;
}

test.each(Array.from({ length: 20 }, (_, seed) => seed))(
  "each effect asks once, and a no undoes the earlier ones, while workers are lost (seed %i)",
  async (seed) => {
    const deeds = new Map<string, string>();
    const act = (name: string) => (key: string) => void deeds.set(key, name);
    async function step(turn: Turn) {
      await turn.effect("look", {}, act("look"), { readOnly: true });
      const hold = (room: number): Promise<void> =>
        turn.effect("hold", { room }, act(`hold ${room}`), {
          undo: (_, key) => act(`free ${room}`)(key),
        });
      await Promise.all([hold(1), hold(2)]);
      await turn.effect("pay", { euros: 40 }, act("pay"));
      return turn.finish();
    }
    const cluster = new SmallCluster(teamOf(["clerk"], step), undefined, drawCache(seed));
    const random = randomOf(seed);
    let losses = 0;
    cluster.onCommand = () => {
      if (random() < 0.15 && losses++ < 3) cluster.lose();
    };

    const asked = await runTry(cluster, (question) => (question.includes("pay") ? "no" : "yes"));
    expect(asked).toEqual([
      'May "hold" be called with {"room":1}?',
      'May "hold" be called with {"room":2}?',
      'May "pay" be called with {"euros":40}?',
    ]);
    expect([...deeds.values()].toSorted()).toEqual([
      "free 1",
      "free 2",
      "hold 1",
      "hold 2",
      "look",
    ]);
    expect(cluster.task("try").error?.message).toContain('the staff did not allow the call "pay"');
  },
);

test("one yes is enough if the input has a new random id at each start", async () => {
  const team = teamOf(["clerk"], async (turn) => {
    const output = await turn.effect("pay", { reference: crypto.randomUUID() }, () => "paid");
    return turn.finish({ output });
  });
  const cluster = new SmallCluster(team);
  expect(await runTry(cluster, () => "yes")).toHaveLength(1);
  expect(cluster.task("try").output).toBe("paid");
});

test.each([
  [false, 'May the tool "book" be called with {}?'],
  [true, 'May "pay" be called with {}?'],
])("an effect in a tool with readOnly: %s asks once", async (readOnly, question) => {
  const team = teamOf(["clerk"], async (turn) => {
    const book = defineTool({
      description: "Books a room.",
      inputSchema: z.object({}),
      effect: false,
      readOnly,
      execute: () => turn.effect("pay", {}, () => "paid"),
    });
    const output = await turn
      .tools({ book })
      .book.execute({}, { toolCallId: "1", messages: [] } as never);
    return turn.finish({ output: String(output) });
  });
  const cluster = new SmallCluster(team);
  expect(await runTry(cluster, () => "yes")).toEqual([question]);
  expect(cluster.task("try").output).toBe("paid");
});

test.each([
  { readOnly: false, answer: "yes", questions: 1, requests: 1 },
  { readOnly: false, answer: "no", questions: 1, requests: 0 },
  { readOnly: true, answer: "no", questions: 0, requests: 1 },
])("a tool of the provider: %j", async ({ readOnly, answer, ...expected }) => {
  let requests = 0;
  const model = fakeModel("simulated", async () => {
    requests++;
    return { text: "Found.", tokensIn: 1, tokensOut: 1 };
  });
  const search = { ...openai.tools.webSearch(), readOnly };
  const agents = [defineAgent({ name: "scout", instructions: "Search.", tools: { search } })];
  const team = defineTeam({ name: "desk", model: "openai:simulated", agents });
  const cluster = new SmallCluster(team, async () => model);
  const asked = await runTry(cluster, () => answer);
  expect({ questions: asked.length, requests }).toEqual(expected);
  expect(cluster.task("try").status).toBe(requests === 1 ? "completed" : "failed");
});

test("a try takes no second message, whose tools would not ask", async () => {
  const cluster = new SmallCluster(teamOf(["clerk"], (turn) => turn.finish()));
  await runTry(cluster, () => "yes");
  expect(() => cluster.say(cluster.task("try").conversation, "Pay.")).toThrow("start a new trial");
});

test("no webhook hears of a try", async () => {
  const cluster = new SmallCluster(teamOf(["clerk"], (turn) => turn.finish()));
  cluster.apply({ type: "SetNoticeAddresses", addresses: ["shop"] });
  await runTry(cluster, () => "yes");
  cluster.open("real", "Go.");
  await cluster.settle("real");
  expect(cluster.state.outboxMessage(1)).toMatchObject({ task: "real" });
});
