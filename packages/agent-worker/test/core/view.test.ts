/** Views: facts come before text, budgets are kept, and everything that is left out is counted. */
import { TriadError } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  buildView,
  countTokens,
  parseTemplate,
  renderPrompt,
  type ViewEvent,
  type ViewFact,
  type ViewInput,
} from "../../src/index.ts";

const fact = (name: string, value: ViewFact["value"], setBy = 0): ViewFact => ({
  name,
  value,
  setBy,
});
const said = (seq: number, text: string, facts: ViewEvent["facts"] = {}): ViewEvent => ({
  seq,
  by: "agent",
  text,
  facts,
});
const inputOf = (more: Partial<ViewInput>): ViewInput => ({
  facts: [],
  events: [],
  eventsElsewhere: 0,
  query: "",
  factTokens: 512,
  textTokens: 128,
  ...more,
});

const word = fc.constantFrom(
  "north",
  "south",
  "cheap",
  "hotel",
  "train",
  "tuesday",
  "four",
  "people",
  "acorn",
  "wifi",
  "ely",
  "dear",
);
const sentence = fc.array(word, { minLength: 1, maxLength: 12 }).map((words) => words.join(" "));
const anyFacts = fc.uniqueArray(
  fc.tuple(
    fc.string({ minLength: 1, maxLength: 20 }),
    fc.oneof(sentence, fc.integer(), fc.boolean()),
    fc.nat(50),
  ),
  {
    selector: ([name]) => name,
    maxLength: 60,
  },
);
const anyEvents = fc
  .array(sentence, { maxLength: 40 })
  .map((texts) => texts.map((text, i) => said(i + 1, text)));

describe("the facts in a view", () => {
  test("are all shown if they fit", () => {
    const view = buildView(inputOf({ facts: [fact("area", "north"), fact("people", 4)] }));
    expect(view.facts).toBe('{"area":"north","people":4}');
    expect(view.report).toMatchObject({ factsShown: 2, factsLeftOut: 0 });
  });

  test("beyond the budget are the newest ones, with a note that counts and names the others", () => {
    const facts = Array.from({ length: 40 }, (_, i) =>
      fact(`fact-${i}`, `value number ${i} of the conversation`, i),
    );
    const view = buildView(inputOf({ facts, factTokens: 200 }));
    expect(view.report.factsLeftOut).toBeGreaterThan(0);
    const [object = "", note = ""] = view.facts.split("\n");
    const shown = Object.keys(JSON.parse(object) as object);
    expect(shown.at(-1)).toBe("fact-39");
    expect(shown.length).toBe(view.report.factsShown);
    expect(note).toContain(`(${view.report.factsLeftOut} more facts not shown: fact-`);
    expect(view.factsLeftOut).not.toContain("fact-39");
  });

  test("beyond the budget include old ones that match the input", () => {
    const facts = [
      fact("hotel-area", "north", 1),
      fact("train-leaveAt", "9:15", 2),
      ...Array.from({ length: 60 }, (_, i) =>
        fact(`guest-${i}`, `wish number ${i} of somebody else`, i + 3),
      ),
    ];
    const shownTo = (query: string): readonly string[] => {
      const view = buildView(inputOf({ facts, query, factTokens: 200 }));
      return Object.keys(JSON.parse(view.facts.split("\n")[0] ?? "") as object);
    };
    expect(shownTo("Which hotel did I ask for?")).toEqual(
      expect.arrayContaining(["hotel-area", "guest-59"]),
    );
    expect(shownTo("Which hotel did I ask for?")).not.toContain("train-leaveAt");
    expect(shownTo("When does my train leave?")).toEqual(
      expect.arrayContaining(["train-leaveAt", "guest-59"]),
    );
    // However many facts match the input, half of the budget is for the newest ones.
    const crowd = buildView(
      inputOf({
        facts: [...facts, fact("last", "word", 99)],
        query: "somebody else",
        factTokens: 200,
      }),
    );
    expect(crowd.facts).toContain('"last":"word"');
  });

  test("are either shown or listed as left out, as valid JSON and within the budget", () => {
    fc.assert(
      fc.property(anyFacts, fc.integer({ min: 60, max: 600 }), (list, factTokens) => {
        const facts = list.map(([name, value, setBy]) => fact(name, value, setBy));
        const view = buildView(inputOf({ facts, factTokens }));
        const shown = Object.keys(JSON.parse(view.facts.split("\n(")[0] ?? "") as object);
        expect([...shown, ...view.factsLeftOut].sort()).toEqual(
          facts.map(({ name }) => name).sort(),
        );
        expect(countTokens(view.facts)).toBeLessThanOrEqual(factTokens);
        expect(view.report.factTokens).toBe(countTokens(view.facts));
      }),
    );
  });

  test("don't depend on the length of the conversation", () => {
    fc.assert(
      fc.property(anyFacts, anyEvents, (list, events) => {
        const facts = list.map(([name, value, setBy]) => fact(name, value, setBy));
        expect(buildView(inputOf({ facts, events })).facts).toBe(
          buildView(inputOf({ facts })).facts,
        );
      }),
    );
  });
});

describe("the text in a view", () => {
  test("consists first of events that cover the most facts per token, then of those that match the input", () => {
    const facts = [fact("area", "north"), fact("price", "cheap"), fact("day", "tuesday")];
    const events = [
      said(1, "we talked about the weather and many other things for quite a while"),
      said(2, "cheap and north"),
      said(3, "north, I said, and that was really all that I said about it"),
      said(4, "on tuesday"),
      said(5, "parking is free"),
      said(6, "goodbye for now and thank you for everything"),
    ];
    const view = buildView(inputOf({ facts, events, query: "is there parking", textTokens: 17 }));
    expect(view.transcript).toBe(
      "agent: cheap and north\nagent: on tuesday\nagent: parking is free",
    );
    expect(view.report).toMatchObject({ eventsShown: 3, eventsLeftOut: 3 });
  });

  test("can include an event because it set a fact that its text does not mention", () => {
    const facts = [fact("booked", true), fact("area", "north")];
    const events = [
      said(1, "done", { booked: true }),
      said(2, "nothing in particular was done"),
      said(3, "done", { booked: false }),
    ];
    expect(buildView(inputOf({ facts, events, textTokens: 6 })).transcript).toBe("agent: done");
    expect(
      buildView(inputOf({ facts, events: events.slice(1), textTokens: 5 })).report.eventsShown,
    ).toBe(1);
  });

  test("includes the newer of two events that cover the same fact", () => {
    const events = [said(1, "north side"), said(2, "north part")];
    expect(
      buildView(inputOf({ facts: [fact("area", "north")], events, textTokens: 5 })).transcript,
    ).toBe("agent: north part");
  });

  test("is the same as with a simple implementation of the selection", () => {
    fc.assert(
      fc.property(
        anyEvents,
        fc.array(word, { maxLength: 6 }),
        fc.integer({ min: 0, max: 80 }),
        (events, values, textTokens) => {
          const facts = values.map((value, i) => fact(`f${i}`, value));
          const view = buildView(inputOf({ facts, events, textTokens }));
          expect(view.transcript).toBe(plainCover(events, values, textTokens));
        },
      ),
    );
  });

  test("stays within the budget, and shown and omitted events add up to all", () => {
    fc.assert(
      fc.property(
        anyFacts,
        anyEvents,
        sentence,
        fc.nat(200),
        fc.nat(1000),
        (list, events, query, textTokens, eventsElsewhere) => {
          const facts = list.map(([name, value, setBy]) => fact(name, value, setBy));
          const { report, transcript } = buildView(
            inputOf({ facts, events, query, textTokens, eventsElsewhere }),
          );
          expect(countTokens(transcript)).toBeLessThanOrEqual(textTokens);
          expect(report.eventsShown + report.eventsLeftOut).toBe(events.length + eventsElsewhere);
        },
      ),
    );
  });
});

/**
 * Covers the facts first, then adds the newest events that fit. The query is empty, so all scores
 * are 0.
 */
function plainCover(
  events: readonly ViewEvent[],
  values: readonly string[],
  budget: number,
): string {
  const left = new Set(events);
  const covered = new Set<number>();
  const shown: ViewEvent[] = [];
  let room = budget;
  const cost = (event: ViewEvent): number => countTokens(`agent: ${event.text}\n`);
  const fresh = (event: ViewEvent): number[] =>
    values.flatMap((value, i) =>
      !covered.has(i) && event.text.split(" ").includes(value) ? [i] : [],
    );
  for (;;) {
    const fitting = [...left].filter((event) => cost(event) <= room && fresh(event).length > 0);
    const gain = (event: ViewEvent): number =>
      fresh(event).length / cost(event) - 1e-5 * (events.length - event.seq);
    const best = fitting.reduce<ViewEvent | undefined>(
      (a, b) => (a === undefined || gain(b) > gain(a) ? b : a),
      undefined,
    );
    if (best === undefined) break;
    for (const i of fresh(best)) covered.add(i);
    shown.push(best);
    left.delete(best);
    room -= cost(best);
  }
  for (const event of [...left].reverse()) {
    if (cost(event) > room) continue;
    shown.push(event);
    room -= cost(event);
  }
  return shown
    .sort((a, b) => a.seq - b.seq)
    .map((event) => `agent: ${event.text}`)
    .join("\n");
}

describe("a prompt that is rendered from a view", () => {
  const view = buildView(inputOf({ facts: [fact("area", "north")], events: [said(1, "hello")] }));
  const prompt = (text: string, values = {}, tokensMax = 1_000, from = view) =>
    renderPrompt(parseTemplate(text), from, values, tokensMax);
  const codeOf = (run: () => unknown): string => {
    try {
      run();
    } catch (error) {
      if (error instanceof TriadError) return error.code;
    }
    return "none";
  };

  test("contains the slots of the view and of the step", () => {
    expect(
      prompt("{{facts:json}} {{transcript:text}} {{input:text:required}}", { input: "go" }).text,
    ).toBe('{"area":"north"} agent: hello go');
  });

  test("prefers a value of the step to one of the view", () => {
    expect(prompt("{{facts:json}}", { facts: { only: 1 } }).text).toBe('{"only":1}');
  });

  test("reports as left out what the template does not show", () => {
    expect(prompt("{{transcript:text}}").report).toMatchObject({
      factsShown: 0,
      factsLeftOut: 1,
      eventsShown: 1,
      eventsLeftOut: 0,
    });
  });

  test("fails with TRIAD_VIEW_BUDGET if a required slot does not fit, and shortens an optional one with a note", () => {
    const long = "word ".repeat(200);
    expect(codeOf(() => prompt("{{input:text:required}}", { input: long }, 50))).toBe(
      "TRIAD_VIEW_BUDGET",
    );
    const cut = prompt("{{input:text}}", { input: long }, 50).text;
    expect(cut).toMatch(/^word .* tokens left out\]$/);
    expect(countTokens(cut)).toBeLessThanOrEqual(50);
  });

  test("fails with TRIAD_VIEW_BUDGET if required facts are left out, but not for optional ones", () => {
    const facts = Array.from({ length: 50 }, (_, i) =>
      fact(`f${i}`, `a value of some length ${i}`, i),
    );
    const short = buildView(inputOf({ facts, factTokens: 100 }));
    expect(codeOf(() => prompt("{{facts:json:required}}", {}, 1_000, short))).toBe(
      "TRIAD_VIEW_BUDGET",
    );
    expect(prompt("{{facts:json}}", {}, 1_000, short).report.factsLeftOut).toBeGreaterThan(0);
  });
});
