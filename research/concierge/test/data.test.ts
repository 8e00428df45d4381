/**
 * Tests the data: which source is found, which lines the parser refuses, and that `stripLabels`
 * removes all labels.
 */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { loadScripts, SIMULATED_DIALOGUES_DEFAULT } from "../conversations/conversations.ts";
import { parseDialogues } from "../conversations/multiwoz.ts";
import { type Dialogue, stripLabels } from "../team/data/dialogue.ts";
import { DATA_VARIABLE, DataMissingError, findDataSource } from "../team/data/source.ts";
import { DataFormatError } from "../team/data/tables.ts";
import { EXAMPLES } from "../team/routing/examples.ts";

describe("the source of conversations", () => {
  const nowhere = { TRIAD_DATA_DIR: "/no/such/folder" };

  it("is the simulator if TRIAD_DATA_DIR contains no data, with a note", () => {
    expect(findDataSource(nowhere)).toEqual({
      kind: "simulated",
      note: expect.stringContaining("TRIAD_DATA_DIR"),
    });
  });

  it("is the requested one, or an error if that is missing or unknown", () => {
    expect(findDataSource({ ...nowhere, [DATA_VARIABLE]: "simulated" })).toEqual({
      kind: "simulated",
    });
    expect(() => findDataSource({ ...nowhere, [DATA_VARIABLE]: "multiwoz" })).toThrow(
      DataMissingError,
    );
    expect(() => findDataSource({ ...nowhere, [DATA_VARIABLE]: "other" })).toThrow(
      DataMissingError,
    );
  });

  it("has 300 simulated conversations by default, and more on request", () => {
    expect(SIMULATED_DIALOGUES_DEFAULT).toBeGreaterThanOrEqual(300);
    expect(loadScripts({ kind: "simulated" }).length).toBe(SIMULATED_DIALOGUES_DEFAULT);
    const many = loadScripts({ kind: "simulated" }, { most: 5_000, seed: 9 });
    expect(new Set(many.map(({ id }) => id)).size).toBe(5_000);
  });
});

describe("stripLabels", () => {
  const act = fc.record({
    domain: fc.constant("hotel" as const),
    intent: fc.constant("inform"),
    slot: fc.string(),
    value: fc.string().map((text) => `GOLD ${text}`),
  });
  const gold = fc.record({
    userActs: fc.array(act),
    systemActs: fc.array(act),
    state: fc.dictionary(
      fc.string(),
      fc.string().map((text) => `GOLD ${text}`),
    ),
  });
  const turn = fc.record(
    { user: fc.string(), system: fc.string(), gold },
    { requiredKeys: ["user", "gold"] },
  );

  it("keeps only the texts of a conversation and removes all labels, also unknown ones", () => {
    fc.assert(
      fc.property(fc.string(), fc.array(turn), fc.string(), (id, turns, later) => {
        const dialogue = {
          id,
          turns: turns.map((entry) => ({ ...entry, laterLabel: `GOLD ${later}` })),
          laterLabel: `GOLD ${later}`,
        } as unknown as Dialogue;
        const plain = stripLabels(dialogue);
        expect(Object.keys(plain).sort()).toEqual(["id", "turns"]);
        for (const entry of plain.turns)
          for (const key of Object.keys(entry)) expect(["user", "system"]).toContain(key);
        expect(plain.turns.map(({ user }) => user)).toEqual(turns.map(({ user }) => user));
        const words = new Set(turns.flatMap(({ user, system }) => [user, system ?? ""]));
        if (![...words, id].some((text) => text.includes("GOLD")))
          expect(JSON.stringify(plain)).not.toContain("GOLD");
      }),
    );
  });
});

describe("parseDialogues", () => {
  const line = {
    id: "A",
    turns: [
      { s: "U", t: "hello", a: { "Hotel-Inform": [["Area", "east"]] } },
      { s: "S", t: "hi", a: {}, st: { "hotel.area": "east" } },
    ],
  };

  it("parses a line of JSON", () => {
    const [dialogue] = parseDialogues(`${JSON.stringify(line)}\n`, "x.jsonl");
    expect(dialogue?.turns[0]?.gold).toEqual({
      userActs: [{ domain: "hotel", intent: "inform", slot: "area", value: "east" }],
      systemActs: [],
      state: { "hotel.area": "east" },
    });
  });

  it.each([
    ["not JSON", "{"],
    [
      "an act with an unknown domain",
      JSON.stringify({
        ...line,
        turns: [{ s: "U", t: "x", a: { "Bus-Inform": [["Area", "east"]] } }],
      }),
    ],
    ["a text that is a number", JSON.stringify({ ...line, turns: [{ s: "U", t: 3, a: {} }] })],
    ["a system turn at the start", JSON.stringify({ ...line, turns: [{ s: "S", t: "x", a: {} }] })],
    ["a line without turns", JSON.stringify({ id: "A" })],
  ])("refuses %s with the number of the line", (_name, content) => {
    expect(() => parseDialogues(`\n${content}`, "x.jsonl")).toThrow(DataFormatError);
    expect(() => parseDialogues(`\n${content}`, "x.jsonl")).toThrow(/x\.jsonl:2/);
  });
});

describe("the routing examples", () => {
  it("are twelve to sixteen different sentences per agent", () => {
    for (const sentences of Object.values(EXAMPLES)) {
      expect(new Set(sentences).size).toBe(sentences.length);
      expect(sentences.length).toBeGreaterThanOrEqual(12);
      expect(sentences.length).toBeLessThanOrEqual(16);
    }
  });
});
