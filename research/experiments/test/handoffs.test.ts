/**
 * Tests the parts of `experiment handoffs` on known chains: scripts, readers, views, pipelines,
 * sessions, and the fit of a falling curve.
 */
import { join } from "node:path";
import { countTokens } from "@triad/agent-worker";
import { SeededRandom } from "@triad/testkit";
import { describe, expect, it } from "vitest";
import { PIPELINES, pipelineRecall } from "../handoffs/causes.ts";
import { experiment } from "../handoffs/experiment.ts";
import { measureInstructedChain } from "../handoffs/instructed.ts";
import { lossOf } from "../handoffs/loss.ts";
import { readView, scoreReading } from "../handoffs/reader.ts";
import { relaySteps, STRAY } from "../handoffs/relay.ts";
import { chainScript, factsAfter, questionOf } from "../handoffs/script.ts";
import { loadCorpus, stitch, TRANSITIONS } from "../handoffs/sessions.ts";
import {
  envelopeView,
  productView,
  RollingSummary,
  split,
  textOf,
  wholeTranscript,
  windowView,
} from "../handoffs/views.ts";
import { readRows } from "../harness/raw-rows.ts";
import { PUBLISHED } from "../page.ts";

const SEEDS = [1, 2, 3, 4, 5] as const;

describe("the generated script", () => {
  it("requires the same number of facts after every hop, and is the same for the same seed", () => {
    for (const seed of SEEDS) {
      const script = chainScript(seed, 30, 64);
      expect(chainScript(seed, 30, 64)).toEqual(script);
      expect(script.opening.length).toBeLessThanOrEqual(16);
      for (let hop = 0; hop <= 64; hop++)
        expect(factsAfter([...script.opening, ...script.hops.slice(0, hop)]).size).toBe(30);
    }
  });

  it("has a transcript from which the reader finds all facts, with updates and deletions", () => {
    for (const seed of SEEDS) {
      const { opening, hops, details } = chainScript(seed, 50, 64);
      const said = [...opening, ...hops];
      const read = readView(wholeTranscript(said));
      expect(scoreReading(read, factsAfter(said))).toEqual({ right: 1, wrong: 0 });
      for (const { thing, place } of details) expect(read.get(thing)).toBe(place);
      const dropped = hops.flatMap(({ facts }) =>
        Object.keys(facts).filter((name) => facts[name] === null),
      );
      expect(dropped.length).toBeGreaterThan(0);
      for (const name of dropped) expect(read.has(name)).toBe(factsAfter(said).has(name));
    }
  });

  it("has each live hop once and in order, with the agents taking turns and stray steps in between", () => {
    const steps = relaySteps(64);
    expect(steps.filter(({ hop }) => hop > 0).map(({ hop }) => hop)).toEqual(
      Array.from({ length: 64 }, (_, i) => i + 1),
    );
    expect(steps.filter(({ agent }) => agent === STRAY)).toHaveLength(8);
    for (const [i, { agent }] of steps.entries()) expect(agent).not.toBe(steps[i + 1]?.agent);
  });
});

describe("the reader of views", () => {
  it("prefers JSON to sentences and later sentences to earlier ones, and counts a stale value as wrong", () => {
    const required = new Map([
      ["room.1", { value: "oak" }],
      ["room.2", { value: "elm" }],
    ]);
    expect(
      scoreReading(readView('{"room.1":"oak"}\nguest: room.1 is ash. room.2 is elm.'), required),
    ).toEqual({ right: 1, wrong: 0 });
    expect(scoreReading(readView("a: room.1 is oak.\nb: room.1 is ash."), required)).toEqual({
      right: 0,
      wrong: 0.5,
    });
    expect(readView("a: room.1 is oak.\nb: room.1 is dropped.").size).toBe(0);
    expect(readView("room.12=oak\nladder=cellar").get("room.1")).toBeUndefined();
  });
});

describe("a view", () => {
  const script = chainScript(7, 40, 32);
  const said = [...script.opening, ...script.hops];

  it("stays within its token budget", () => {
    for (const budget of [64, 128, 512, 2048]) {
      expect(countTokens(windowView(said, budget))).toBeLessThanOrEqual(budget);
      expect(countTokens(envelopeView(said, budget))).toBeLessThanOrEqual(budget);
      // One more token for the line break between facts and text.
      expect(
        countTokens(textOf(productView(said, questionOf(script.details[0]!), split(budget)))),
      ).toBeLessThanOrEqual(budget + 1);
    }
  });

  it("of the window kind is the end of the transcript, or all of it if it fits", () => {
    expect(wholeTranscript(said).endsWith(windowView(said, 200))).toBe(true);
    expect(windowView(said, 1e6)).toBe(wholeTranscript(said));
  });

  it("of the summary kind has all facts or none, as configured, and loses the oldest first if space is short", () => {
    const summaryOf = (keep: number, tokens: number): ReadonlyMap<string, string> => {
      const summary = new RollingSummary(new SeededRandom(1), keep, tokens);
      summary.rewrite(script.opening);
      for (const hop of script.hops) summary.rewrite([hop]);
      return readView(summary.text);
    };
    expect(scoreReading(summaryOf(1, 1e6), factsAfter(said))).toEqual({ right: 1, wrong: 0 });
    expect(summaryOf(0, 1e6).size).toBe(0);
    const cut = summaryOf(1, 60);
    expect(cut.size).toBeGreaterThan(3);
    const newest = [...factsAfter(said)].toSorted(([, a], [, b]) => b.setBy - a.setBy).slice(0, 3);
    for (const [name, { value }] of newest) expect(cut.get(name)).toBe(value);
  });
});

describe("the simulated pipelines", () => {
  it("lose nothing without a cause of loss, and something with each cause except negotiation alone", () => {
    for (const seed of SEEDS) {
      const recall = (name: string): readonly number[] =>
        pipelineRecall(seed, PIPELINES[name]!, 32);
      expect(Math.min(...recall("none"))).toBe(1);
      expect(recall("negotiation alone")).toEqual(recall("none"));
      expect(recall("view alone").at(-1)).toBeLessThan(0.5);
      expect(recall("summary alone").at(-1)).toBeLessThan(0.95);
      // Turning one switch does not change the random draws of the others.
      expect(recall("all − view")).toEqual(
        pipelineRecall(seed, ["routing", "summary", "negotiation"], 32),
      );
    }
  });

  it("have a fitted loss per hop: that of a geometric decay, and 0 if nothing is lost", () => {
    const decay = SEEDS.map(() => Array.from({ length: 32 }, (_, i) => 0.97 ** (i + 1)));
    expect(lossOf(decay).perHop.value).toBeCloseTo(0.03, 9);
    expect(lossOf(decay).rSquare).toBeCloseTo(1, 9);
    expect(lossOf(SEEDS.map(() => new Array<number>(32).fill(1))).perHop.value).toBe(0);
  });
});

it("stitched sessions have 25 transitions, other guests before and after, and require the guest's own facts", () => {
  const { dialogues } = loadCorpus();
  for (const seed of SEEDS) {
    const { said, required, checkpoints, handoffsAt } = stitch(dialogues, new SeededRandom(seed));
    expect(handoffsAt).toHaveLength(TRANSITIONS);
    expect(checkpoints[0]?.since).toBe(0);
    expect(checkpoints.at(-1)).toMatchObject({ utterances: said.length, transitions: TRANSITIONS });
    const guests = [
      ...new Set([...factsAfter(said).keys()].map((name) => name.slice(0, name.indexOf(".")))),
    ];
    const guest = required[0]!.name.slice(0, required[0]!.name.indexOf("."));
    expect(guests.indexOf(guest)).toBeGreaterThan(0);
    expect(guests.indexOf(guest)).toBeLessThan(guests.length - 1);
    for (const { name, value } of required) expect(factsAfter(said).get(name)?.value).toBe(value);
  }
});

describe("the summary of the published rows", () => {
  const rows = readRows(join(PUBLISHED, "handoffs.jsonl.gz"));
  const known = new Map<string, ReturnType<typeof experiment.summarise>>();
  const without = (part: string) => {
    const summary =
      known.get(part) ??
      experiment.summarise(rows.filter(({ parameters }) => parameters["part"] !== part));
    known.set(part, summary);
    return summary;
  };
  const failed = (part: string): readonly string[] =>
    without(part)
      .checks.filter(({ holds }) => !holds)
      .map(({ what }) => what);

  it("passes all checks, and fails the checks of a part that was not measured", () => {
    expect(failed("nothing")).toEqual([]);
    expect(failed("causes")).toEqual([expect.stringContaining("without any cause of loss")]);
    expect(failed("live")).toHaveLength(4);
    expect(
      failed("live").every((what) => what.startsWith("live") || what.includes("hash chain")),
    ).toBe(true);
  });

  it("says which parts were simulated or replayed, and how much the result changes over the hops", () => {
    const { sentence, tables, figures } = without("nothing");
    expect(sentence).toContain("simulated rolling summary");
    expect(sentence).toContain("simulated pipeline");
    expect(sentence).toMatch(/changes by at most \.\d\d over the hops/);
    expect(figures["oursMovesBy"]).toBeGreaterThan(0);
    for (const { title } of tables) expect(title).toMatch(/simulated|replayed|agents: a script/);
  });
});

it("the model of an agent with instructions sees the current facts at every hop", async () => {
  const { values } = await measureInstructedChain(1, 20, 10);
  expect(values["recall"]).toEqual(Array(10).fill(1));
});

it("the plan names each cell once and has cells of every part", async () => {
  for (const profile of ["quick", "default", "full"] as const) {
    const ids = (await experiment.plan({ profile, seeds: 10, flags: {} })).cells.map(
      ({ id }) => id,
    );
    expect(new Set(ids).size).toBe(ids.length);
    for (const part of ["chain", "causes", "stitched", "live on"])
      expect(ids.some((id) => id.startsWith(part))).toBe(true);
  }
});
