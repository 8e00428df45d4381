/**
 * A simulated model, so that the example needs no key. It follows a script, and writes slowly
 * enough for a reload in the middle.
 */
import { simulateReadableStream } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { lampPicture } from "./lamp-picture.ts";

type Chunk =
  Awaited<ReturnType<MockLanguageModelV4["doStream"]>>["stream"] extends ReadableStream<infer Part>
    ? Part
    : never;

const written = (type: "text" | "reasoning", text: string): Chunk[] => [
  { type: `${type}-start`, id: type },
  ...text.split(/(?= )/).map((delta) => ({ type: `${type}-delta` as const, id: type, delta })),
  { type: `${type}-end`, id: type },
];
const think = (text: string): Chunk[] => written("reasoning", text);
const say = (text: string): Chunk[] => written("text", text);
const call = (toolName: string, input: object = {}): Chunk => ({
  type: "tool-call",
  toolCallId: crypto.randomUUID(),
  toolName,
  input: JSON.stringify(input),
});
const source = (id: string, title: string): Chunk => ({
  type: "source",
  sourceType: "url",
  id,
  title,
  url: `https://example.com/${id}`,
});

const GREETING =
  "I am a simulated model, and I write slowly. Reload this page while I do, and you will still get my whole answer, once. " +
  "Then ask me where your lamp is, or for a refund.";

const FINDING = "The **Arc desk lamp** has the best reviews, because its light does not flicker.";

const researcherScript = (results: string): Chunk[] =>
  results === "[]" ? [call("readReviews")] : say(FINDING);

/**
 * @param order as the instructions name it
 * @param results of the tools since the request, as JSON
 */
function script(request: string, order: string | undefined, results: string): Chunk[] {
  if (/research/i.test(request))
    return results === "[]"
      ? [call("ask_researcher", { input: request })]
      : say("I have started a research, and will tell you its result. What else can I do for you?");
  if (/refund/i.test(request)) {
    if (results.includes('"refund"'))
      return say(
        results.includes("receipt") ? `Order **${order}** is paid back.` : "Nothing was paid.",
      );
    if (order === undefined) return [...say("Let me look at your orders."), call("chooseOrder")];
    return [
      ...think("A refund moves money, so the customer must approve it."),
      ...say("I can pay that back."),
      call("refund", { order }),
    ];
  }
  // If the user has written during the review, only the result tells what the request was.
  if (/voucher/i.test(request + results)) {
    const asked = results.match(/"giveVoucher"/g)?.length ?? 0;
    const given = results.match(/"euros"/g)?.length ?? 0;
    if (asked < (/two/i.test(request) ? 2 : 1))
      return [...say("I will ask a colleague."), call("giveVoucher", { euros: 10 })];
    return say(
      given === 0 ? "I can't give you a voucher." : `You get **${10 * given} euros** off.`,
    );
  }
  if (/lamp/i.test(request)) {
    if (results === "[]")
      return [
        ...think("The customer asks about a lamp. I should find the order first."),
        call("findOrder", { item: "lamp" }),
      ];
    const picture: Chunk = {
      type: "file",
      mediaType: "image/png",
      data: { type: "data", data: lampPicture() },
    };
    return [
      ...say("Your **Arc desk lamp** is on its way, and arrives on Thursday."),
      source("shipping", "Shipping times"),
      picture,
    ];
  }
  if (/order/i.test(request))
    return say(
      order === undefined
        ? "I don't know your order yet."
        : `We are talking about order **${order}**.`,
    );
  return say(/thank/i.test(request) ? "You are welcome." : GREETING);
}

const TITLES: readonly (readonly [topic: RegExp, title: string])[] = [
  [/simulated/, "Getting started"],
  [/refund/i, "Refund request"],
  [/voucher/i, "Voucher request"],
  [/research/i, "Lamp research"],
];

const end = {
  finishReason: { unified: "stop", raw: undefined },
  usage: {
    inputTokens: { total: 0, noCache: 0, cacheRead: 0, cacheWrite: 0 },
    outputTokens: { total: 0, text: 0, reasoning: 0 },
  },
} as const;

export const simulatedModel = new MockLanguageModelV4({
  async doStream({ prompt }) {
    const [request, ...later] = prompt.slice(prompt.findLastIndex(({ role }) => role === "user"));
    const texts =
      request?.role === "user"
        ? request.content.flatMap((part) => (part.type === "text" ? [part.text] : []))
        : [];
    const order = /A-\d+/.exec(JSON.stringify(prompt[0]))?.[0];
    // After an edit, a note of Triad names the calls that still stand. It is no request.
    const words = (texts.at(-1) ?? "").replace(/<triad>.*?<\/triad>/gs, "");
    const results = JSON.stringify(later.filter(({ role }) => role === "tool"));
    // A report is only a note, which quotes the researcher.
    const isReport = words.trim() === "" && texts.at(-1)?.includes(FINDING);
    const chunks = JSON.stringify(prompt[0]).includes("You compare lamps")
      ? researcherScript(results)
      : isReport
        ? say(`The research is done. ${FINDING}`)
        : script(words, order, results);
    return {
      stream: simulateReadableStream({
        chunks: [...chunks, { type: "finish", ...end }],
        chunkDelayInMs: 100,
      }),
    };
  },
  /** Writes a chat's title. */
  async doGenerate({ prompt }) {
    const chat = JSON.stringify(prompt.at(-1));
    const text = TITLES.find(([topic]) => topic.test(chat))?.[1] ?? "Lamp delivery";
    return { content: [{ type: "text", text }], ...end, warnings: [] };
  },
});
