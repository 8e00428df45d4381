/**
 * Draws schemas with defaults, transforms and async refinements, and jobs with waits, lost workers,
 * hand-offs and undos. Each start must get the value of the first. `SEED=7` draws other ones.
 */

import { randomUUID } from "node:crypto";
import { defineTeam } from "@triad/agent-worker";
import { beforeEach, expect, it } from "vitest";
import { z } from "zod";
import { defineAgent, NonRetryableError } from "../../packages/agent-worker/src/index.ts";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { oneOf, type Random, randomOf } from "./random-program.ts";
import { drawCache, SmallCluster } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

const FIRST_SEED = Number(process.env["SEED"] ?? 1) * 1_000;
const JOBS = 150;

/** A schema, and a function that draws inputs for it. `undefined` leaves a field out. */
type Drawn = readonly [schema: z.ZodType, drawInput: () => unknown];

/** @param isFresh false once the task has used its input, as when a date has passed */
function drawSchema(random: Random, depth: number, isFresh: () => boolean): Drawn {
  const inner = (): Drawn => drawSchema(random, depth - 1, isFresh);
  const text = (): string => "text ".repeat(oneOf(random, [1, 30])) + random();
  const maybe = (value: unknown): unknown => (random() < 0.3 ? value : undefined);
  const leaves: (() => Drawn)[] = [
    () => [z.string().trim(), text],
    () => [z.string().default(() => randomUUID()), () => maybe(text())],
    () => [z.date().default(() => new Date(Math.random() * 1e12)), () => undefined],
    () => [z.iso.date().transform((day) => new Date(day)), () => "2027-03-04"],
    () => [z.number().transform((n) => BigInt(Math.round(n * Math.random()))), () => 1e9],
    () => [z.number().optional().nullable(), () => maybe(null)],
    () => [z.string().refine(async () => isFresh()), text],
    () => [z.number().catch(() => Math.random()), text],
  ];
  const drawObject = (): Drawn => {
    const fields = ["a", "default", "title"].map((name) => [name, ...inner()] as const);
    return [
      z.object(Object.fromEntries(fields.map(([name, schema]) => [name, schema]))),
      () => Object.fromEntries(fields.toReversed().map(([name, , draw]) => [name, draw()])),
    ];
  };
  const wrap = (change: (schema: z.ZodType) => z.ZodType, count?: number) => (): Drawn => {
    const [schema, draw] = drawObject();
    return [change(schema), count === undefined ? draw : () => Array.from({ length: count }, draw)];
  };
  const branches: (() => Drawn)[] = [
    drawObject,
    wrap((one) => z.array(one), 3),
    wrap((one) => z.array(one).transform((all) => new Set(all.toReversed())), 2),
    wrap((one) => one.transform((value) => new Map(Object.entries(Object(value))))),
    wrap((one) => one.transform(async (value) => ({ value, id: randomUUID(), none: undefined }))),
    wrap((one) => one.refine(async () => isFresh())),
  ];
  const isBranch = depth === 3 || (depth > 0 && random() < 0.5);
  return oneOf(random, isBranch ? branches : leaves)();
}

async function play(seed: number): Promise<{ starts: number; undos: number }> {
  const random = randomOf(seed);
  const seen: unknown[] = [];
  let undos = 0;
  const [input, drawInput] = drawSchema(random, 3, () => seen.length === 0);
  const plan = Array.from({ length: 3 }, () =>
    Array.from({ length: 3 }, () => oneOf(random, ["write", "sleep", "ask"])),
  );
  const fails = random() < 0.5;

  const job = defineAgent({
    name: "job",
    input,
    async step(turn, value) {
      for (const [n, part] of ["write", ...plan[turn.step - 1]!].entries()) {
        if (part === "sleep") await turn.sleep("1h");
        else if (part === "ask") await turn.ask(`Go on after ${n}?`);
        else await turn.effect("write", n, () => seen.push(value), { undo: () => undos++ });
        seen.push(value);
      }
      if (turn.step < plan.length) return turn.handoff({ to: "job" });
      if (fails) throw new NonRetryableError("out of stock");
      return turn.finish();
    },
  });
  const cluster = new SmallCluster(
    defineTeam({ name: "shop", agents: [job] }),
    undefined,
    drawCache(seed),
  );
  let starts = 0;
  let losses = 0;
  cluster.versionOf = () => String(starts++ % oneOf(random, [1, 3])).padStart(4, "0");
  cluster.onCommand = () => {
    if (random() < 0.1 && losses++ < 4) cluster.lose();
  };
  cluster.open("t", JSON.stringify(drawInput()));
  await cluster.settle("t", () => {
    const [question] = cluster.questions();
    expect(question?.text ?? "Go on", `seed ${seed}`).toMatch(/^Go on/);
    if (question !== undefined) cluster.answer(question, '"yes"');
    return question !== undefined;
  });

  const { error } = cluster.task("t");
  expect(error?.message, `seed ${seed}`).toBe(fails ? "out of stock" : undefined);
  for (const value of seen) expect(value, `seed ${seed}`).toStrictEqual(seen[0]);
  return { starts, undos };
}

it("each start and each undo gets the same value", { timeout: 240_000 }, async () => {
  const total = { starts: 0, undos: 0 };
  for (let seed = FIRST_SEED; seed < FIRST_SEED + JOBS; seed++) {
    const { starts, undos } = await play(seed);
    total.starts += starts;
    total.undos += undos;
  }
  expect(total.starts).toBeGreaterThan(5 * JOBS);
  expect(total.undos).toBeGreaterThan(JOBS);
});
