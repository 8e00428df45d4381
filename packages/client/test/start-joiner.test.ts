import type { UiChunk } from "@triad/protocol/words";
import { readUIMessageStream, type UIMessageChunk } from "ai";
import { convertArrayToReadableStream } from "ai/test";
import fc from "fast-check";
import { expect, it } from "vitest";
import { StartJoiner } from "../src/chat/start-joiner.ts";

const text = (id: string, ...deltas: string[]): UiChunk[] => [
  { type: "text-start", id },
  ...deltas.map((delta) => ({ type: "text-delta", id, delta })),
  { type: "text-end", id },
];
const call = (toolCallId: string, n = 1): UiChunk[] => [
  { type: "tool-input-start", toolCallId, toolName: "pay" },
  ...[`{"n":${n}`, "}"].map((inputTextDelta) => ({
    type: "tool-input-delta",
    toolCallId,
    inputTextDelta,
  })),
  { type: "tool-input-available", toolCallId, toolName: "pay", input: { n } },
  { type: "tool-output-available", toolCallId, output: "soon", preliminary: true },
  { type: "data-card", data: 1 },
  { type: "tool-output-available", toolCallId, output: "paid" },
];
const answer = (...steps: UiChunk[][]): UiChunk[] => [
  { type: "start" },
  ...steps.flatMap((step) => [{ type: "start-step" }, ...step, { type: "finish-step" }]),
  { type: "finish" },
];

function join(...starts: UiChunk[][]): UiChunk[] {
  const sent: UiChunk[] = [];
  const joiner = new StartJoiner((chunk) => sent.push(chunk));
  for (const chunks of starts) {
    joiner.restart();
    for (const chunk of chunks) {
      joiner.add(chunk);
    }
  }
  return sent;
}

async function show(chunks: UiChunk[]): Promise<unknown> {
  const stream = convertArrayToReadableStream(structuredClone(chunks) as UIMessageChunk[]);
  return (await Array.fromAsync(readUIMessageStream({ stream, terminateOnError: true }))).at(-1)
    ?.parts;
}

it("gives the page the same message, wherever the starts break off", async () => {
  const write = (id: string, ...deltas: string[]): UiChunk[] =>
    answer(
      [...text(id, ...deltas), ...text(id, "a"), ...text(id, ...deltas), ...call("c")],
      call("d"),
      text(id, ...deltas),
    );
  const [first, replay] = [write("0", "a", "b", "c"), write("1", "abc")];
  expect(join(first)).toEqual(first);
  const whole = await show(first);
  const cut = fc.nat(first.length);
  await fc.assert(
    fc.asyncProperty(cut, cut, async (one, two) => {
      expect(await show(join(first.slice(0, one), replay.slice(0, two), replay))).toEqual(whole);
    }),
  );
});

it("shows nothing twice when running tools write in another order", async () => {
  const outer = answer(call("c")).slice(0, 6);
  const step = (...chunks: UiChunk[]) => answer(chunks).slice(1, -1);
  const [found, progress] = [step(...text("0", "Found.")), { type: "data-progress", data: 1 }];
  const next = step(...text("0", "More."));
  const first = [...outer, progress, ...text("1", "Noted."), ...found];
  const second = [...outer, ...found, ...next, progress, ...text("1", "Noted.")];
  expect(join(first, second)).toEqual([...first, ...next]);
});

it("gives a data part its last value when an earlier one has changed", () => {
  const status = (data: string): UiChunk => ({ type: "data-status", id: "s", data });
  const sent = join(
    [status("since 10:00"), status("done")],
    [status("since 10:01"), status("done")],
  );
  expect(sent.at(-1)).toEqual(status("done"));
});

it("closes a broken text, and repeats its second try no more", async () => {
  const second = answer(text("0", "One ", "cat"));
  expect(
    await show(join(answer(text("0", "One ", "dog")).slice(0, 5), second, second)),
  ).toMatchObject([{}, { text: "One dog", state: "done" }, { text: "One cat", state: "done" }]);
});

it.each([
  ["another call", call("d"), [{ state: "output-error" }, { output: "paid" }, {}]],
  ["the same id", call("c", 2), [{ input: { n: 2 }, output: "paid" }, {}]],
  [
    "a text",
    text("0", "No."),
    [{ state: "output-error" }, { text: "No." }, { type: "step-start" }],
  ],
])("ends a broken call whose second try has %s", async (_what, second, parts) => {
  expect(await show(join(answer(call("c")).slice(0, 4), answer(second)))).toMatchObject([
    {},
    ...parts,
  ]);
});

it.each([
  ["start", false, false],
  ["start", true, true],
  ["start start-step text-start", true, false],
  ["start start-step tool-input-available", false, false],
  ["start start-step tool-output-available text-start", false, true],
  ["start start-step tool-output-error finish-step start-step", false, true],
  ["start start-step tool-output-error finish-step start-step text-start", false, false],
  ["start start-step tool-approval-request tool-output-available", false, false],
  ["start start-step tool-approval-request tool-approval-response tool-output-denied", false, true],
])("after %s, and a click (%s), a stop adds an empty step: %s", (types, hasClicked, addsStep) => {
  const sent: string[] = [];
  const joiner = new StartJoiner(({ type }) => sent.push(type));
  for (const type of types.split(" ")) {
    joiner.add({ type });
  }
  joiner.abort(hasClicked);
  const step = addsStep ? " start-step message-metadata finish-step" : "";
  expect(sent.join(" ")).toBe(`${types}${step} abort`);
});

it.each([
  [["a", "ab", "abc", "done"], ["done"]],
  [["ab", "abcd"], ["abcd"]],
  [["a", "b", "c", "d"], ["d"]],
])("does not rewind the preliminary results of a restarted tool: %j", (later, expected) => {
  const start = (outputs: readonly string[]): UiChunk[] =>
    outputs.map((output) => ({
      type: "tool-output-available",
      toolCallId: "1",
      output,
      preliminary: true,
    }));
  const earlier = ["a", "ab", "abc"];
  const outputs = join(start(earlier), start(later)).map(({ output }) => output);
  expect(outputs).toEqual([...earlier, ...expected]);
});
