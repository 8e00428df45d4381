/**
 * Random conversations with simulated providers: thoughts, searches, pauses and calls, with
 * hand-offs, summaries, steering, cancellations, changes of the model and crashes. No provider may
 * refuse a request.
 */
import { defineAgent, defineTeam, defineTool } from "@triad/agent-worker";
import { type Reply, testConversation } from "@triad/agent-worker/testing";
import fc from "fast-check";
import { expect, test } from "vitest";
import { z } from "zod";
import { clusterOf } from "../../packages/agent-worker/test/support/replays.ts";
import { oneOf, randomOf } from "../steps/random-program.ts";
import { type Body, chatModel, claude, type Move, type Provider } from "./simulated-providers.ts";

const MESSAGES = 5;
const CALLS_MAX = 40;

/** Returns what went wrong, and what the conversation had. */
async function played(
  seed: number,
): Promise<{ readonly problems: readonly string[]; readonly seen: ReadonlySet<string> }> {
  const random = randomOf(seed);
  const [problems, seen, keys, pending] = [
    [] as string[],
    new Set<string>(),
    new Map<number, string>(),
    [] as Promise<Reply>[],
  ];
  let [calls, said] = [0, 0];
  const happens = (what: string, chance: number): boolean =>
    calls < CALLS_MAX && random() < chance && seen.add(what).size > 0;

  const moveOf = (body: Body, isFirstOfList: boolean): Move | Promise<Move> => {
    calls++;
    if (happens("crash", 0.05)) return new Promise(() => clusterOf(chat).lose());
    if (isFirstOfList && happens("other model", 0.25)) return { isUnavailable: true };
    if (JSON.stringify(body.messages.at(-1)).includes("Sum up the conversation"))
      return { text: `Summary ${seen.add("summary").size}.` };
    if (happens("steering", 0.06))
      pending.push(chat.say(`Message ${++said}.`, { whenBusy: "steer" }));
    else if (happens("interruption", 0.03))
      pending.push(chat.say(`Message ${++said}.`, { whenBusy: "interrupt" }));
    const names = (body.tools ?? []).map((tool) => tool.name ?? tool.function?.name ?? "");
    const maySearch = names.includes("web_search");
    if (maySearch && happens("pause", 0.1))
      return { text: "I search.", search: "open", isPaused: true };
    const wanted = [
      ...(happens("call", 0.55) ? [{ name: "pay", input: { n: calls } }] : []),
      ...(happens("hand-off", 0.2)
        ? names.filter((name) => name.startsWith("transfer")).map((name) => ({ name }))
        : []),
    ];
    const search =
      maySearch && happens("search", 0.3)
        ? {
            search:
              wanted.length > 0 ? oneOf(random, ["open", "whole"] as const) : ("whole" as const),
          }
        : {};
    return {
      ...(wanted.length === 0 || random() < 0.5 ? { text: `Text ${calls}.` } : {}),
      calls: wanted,
      ...search,
    };
  };
  const provider = (isFirstOfList: boolean): Provider => ({
    move: (body) => moveOf(body, isFirstOfList),
    refused: (why) => void problems.push(why),
  });
  const modelOf = (name: string, isFirst: boolean): ReturnType<typeof chatModel> =>
    name === "claude"
      ? claude(provider(isFirst))("claude-sonnet-4-5")
      : chatModel(name, name === "deepseek" ? { reasoning: "needed" } : {}, provider(isFirst));

  const pay = defineTool({
    description: "Pays.",
    inputSchema: z.object({ n: z.number() }),
    execute({ n }, { key, facts }) {
      if ((keys.get(n) ?? key) !== key) problems.push(`paid twice: ${n}`);
      keys.set(n, key);
      if (happens("other instructions", 0.15)) facts["last"] = n;
      if (happens("crash", 0.05)) return new Promise(() => clusterOf(chat).lose());
      return "a long receipt ".repeat(oneOf(random, [1, 60]));
    },
  });
  const agents = ["front", "back"].map((name, i) => {
    const [first, spare] = oneOf(random, [
      ["claude", "deepseek"],
      ["claude", "plain"],
      ["deepseek", "claude"],
      ["plain", "deepseek"],
    ] as const);
    const model = [modelOf(first, true), modelOf(spare, false)];
    const tools = { pay, web_search: claude(provider(false)).tools.webSearch_20250305() };
    const instructions = ({ facts }: { readonly facts: object }): string =>
      `You are ${name}. ${JSON.stringify(facts)}`;
    return defineAgent({
      name,
      description: name,
      instructions,
      model,
      tools,
      handoffs: [i === 0 ? "back" : "front"],
      contextTokens: 1_500,
    });
  });
  const chat = testConversation(defineTeam({ name: "desk", entry: "front", agents }));

  while (said < MESSAGES) {
    pending.push(chat.say(`Message ${++said}.`, { maxTransitions: 64 }));
    for (const reply of pending) await reply;
  }
  const errors = (await Promise.all(pending)).flatMap(({ error }) =>
    error === undefined || error.code === "TRIAD_INTERRUPTED" ? [] : [error.message],
  );
  return { problems: [...problems, ...errors], seen };
}

test("each request obeys the rules of its provider", async () => {
  Object.assign(globalThis, { AI_SDK_LOG_WARNINGS: false });
  const all = new Set<string>();
  const obeys = fc.asyncProperty(fc.nat(), async (seed) => {
    const { problems, seen } = await played(seed);
    for (const what of seen) all.add(what);
    expect(problems).toEqual([]);
  });
  await fc
    .assert(obeys, { numRuns: Number(process.env["RUNS"] ?? 25), endOnFailure: true })
    .finally(() => Reflect.deleteProperty(globalThis, "AI_SDK_LOG_WARNINGS"));
  expect([...all].sort()).toEqual([
    "call",
    "crash",
    "hand-off",
    "interruption",
    "other instructions",
    "other model",
    "pause",
    "search",
    "steering",
    "summary",
  ]);
});
