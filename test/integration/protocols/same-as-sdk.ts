/**
 * A person uses two pages in the same way: one in front of `streamText`, and one in front of
 * `client.streamChat`. The model answers with what it has read, so equal parts mean equal requests.
 * docs/connect/stream-chat.md lists the differences that this leaves out.
 */

import { existsSync, readFileSync } from "node:fs";
import type { StreamChatOptions } from "@triad/client";
import {
  convertToModelMessages,
  createUIMessageStream,
  createUIMessageStreamResponse,
  isStepCount,
  isToolUIPart,
  streamText,
  type TextStreamPart,
  type ToolSet,
  type UIMessage,
  validateUIMessages,
} from "ai";
import fc from "fast-check";
import { expect } from "vitest";
import { SHAPES } from "../../history-shapes.ts";
import { createModel, createTools, settings } from "../teams/sdk-shop.ts";
import { type Route, RoutePage } from "./route-page.ts";

type MetadataPart = Parameters<NonNullable<StreamChatOptions["messageMetadata"]>>[0]["part"];

function describeUsage({ part }: { part: MetadataPart | TextStreamPart<ToolSet> }): unknown {
  if (part.type === "finish-step")
    return { model: part.response.modelId, step: part.usage.totalTokens };
  return part.type === "finish"
    ? { input: part.totalUsage.inputTokenDetails, total: part.totalUsage.totalTokens }
    : undefined;
}

/** What a route does for a message that ends with `shape=NAME model=NAME`. */
export function chooseForRequest(messages: UIMessage[]) {
  const last = JSON.stringify(messages.findLast(({ role }) => role === "user"));
  const [, shape = "whole", model] = /shape=(\w+) model=(\w+)/.exec(last) ?? [];
  return {
    messages: SHAPES[shape as keyof typeof SHAPES](messages),
    facts: { model },
    messageMetadata: describeUsage,
  };
}

export const sdkRoute: Route = async (request) => {
  const messages = await validateUIMessages(await request.json());
  const stream = createUIMessageStream({
    originalMessages: messages,
    async execute({ writer }) {
      const { messages: shaped, facts, messageMetadata } = chooseForRequest(messages);
      const call = { ...settings, tools: createTools(writer), stopWhen: isStepCount(5) };
      writer.merge(
        streamText({
          ...call,
          model: createModel(facts.model ?? "plain"),
          messages: await convertToModelMessages(shaped),
        }).toUIMessageStream({ messageMetadata }),
      );
    },
  });
  return createUIMessageStreamResponse({ stream });
};

export const readRuns = (log: string, side = "triad"): readonly string[] =>
  existsSync(`${log}.${side}`)
    ? readFileSync(`${log}.${side}`, "utf8").trim().split(" ").sort()
    : [];

const WISHES = [
  "hello",
  "hello",
  "weather",
  "refund",
  "ticket",
  "gift",
  "loan",
  "pickDay",
  "search",
  "chart",
  "weather+refund",
  "refund+ticket",
  "pickDay+refund",
];

const actSchema = fc.record({
  does: fc.constantFrom(
    "write",
    "write",
    "picture",
    "edit",
    "rewrite",
    "regenerate",
    "drop",
    "copy",
  ),
  wish: fc.constantFrom(...WISHES),
  decides: fc.constantFrom("yes", "yes", "no", "no, later", "nothing"),
  at: fc.nat(),
  shape: fc.constantFrom("whole", ...Object.keys(SHAPES)),
  model: fc.constantFrom("plain", "plain", "dear"),
});
type Act = typeof actSchema extends fc.Arbitrary<infer Value> ? Value : never;

async function play(
  before: RoutePage,
  route: Route,
  { does, decides, at }: Act,
  text: string,
  reason: string | undefined,
): Promise<RoutePage> {
  // Triad does not know the id of a copy.
  const page = does === "copy" ? new RoutePage(route, before.messages) : before;
  const place = 2 * (at % (page.messages.length / 2));
  const picture = {
    type: "file",
    mediaType: "image/png",
    url: `http://127.0.0.1/${at}.png`,
  } as const;
  if (does === "drop") page.messages = page.messages.slice(0, place);
  if (does === "edit") await page.sendMessage({ text, messageId: page.messages[place]?.id ?? "" });
  else if (does === "rewrite") await page.rewrite(place, text);
  else if (
    does === "regenerate" &&
    page.messages.slice(-3).every(({ parts }) => !parts.some(isToolUIPart))
  )
    await page.regenerate();
  else await page.sendMessage({ text, files: does === "picture" ? [picture] : [] });

  // The SDK refuses a chat in which a tool of the page has no result.
  page.sendsByItself = true;
  await page.pickDay();
  page.sendsByItself = decides !== "no, later";
  if (decides !== "nothing")
    await page.click(decides === "yes", decides === "yes" ? undefined : reason);
  await expect.poll(() => page.status, { interval: 5 }).toMatch(/ready|error/);
  return page;
}

/** Without ids, and with the parts of a step in one order. Triad also warns of a repeated call. */
function describeSteps({ parts, metadata }: UIMessage): readonly string[][] {
  const steps: string[][] = [[JSON.stringify(metadata)]];
  for (const part of parts) {
    const text = JSON.stringify(part, (name, value) => {
      if (name === "id" || name === "toolCallId") return undefined;
      if (name === "requestReason")
        return value.replace(/\s*(?:The same call|Another task).*/s, "") || undefined;
      return value?.constructor === Object
        ? Object.fromEntries(Object.entries(value).sort())
        : value;
    });
    if (part.type === "step-start") steps.push([]);
    else steps.at(-1)?.push(text);
  }
  return steps.map((step) => step.sort());
}

export async function compareWithSdk(triadRoute: Route, createLog: () => string): Promise<void> {
  const property = fc.asyncProperty(
    fc.noBias(fc.array(actSchema, { minLength: 8, maxLength: 8 })),
    async (acts) => {
      const log = createLog();
      let [sdk, triad] = [new RoutePage(sdkRoute), new RoutePage(triadRoute)];
      for (const page of [sdk, triad]) await page.sendMessage({ text: "hello" });
      for (const [n, act] of acts.entries()) {
        const text = `${act.wish} ${log} ${n} shape=${act.shape} model=${act.model}`;
        // A team with guardrails imports no reason.
        const later = acts.slice(n + 1);
        const isImported =
          later.some(({ does }) => does === "copy") ||
          (act.decides === "no, later" && later[0]?.shape === "withNotes");
        const reason = isImported ? undefined : "COSTLY";
        sdk = await play(sdk, sdkRoute, act, text, reason);
        triad = await play(triad, triadRoute, act, text, reason);
        expect([sdk.error, triad.error]).toEqual([undefined, undefined]);
        expect(triad.messages.map(describeSteps), `act ${n}`).toEqual(
          sdk.messages.map(describeSteps),
        );
        expect(readRuns(log)).toEqual(readRuns(log, "sdk"));
      }
      // The application leaves Triad again.
      const left = new RoutePage(sdkRoute, triad.messages);
      for (const page of [sdk, left]) await page.sendMessage({ text: "hello" });
      expect(left.text.split("\n").sort()).toEqual(sdk.text.split("\n").sort());
    },
  );
  await fc.assert(property, {
    seed: Number(process.env["SEED"] ?? 7),
    numRuns: Number(process.env["RUNS"] ?? 12),
    endOnFailure: true,
  });
}
