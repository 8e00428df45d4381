/**
 * A person uses two pages in the same way: one in front of `streamText`, and one in front of
 * `client.streamChat`. The model answers with what it has read, so equal parts mean equal requests.
 * docs/existing-app.md lists the differences that this leaves out.
 */
import { existsSync, readFileSync } from "node:fs";
import {
  convertToModelMessages,
  createUIMessageStream,
  createUIMessageStreamResponse,
  isStepCount,
  isToolUIPart,
  streamText,
  type UIMessage,
  validateUIMessages,
} from "ai";
import fc from "fast-check";
import { expect } from "vitest";
import { createTools, settings } from "../teams/sdk-shop.ts";
import { type Route, RoutePage } from "./route-page.ts";

export const sdkRoute: Route = async (request) => {
  const messages = await validateUIMessages(await request.json());
  const stream = createUIMessageStream({
    originalMessages: messages,
    async execute({ writer }) {
      const call = { ...settings, tools: createTools(writer), stopWhen: isStepCount(5) };
      writer.merge(
        streamText({
          ...call,
          messages: await convertToModelMessages(messages),
        }).toUIMessageStream(),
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
function describeSteps({ parts }: UIMessage): readonly string[][] {
  const steps: string[][] = [[]];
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
        const text = `${act.wish} ${log} ${n}`;
        // A team with guardrails imports no reason.
        const reason = acts.slice(n + 1).some(({ does }) => does === "copy") ? undefined : "COSTLY";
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
