/** Code checks a model's text while it streams, and the stream is lost. The models are simulated. */
import { ReadableStream } from "node:stream/web";
import { generateText, streamText } from "ai";
import { convertArrayToReadableStream, MockLanguageModelV4 } from "ai/test";
import { type ChatTurn, defineAgent, defineChatAgent, defineTeam, type Turn } from "triad";
import { testConversation } from "triad/testing";
import { beforeEach, describe, expect, it } from "vitest";
import type { MemoryCluster } from "../../packages/agent-worker/src/testing/memory-cluster.ts";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

const END = {
  finishReason: { unified: "stop", raw: "stop" },
  usage: {
    inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
    outputTokens: { total: 1, text: 1, reasoning: 0 },
  },
} as const;
/** Time for the calls about a piece to reach the log. */
const PIECE_MS = 1_000;

type AnyTurn = Turn | ChatTurn;
type Check = (turn: AnyTurn, text: string, scene: Scene) => Promise<unknown>;

/** The writer streams each of `texts` in turn, and the worker is lost during all but the last. */
class Scene {
  /** The texts that were really checked. */
  readonly checked: string[] = [];
  /** The verdicts that the runs of the code have got. */
  readonly verdicts: unknown[] = [];
  readonly chat: ReturnType<typeof testConversation>;
  readonly checker = new MockLanguageModelV4({
    doGenerate: async ({ prompt }) => {
      const text = this.judge(/text:(\w*)/.exec(JSON.stringify(prompt))?.[1] ?? "");
      return { content: [{ type: "text", text }], warnings: [], ...END };
    },
  });
  private readonly texts: string[];
  private readonly writer = new MockLanguageModelV4({
    modelId: "writer",
    doStream: async () => ({ stream: ReadableStream.from(this.write()) as never }),
  });

  constructor(place: "step" | "chat", texts: string[], check: Check, alongside?: Check) {
    this.texts = texts;
    const work = async (turn: AnyTurn): Promise<void> => {
      const model = (turn as Turn).model(this.writer, { id: "answer" });
      const readStream = async (): Promise<void> => {
        for await (const text of streamText({ model, prompt: "Write." }).textStream)
          this.verdicts.push(await check(turn, text, this));
      };
      await Promise.all([readStream(), alongside?.(turn, `run${texts.length}`, this)]);
      // The wait causes one more replay, with the recorded stream.
      await turn.call("idle", { input: "Wait." });
    };
    const agents = [
      place === "step"
        ? defineAgent({
            name: "main",
            model: this.checker,
            step: (turn) => work(turn).then(() => turn.finish()),
          })
        : defineChatAgent({
            name: "main",
            chat: ({ turn }) => work(turn).then(() => convertArrayToReadableStream([])),
          }),
      defineAgent({ name: "idle", internal: true, step: (turn) => turn.finish() }),
      defineAgent({
        name: "checker",
        internal: true,
        step: (turn) => turn.finish({ output: this.judge(turn.input) }),
      }),
    ];
    this.chat = testConversation(defineTeam({ name: "news", agents }));
  }

  judge(text: string): string {
    this.checked.push(text);
    return `about ${text}`;
  }

  private async *write(): AsyncGenerator<object> {
    yield { type: "text-start", id: "1" };
    yield { type: "text-delta", id: "1", delta: this.texts.shift() };
    await new Promise((resolve) => setTimeout(resolve, PIECE_MS));
    if (this.texts.length > 0) {
      (Reflect.get(this.chat, "cluster") as MemoryCluster).lose();
      await new Promise(() => undefined);
    }
    yield { type: "text-end", id: "1" };
    yield { type: "finish", ...END };
  }
}

const askModel: Check = async (turn, text, { checker }) => {
  const model = (turn as Turn).model(checker, { id: "check" });
  return (await generateText({ model, instructions: `Check the text:${text}`, prompt: "Go." }))
    .text;
};
const generate =
  (options: object): Check =>
  async (turn, text) =>
    (await (turn as Turn).generate({ prompt: `text:${text}`, ...options })).text;
const callEffect =
  (options: object): Check =>
  (turn, text, scene) =>
    turn.effect("check", { text }, () => scene.judge(text), { id: "check", ...options });
const callAgent: Check = async (turn, input) =>
  (await turn.call("checker", { input, id: "check" })).output;

describe.each<["step" | "chat", string, Check]>([
  ["step", "turn.generate", generate({ id: "check" })],
  ["step", "turn.generate without an id", generate({})],
  ["step", "turn.model", askModel],
  ["step", "a read", callEffect({ readOnly: true })],
  ["chat", "turn.model", askModel],
  ["chat", "a read", callEffect({ readOnly: true })],
])("in a %s, %s", (place, _, check) => {
  it("checks each new text, and later replays get the last verdict", async () => {
    const scene = new Scene(place, ["good", "fine", "evil"], check);
    expect((await scene.chat.say("Go.")).status).toBe("completed");
    expect(scene.checked).toEqual(["good", "fine", "evil"]);
    expect(scene.verdicts).toEqual(["about good", "about fine", "about evil", "about evil"]);
  });

  it("keeps its verdict if the new text is the same", async () => {
    const scene = new Scene(place, ["good", "good"], check);
    expect([(await scene.chat.say("Go.")).status, scene.checked]).toEqual(["completed", ["good"]]);
  });
});

describe.each(["step", "chat"] as const)("in a %s", (place) => {
  it("a write with an id happens once", async () => {
    const scene = new Scene(place, ["good", "evil"], callEffect({}));
    expect([(await scene.chat.say("Go.")).status, scene.checked]).toEqual(["completed", ["good"]]);
  });

  it("an id still counts for a call that began beside the stream", async () => {
    const scene = new Scene(
      place,
      ["good", "evil"],
      async () => "",
      callEffect({ readOnly: true }),
    );
    expect([(await scene.chat.say("Go.")).status, scene.checked]).toEqual(["completed", ["run2"]]);
  });

  it.each([
    ["a read", callEffect({ readOnly: true })],
    ["a subagent", callAgent],
  ])("the id of %s still counts if the stream was not lost", async (_, check) => {
    let runs = 0;
    const scene = new Scene(place, ["good"], (turn, text, own) => check(turn, text + ++runs, own));
    expect([(await scene.chat.say("Go.")).status, scene.checked]).toEqual(["completed", ["good1"]]);
  });
});

it("a question with an id is asked about the new text", async () => {
  const ask: Check = (turn, text) => (turn as Turn).ask(`Is ${text} allowed?`, { id: "check" });
  const scene = new Scene("step", ["good", "evil"], ask);
  expect((await scene.chat.say("Go.")).question).toBe("Is evil allowed?");
  expect((await scene.chat.answer("never")).status).toBe("completed");
  expect(scene.verdicts).toEqual(["never", "never"]);
});

it.each([
  ["keep", ["good"]],
  ["redo", ["good", "evil"]],
])("a subagent with an id stops its step until an operator answers %s", async (word, checked) => {
  const scene = new Scene("step", ["good", "evil"], callAgent);
  expect((await scene.chat.say("Go.")).question).toContain("stream was lost");
  expect((await scene.chat.answer("retry")).question).toContain("stream was lost");
  expect([(await scene.chat.answer(word)).status, scene.checked]).toEqual(["completed", checked]);
  expect(new Set(scene.verdicts)).toEqual(new Set([`about ${checked.at(-1)}`]));
});

it("a subagent with an id fails a chat agent", async () => {
  const scene = new Scene("chat", ["good", "evil"], callAgent);
  expect((await scene.chat.say("Go.")).error?.code).toBe("TRIAD_EFFECT_MISMATCH");
  expect(scene.checked).toEqual(["good"]);
});
