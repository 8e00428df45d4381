/**
 * Tests the user simulator: the tables can meet its goals, users depend only on the seed and the
 * answers, and the labels match the words.
 */
import { hash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { loadScripts } from "../conversations/conversations.ts";
import type { UserSession } from "../conversations/script.ts";
import { runClosedLoop } from "../score/closed-loop.ts";
import { meets } from "../simulator/draw-places.ts";
import type { Errand, Wish } from "../simulator/goal.ts";
import { goalOf, simulatedScript } from "../simulator/user.ts";
import { goldDomains } from "../team/data/dialogue.ts";
import { findDataSource } from "../team/data/source.ts";
import { tables } from "./tables.ts";

const GOALS = 600;
const GOLDEN_DIALOGUES = 40;
/**
 * Changes whenever goals, sentences, tables or agents change. After a deliberate change, enter the
 * new value.
 */
const GOLDEN = "4dd0b80686f4c509";

const goals = Array.from({ length: GOALS }, (_, index) => goalOf(1, index + 1, tables));
const errands = goals.flatMap((goal) => goal.errands);
const loops = Array.from({ length: GOLDEN_DIALOGUES }, (_, index) =>
  runClosedLoop(simulatedScript(1, index + 1, tables), tables, "rules"),
);

const rowsOf = (domain: string) =>
  domain === "hotel" || domain === "restaurant" || domain === "attraction" ? tables[domain] : [];
const wished = (wishes: readonly Wish[], slot: string): string | undefined =>
  wishes.find((wish) => wish.slot === slot)?.value;

function trainsFor({ wishes }: Errand) {
  const [leaveAt, arriveBy] = [wished(wishes, "leaveAt"), wished(wishes, "arriveBy")];
  return tables.train.filter(
    (train) =>
      (["departure", "destination", "day"] as const).every(
        (slot) => train[slot] === wished(wishes, slot),
      ) &&
      (leaveAt === undefined || train.leaveAt >= leaveAt) &&
      (arriveBy === undefined || train.arriveBy <= arriveBy),
  );
}

describe("the goals of simulated users", () => {
  it("can all be met by the data in the tables", () => {
    for (const errand of errands) {
      if (errand.kind === "place") {
        const row = rowsOf(errand.domain).find(({ name }) => name === errand.witness);
        expect(row !== undefined && meets(row, errand.wishes), JSON.stringify(errand)).toBe(true);
      } else if (errand.kind === "train")
        expect(trainsFor(errand).map(({ trainID }) => trainID)).toContain(errand.witness);
      else if (errand.domain === "hospital")
        expect(tables.hospital.map(({ department }) => department)).toContain(errand.witness);
      else if (errand.domain === "taxi")
        expect(errand.ride?.from.name).not.toBe(errand.ride?.to.name);
    }
  });

  it("sometimes begin with an impossible wish, which can be replaced by a possible one", () => {
    const impossible = errands.filter((errand) => errand.impossible !== undefined);
    expect(impossible.length).toBeGreaterThan(40);
    for (const { domain, wishes, impossible: wish } of impossible) {
      if (wish === undefined) continue;
      const others = wishes.filter(({ slot }) => slot !== wish.slot);
      expect(others.length).toBe(wishes.length - 1);
      expect(rowsOf(domain).filter((row) => meets(row, [...others, wish]))).toEqual([]);
    }
  });

  it("have 0 to 7 switches of domain, and include every domain", () => {
    const counts = new Map<number, number>();
    for (const goal of goals)
      counts.set(goal.errands.length - 1, (counts.get(goal.errands.length - 1) ?? 0) + 1);
    expect([...counts.keys()].sort()).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
    for (const count of counts.values()) expect(count).toBeGreaterThan(GOALS / 60);
    for (const goal of goals) {
      for (const [at, errand] of goal.errands.entries())
        expect(errand.domain).not.toBe(goal.errands[at - 1]?.domain);
    }
    expect(new Set(errands.map(({ domain }) => domain)).size).toBe(7);
  });

  it("refer only to values of earlier requests", () => {
    let pointed = 0;
    for (const goal of goals) {
      const known = new Map<string, string>();
      for (const errand of goal.errands) {
        for (const { slot, value, like } of [...errand.wishes, ...errand.details]) {
          if (like === undefined) continue;
          pointed++;
          expect(known.get(`${like}.${slot === "arriveBy" ? "time" : slot}`)).toBe(value);
        }
        for (const { slot, value } of [...errand.wishes, ...errand.details])
          known.set(`${errand.domain}.${slot}`, value);
      }
    }
    expect(pointed).toBeGreaterThan(GOALS);
  });

  it("are the same for the same seed, and different for another seed", () => {
    expect(goalOf(1, 7, tables)).toEqual(goals[6]);
    expect(goalOf(2, 7, tables)).not.toEqual(goals[6]);
  });
});

/** Plays a session with the given answers, and repeats the last one. */
function play(session: UserSession, answers: readonly string[]): readonly string[] {
  const said: string[] = [];
  for (
    let turn = session.next(undefined);
    turn !== undefined;
    turn = session.next(answers[Math.min(said.length, answers.length) - 1])
  )
    said.push(turn.user);
  return said;
}

describe("a simulated user", () => {
  const answer = fc.oneof(
    fc.constantFrom(
      "For how many people?",
      "I found no hotel like that.",
      "How about Fern Lodge?",
      "Your table is booked, the reference is AB12CD34.",
      "Which part of town would you like?",
      "A blue volvo is on its way.",
      "TR1000 leaves alderbury at 05:00.",
    ),
    fc.string(),
  );

  it("ends its conversation whatever the answers are, and repeats itself for the same answers", () => {
    fc.assert(
      fc.property(
        fc.nat(500),
        fc.array(answer, { minLength: 1, maxLength: 12 }),
        (number, answers) => {
          const script = simulatedScript(3, number, tables);
          const said = play(script.begin(), answers);
          expect(said.length).toBeGreaterThan(0);
          expect(said.every((text) => text.trim() !== "")).toBe(true);
          expect(play(script.begin(), answers)).toEqual(said);
        },
      ),
      { numRuns: 60 },
    );
  });

  it("reacts to different answers with different sentences", () => {
    const script = simulatedScript(1, 3, tables);
    expect(play(script.begin(), ["Which part of town would you like?"])).not.toEqual(
      play(script.begin(), ["I found no hotel like that."]),
    );
  });

  it("leaves no brackets, double spaces or other traces of the sentence patterns, and rarely repeats itself", () => {
    const texts = loops.flatMap(({ dialogue }) => dialogue.turns.map(({ user }) => user));
    expect(texts.filter((text) => /[{}()|]| {2}|undefined|,\S/.test(text))).toEqual([]);
    // Sentences rarely repeat.
    expect(new Set(texts).size).toBeGreaterThan(texts.length * 0.8);
  });

  it("has labels that match its sentences and its goal", () => {
    for (const [index, { dialogue }] of loops.entries()) {
      let before: Readonly<Record<string, string>> = {};
      for (const { gold } of dialogue.turns) {
        for (const slot of Object.keys(before)) expect(gold.state).toHaveProperty([slot]);
        for (const act of gold.userActs) {
          if (act.intent === "inform" && act.slot !== "none")
            expect(gold.state[`${act.domain}.${act.slot}`]).toBe(act.value);
        }
        before = gold.state;
      }
      const domains = new Set(dialogue.turns.flatMap((turn) => goldDomains(turn)));
      expect(domains).toEqual(new Set((goals[index]?.errands ?? []).map(({ domain }) => domain)));
    }
  });

  it("says the same on every machine for seed 1", () => {
    const texts = loops.map(({ dialogue }) => JSON.stringify(dialogue)).join("\n");
    expect(hash("sha256", texts, "hex").slice(0, 16)).toBe(GOLDEN);
  });
});

const recorded = findDataSource();

describe.skipIf(recorded.kind === "simulated")(
  "the simulator compared with the recordings (skipped without recordings)",
  () => {
    it("shares no long sentence and no name of a place with them", () => {
      if (recorded.kind !== "multiwoz21") return;
      const plain = (text: string): string =>
        text
          .toLowerCase()
          .replace(/[^a-z0-9]+/g, " ")
          .trim();
      const theirs = new Set(
        loadScripts(recorded).flatMap((script) =>
          script
            .begin()
            .dialogue()
            .turns.flatMap(({ user, system = "" }) => [plain(user), plain(system)]),
        ),
      );
      // Shorter sentences ("Thank you, bye.") are common to everyone.
      const ours = loops
        .flatMap(({ dialogue }) => dialogue.turns.map(({ user }) => plain(user)))
        .filter((text) => text.split(" ").length >= 8);
      expect(ours.length).toBeGreaterThan(150);
      expect(ours.filter((text) => theirs.has(text))).toEqual([]);
      const names = readdirSync(join(recorded.folder, "db"))
        .filter((file) => /^(?:hotel|restaurant|attraction)_db\.json$/.test(file))
        .flatMap((file) =>
          (
            JSON.parse(readFileSync(join(recorded.folder, "db", file), "utf8")) as {
              name: string;
            }[]
          ).map(({ name }) => name),
        );
      expect(names.length).toBeGreaterThan(200);
      const town = [...tables.hotel, ...tables.restaurant, ...tables.attraction].map(
        ({ name }) => name,
      );
      expect(town.filter((name) => names.includes(name))).toEqual([]);
    });
  },
);
