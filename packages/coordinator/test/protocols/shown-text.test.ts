/**
 * What a reader of a step's text sees, however late the live text comes, and however often the step
 * begins.
 */

import type { AnyPart } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { LiveText } from "../../src/protocols/parts/live-text.ts";
import {
  type Scene,
  ShownStep,
  withLive,
  withOutput,
} from "../../src/protocols/parts/shown-text.ts";

const call = { type: "call", step: 1, id: "c", tool: "t", input: null } as const;

/** What somebody has on the screen after these parts. */
function screenOf(parts: readonly AnyPart[]): string {
  return parts.reduce(
    (text, part) =>
      part.type === "text" ? text + part.text : part.type === "void" ? part.kept : text,
    "",
  );
}

describe("a step's text", () => {
  it("is taken back only from the first difference on", () => {
    const shown = new ShownStep(1);
    const next = (scene: Scene, isOver = false): readonly AnyPart[] => [
      ...shown.next(scene, isOver),
    ];
    expect(next(["alpha beta"])).toEqual([{ type: "text", step: 1, text: "alpha beta" }]);
    expect(next([]), "the next attempt has not said anything yet").toEqual([]);
    expect(next(["alpha"])).toEqual([]);
    expect(next(["alpha gamma"])).toEqual([
      { type: "void", step: 1, kept: "alpha " },
      { type: "text", step: 1, text: "gamma" },
    ]);
    expect(next(["alpha"], true)).toEqual([{ type: "void", step: 1, kept: "alpha" }]);
  });

  it("keeps its place among tool calls, also for those who come later", () => {
    expect(withLive(["One moment. ", call], "One moment. Done")).toEqual([
      "One moment. ",
      call,
      "Done",
    ]);
    expect(
      withLive(["One moment. ", call], "One mo"),
      "a text of the log need not have arrived",
    ).toEqual(["One moment. ", call]);
  });

  it("ends with the step's output, once", () => {
    expect(withOutput(["alpha be"], "alpha beta")).toEqual(["alpha be", "ta"]);
    expect(withOutput(["Wait. ", call, "Done."], "Done.")).toEqual(["Wait. ", call, "Done."]);
    expect(withOutput(["I look", call], "Done.")).toEqual(["I look", call, "Done."]);
    expect(withOutput(["Searching"], "Done.")).toEqual(["Searching", "\n\nDone."]);
  });

  it("is complete on every screen, whenever the log and the live text arrive", () => {
    const word = fc.constantFrom("a", "b", "ab ", "ba. ", "😀");
    const texts = fc.array(
      fc.array(word, { minLength: 1, maxLength: 4 }).map((words) => words.join("")),
      { minLength: 1, maxLength: 4 },
    );
    fc.assert(
      fc.property(texts, fc.array(fc.tuple(fc.nat(4), fc.nat(40))), (said, looks) => {
        const all = said.join("");
        const shown = new ShownStep(1);
        const parts: AnyPart[] = [];
        for (const [recorded, live] of looks.toSorted((a, b) => a[0] - b[0])) {
          const known = said.slice(0, recorded);
          parts.push(
            ...shown.next(
              withLive(known, all.slice(0, Math.max(live, known.join("").length))),
              false,
            ),
          );
        }
        parts.push(...shown.next(withOutput(withLive(said, all), said.at(-1) ?? ""), true));
        expect(screenOf(parts)).toBe(all);
        expect(parts.filter(({ type }) => type === "void")).toEqual([]);
      }),
      { seed: 29, numRuns: 300 },
    );
  });
});

it("live text is whole after a repetition, whatever got lost before", () => {
  const about = {
    kind: "live",
    task: "t",
    step: 1,
    member: 0,
    fence: 1,
    attempt: 1,
    start: 1,
    event: "delta",
    agent: "a",
    worker: "w",
  } as const;
  const words = ["", "a", "b", "c", "d", "e", "f"];
  fc.assert(
    fc.property(
      fc.subarray(words.map((_, n) => n)),
      fc.integer({ min: 1, max: 6 }),
      fc.nat(6),
      (arrived, chunk, at) => {
        const text = new LiveText(1);
        const repeated = [
          { ...about, n: 0, from: 0, text: "" },
          { ...about, n: chunk, from: 1, text: words.slice(1, chunk + 1).join("") },
          { ...about, n: 6, from: chunk + 1, text: words.slice(chunk + 1).join("") },
        ].filter(({ n, from }) => n >= from);
        for (const n of arrived.slice(0, at)) text.add({ ...about, n, text: words[n] ?? "" });
        for (const event of repeated) text.add(event);
        for (const n of arrived.slice(at)) text.add({ ...about, n, text: words[n] ?? "" });
        expect(text.upTo(0).text).toBe("abcdef");
      },
    ),
    { seed: 29, numRuns: 300 },
  );
});

it("tells a page once that a failed call has succeeded in the next attempt", () => {
  const failed = { type: "result", step: 1, id: "c", error: "No." } as const;
  const done = { type: "result", step: 1, id: "c", output: "paid" } as const;
  const follow = (shown: ShownStep): readonly AnyPart[] =>
    [failed, failed, done, done].flatMap((result) => [...shown.next([call, result], false)]);
  expect(follow(new ShownStep(1, "", true))).toEqual([call, failed, done]);
  expect(follow(new ShownStep(1))).toEqual([call, failed]);
});
