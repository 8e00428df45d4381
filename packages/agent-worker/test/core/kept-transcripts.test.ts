/**
 * Cached transcripts: partial dispatches give the same as complete ones, and events that do not
 * link are never shown.
 */
import {
  type DispatchBody,
  type FactsDelta,
  type Json,
  limits,
  type TranscriptEvent,
} from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { KeptTranscripts } from "../../src/core/index.ts";
import { chainOf } from "../support/make.ts";

const HEAD = {
  no: 1,
  fence: 1,
  task: "t",
  step: 1,
  member: 0,
  attempt: 1,
  start: 1,
  alone: false,
  conversation: "c",
  agent: "a",
};

/** The facts after these events, merged as the coordinators do, oldest first. */
function factsAfter(events: readonly TranscriptEvent[]): FactsDelta {
  const facts: Record<string, Json> = {};
  for (const { facts: set } of events) {
    for (const name of Object.keys(set).sort()) {
      delete facts[name];
      if (set[name] !== null) facts[name] = set[name] as Json;
    }
  }
  return facts;
}

function bodyOf(
  chain: readonly TranscriptEvent[],
  since: number,
  events: readonly TranscriptEvent[],
): DispatchBody {
  const facts = since === 0 ? factsAfter(chain) : {};
  const rest = { input: "", requires: {}, context: new Uint8Array(0), ensemble: false };
  return {
    ...rest,
    since,
    facts,
    events: structuredClone(events) as TranscriptEvent[],
    eventsTotal: chain.length,
    root: chain.at(-1)?.id ?? "",
  };
}
const wholeOf = (chain: readonly TranscriptEvent[]): DispatchBody =>
  bodyOf(chain, 0, lastOf(chain));
const newsOf = (chain: readonly TranscriptEvent[], since: number): DispatchBody =>
  bodyOf(chain, since, chain.slice(since));

/** The dispatcher's rule for the events of a complete dispatch. */
function lastOf(chain: readonly TranscriptEvent[]): readonly TranscriptEvent[] {
  let bytes = 0;
  const last: TranscriptEvent[] = [];
  for (const event of chain.toReversed().slice(0, limits.DISPATCH_EVENTS_MAX)) {
    bytes += 300 + event.text.length * 2 + JSON.stringify(event.facts).length;
    if (bytes > limits.DISPATCH_TRANSCRIPT_BYTES_MAX && last.length > 0) break;
    last.unshift(event);
  }
  return last;
}

const line = fc.record({
  by: fc.constantFrom("a", "b"),
  text: fc.oneof({ weight: 4, arbitrary: fc.string() }, fc.constant("long".repeat(4_000))),
  facts: fc.dictionary(
    fc.constantFrom("x", "y", "z"),
    fc.oneof(fc.constant(null), fc.nat(), fc.constant(["list"])),
  ),
});
const chain = fc.array(line, { minLength: 1, maxLength: 60 }).map(chainOf);

describe("the cached transcripts of a thread", () => {
  test("give the same events and facts for a partial dispatch as for a complete one", () => {
    fc.assert(
      fc.property(
        chain,
        fc.array(fc.nat({ max: 8 }), { maxLength: 20 }),
        fc.nat({ max: 3 }),
        (all, steps, behind) => {
          const kept = new KeptTranscripts();
          let at = 1;
          expect(kept.complete(HEAD, wholeOf(all.slice(0, at)))?.events).toEqual(all.slice(0, 1));
          for (const step of steps) {
            const next = Math.min(all.length, at + step);
            // A leader may assume less than the thread has cached, but never more.
            const got = kept.complete(HEAD, newsOf(all.slice(0, next), Math.max(1, at - behind)));
            expect(got).toEqual(new KeptTranscripts().complete(HEAD, wholeOf(all.slice(0, next))));
            expect(Object.entries(got?.facts ?? {})).toEqual(
              Object.entries(factsAfter(all.slice(0, next))),
            );
            at = next;
          }
        },
      ),
    );
  });

  test("reject a partial dispatch that is missing, unlinked or incomplete, and then need a complete one", () => {
    const all = chainOf(
      Array.from({ length: 6 }, (_, i) => ({ by: "a", text: `${i}`, facts: { n: i } })),
    );
    const other = chainOf(Array.from({ length: 6 }, (_, i) => ({ by: "b", text: `${i}` })));
    const news = newsOf(all, 3);
    const wrong: readonly DispatchBody[] = [
      newsOf(all, 4),
      newsOf(other, 3),
      { ...news, events: news.events.slice(1) },
      { ...news, events: news.events.slice(0, 2) },
      { ...news, events: [] },
      { ...news, root: "x" },
      { ...news, eventsTotal: 7 },
    ];
    expect(new KeptTranscripts().complete(HEAD, news)).toBeUndefined();
    for (const body of wrong) {
      const kept = new KeptTranscripts();
      kept.complete(HEAD, wholeOf(all.slice(0, 3)));
      expect(kept.complete({ ...HEAD, conversation: "another" }, news)).toBeUndefined();
      expect(kept.complete({ ...HEAD, agent: "another" }, news)).toBeUndefined();
      expect(kept.complete(HEAD, body)).toBeUndefined();
      expect(kept.complete(HEAD, news)).toBeUndefined();
      expect(kept.complete(HEAD, wholeOf(all))?.facts).toEqual({ n: 5 });
    }
  });

  test("stay within their size limit by removing the least recently used conversation", () => {
    const all = chainOf(
      Array.from({ length: 4 }, (_, i) => ({ by: "a", text: "x".repeat(1_000), facts: { n: i } })),
    );
    const kept = new KeptTranscripts(20_000);
    for (let c = 0; c < 10; c++)
      kept.complete({ ...HEAD, conversation: `c${c}` }, wholeOf(all.slice(0, 3)));
    expect(kept.bytes).toBeLessThanOrEqual(20_000);
    expect(kept.complete({ ...HEAD, conversation: "c0" }, newsOf(all, 3))).toBeUndefined();
    expect(kept.complete({ ...HEAD, conversation: "c9" }, newsOf(all, 3))?.facts).toEqual({ n: 3 });
  });

  test("can't be changed by a step", () => {
    const kept = new KeptTranscripts();
    const all = chainOf([
      { by: "a", text: "", facts: { list: ["a"] } },
      { by: "a", text: "", facts: { more: { x: 1 } } },
    ]);
    const got = kept.complete(HEAD, wholeOf(all.slice(0, 1)));
    expect(() => ((got?.facts["list"] ?? []) as string[]).push("b")).toThrow(TypeError);
    const next = kept.complete(HEAD, newsOf(all, 1));
    expect(() => Object.assign(next?.events[1]?.facts["more"] ?? {}, { x: 2 })).toThrow(TypeError);
    (next?.events as TranscriptEvent[]).length = 0;
    expect(kept.complete(HEAD, newsOf(all, 1))?.events).toHaveLength(2);
  });
});
