/** The pace of live text, on a simulated clock. */
import { setImmediate as nextIteration } from "node:timers/promises";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { LivePace } from "../../src/adapters/live-pace.ts";
import { PacedOutput } from "../../src/adapters/paced-output.ts";
import { PacedParts } from "../../src/adapters/paced-parts.ts";
import type { LiveChannel } from "../../src/ports.ts";

interface Piece {
  readonly fence: number;
  readonly text: string;
  readonly channel: LiveChannel;
}

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

async function advance(ms: number): Promise<void> {
  vi.advanceTimersByTime(ms);
  await nextIteration();
}

function createOutput(): { pace: LivePace; output: PacedOutput; sent: Piece[] } {
  const pace = new LivePace();
  const sent: Piece[] = [];
  const output = new PacedOutput(pace, (fence, text, channel) =>
    sent.push({ fence, text, channel }),
  );
  return { pace, output, sent };
}

test.each([
  { streams: 1, perSecond: 20 },
  { streams: 10, perSecond: 20 },
  { streams: 20, perSecond: 10 },
  { streams: 40, perSecond: 5 },
  { streams: 400, perSecond: 5 },
])("each of $streams streams sends $perSecond pieces a second", async (given) => {
  const { output, sent } = createOutput();
  for (let ms = 0; ms < 2_000; ms += 10) {
    if (ms === 1_000) sent.length = 0;
    for (let fence = 0; fence < given.streams; fence++) output.add(fence, "a", "delta", true);
    await advance(10);
  }
  expect(sent).toHaveLength(given.streams * given.perSecond);
});

test("a model with two tokens between ticks is paced too", async () => {
  const { output, sent } = createOutput();
  for (let ms = 0; ms < 2_000; ms += 25) {
    if (ms === 1_000) sent.length = 0;
    output.add(1, "a", "delta", true);
    await advance(25);
  }
  expect(sent).toHaveLength(20);
});

test("the first thought, the first word and the end don't wait, and no timer remains", () => {
  const { output, sent } = createOutput();
  for (const text of "abc") output.add(1, text, "thoughts", true);
  for (const text of "vwxyz") output.add(1, text, "delta", true);
  expect(sent.map(({ text }) => text)).toEqual(["a", "bc", "v", "w", "x"]);
  output.flush(1);
  expect(sent.at(-1)?.text).toBe("yz");
  expect(vi.getTimerCount()).toBe(0);
});

test("text that was held as bytes leaves at the same tick", async () => {
  const { pace, output, sent } = createOutput();
  for (const text of "aaab") output.add(1, text, "delta", true);
  pace.hold("parse", () => queueMicrotask(() => output.add(1, "c", "delta", true)));
  await advance(50);
  expect(sent.map(({ text }) => text)).toEqual(["a", "a", "a", "bc"]);
});

test("the pieces of each call's input are joined, but not with those of a repeated request", () => {
  const { output, sent } = createOutput();
  const line = (toolCall: string, at: number, text: string): string =>
    `${JSON.stringify({ type: "input", toolCall, tool: "write", at, text })}\n`;
  const starts = [line("a", 0, ""), line("b", 0, "")];
  const pieces = [line("a", 0, "1"), line("b", 0, "x"), line("a", 1, "2"), line("b", 1, "y")];
  const again = [line("a", 0, ""), line("a", 0, "3")];
  for (const text of [...starts, ...pieces, ...again]) output.add(1, text, "parts", true);
  output.flush(1);
  expect(sent.map(({ text }) => text).join("")).toBe(
    [...starts, line("a", 0, "12"), line("b", 0, "xy"), ...again].join(""),
  );
});

test("each step's text arrives whole and in order, also if the step never ends", async () => {
  const piece = fc.record({
    fence: fc.nat(2),
    text: fc.string({ minLength: 1 }),
    channel: fc.constantFrom<LiveChannel>("delta", "thoughts"),
    mayJoin: fc.boolean(),
    pauseMs: fc.nat(70),
  });
  const spell = (pieces: readonly Piece[]): string[] =>
    pieces
      .toSorted((a, b) => a.fence - b.fence)
      .flatMap(({ fence, text, channel }) => [...text].map((unit) => `${fence}${channel}${unit}`));
  await fc.assert(
    fc.asyncProperty(fc.array(piece, { maxLength: 40, size: "max" }), async (pieces) => {
      const { output, sent } = createOutput();
      for (const { fence, text, channel, mayJoin, pauseMs } of pieces) {
        output.add(fence, text, channel, mayJoin);
        await advance(pauseMs);
      }
      await advance(50);
      expect(spell(sent)).toEqual(spell(pieces));
      await advance(50);
      expect(vi.getTimerCount()).toBe(0);
    }),
  );
});

test("a chat agent gets each token by the next tick, and its first ones and other parts at once", async () => {
  const passed: string[] = [];
  const queue = new PacedParts<string>(new LivePace(), (part) => passed.push(part));
  const add = (parts: string): string => {
    for (const part of parts) queue.add(part, part !== ".");
    return passed.splice(0).join();
  };

  expect(add("abcde")).toBe("a,b,c");
  await advance(50);
  expect(add("f")).toBe("d,e");
  expect(add("g.hijk")).toBe("f,g,.,h,i,j");
  await advance(100);
  expect(add("lmno")).toBe("k,l,m,n");
  queue.flush();
  expect([passed, vi.getTimerCount()]).toEqual([["o"], 0]);
});
