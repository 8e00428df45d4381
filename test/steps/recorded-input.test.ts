/** A typed input is parsed once, and every later start of the task gets that value. */

import { randomBytes, randomUUID } from "node:crypto";
import { defineTeam } from "@triad/agent-worker";
import type { Command } from "@triad/protocol";
import { beforeEach, describe, expect, it } from "vitest";
import { z } from "zod";
import type { AnswerSchema } from "../../packages/agent-worker/src/authoring/turn.ts";
import { defineAgent, type StepResult, type Turn } from "../../packages/agent-worker/src/index.ts";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { SmallCluster } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

type Schema = AnswerSchema<unknown>;
type Code = (turn: Turn, input: unknown) => Promise<StepResult>;

const TASK = "t";
const id = z.string().default(() => randomUUID());

const orderAndWait: Code = async (turn) => {
  await turn.effect("create", {}, () => "created", { undo: () => undefined });
  await turn.waitFor("packed");
  await turn.waitFor("delivered");
  return turn.finish({ output: "done" });
};

/** One task of one agent, whose schema can be deployed anew. */
class Job {
  /** What each start has got. */
  readonly seen: unknown[] = [];
  readonly cluster: SmallCluster;
  private code: Code;
  private versions = 0;

  constructor(schema: Schema, code: Code = orderAndWait) {
    this.code = code;
    this.cluster = new SmallCluster(this.createTeam(schema));
    this.cluster.versionOf = () => String(this.versions).padStart(4, "0");
  }

  /** The task's status, or the text of its stop. */
  get state(): string {
    return this.cluster.questions()[0]?.text ?? this.cluster.task(TASK).status;
  }

  async begin(input: unknown): Promise<this> {
    this.cluster.open(TASK, typeof input === "string" ? input : JSON.stringify(input));
    await this.cluster.rest();
    return this;
  }

  deploy(schema: Schema, code: Code = this.code): void {
    this.versions++;
    this.code = code;
    this.cluster.deployed = this.createTeam(schema);
  }

  async signal(...names: readonly string[]): Promise<string> {
    for (const name of names) {
      this.cluster.signal(name);
      await this.cluster.rest();
    }
    return this.state;
  }

  async answer(answer: string): Promise<string> {
    this.cluster.answer(this.cluster.questions()[0]!, JSON.stringify(answer));
    await this.cluster.rest();
    return this.state;
  }

  async cancel(): Promise<string> {
    this.cluster.apply({ type: "EndTask", task: TASK, status: "cancelled", assign: [] });
    await this.cluster.settle(TASK);
    return this.state;
  }

  private createTeam(input: Schema) {
    const step: Code = (turn, value) => {
      this.seen.push(value);
      return this.code(turn, value);
    };
    return defineTeam({
      name: "shop",
      agents: [defineAgent({ name: "job", input, step })],
    });
  }
}

/** A Standard Schema without a JSON Schema. */
const opaque = (schema: z.ZodType): Schema => ({
  "~standard": { version: 1, vendor: "other", validate: schema["~standard"].validate },
});

/** Accepts its input only once, like a date that must be in the future. */
function onlyOnce(): z.ZodString {
  let calls = 0;
  return z.string().refine(async () => ++calls === 1, "must be in the future");
}

describe("every start gets the same value", () => {
  it.each<[string, z.ZodType, unknown]>([
    ["a default", z.object({ id }), {}],
    ["a refinement", z.object({ at: onlyOnce() }), { at: "soon" }],
    ["the clock", z.object({ at: z.date().default(() => new Date(Math.random() * 1e12)) }), {}],
    ["rows with defaults", z.array(z.object({ id, n: z.number() })), [{ n: 1 }, { n: 2 }]],
    ["a text", z.string().transform((text) => text + randomUUID()), "order 7"],
    ["no value", z.unknown().transform(() => undefined), "order 7"],
    [
      "a transform of the whole input",
      z.object({ id }).transform((order) => new Map([[new Set([1n]), { order, none: undefined }]])),
      {},
    ],
  ])("with %s", async (_name, schema, input) => {
    const job = await new Job(schema).begin(input);
    expect(await job.signal("packed", "delivered")).toBe("completed");
    expect(job.seen).toStrictEqual([job.seen[0], job.seen[0], job.seen[0]]);
    expect(job.cluster.warnings).toEqual([]);
  });

  it("although the step changes it, and with the schema's order of fields", async () => {
    const texts: string[] = [];
    const schema = z.object({ a: z.array(z.number()), b: z.array(z.number()).default([]) });
    const job = new Job(schema, (turn, input) => {
      texts.push(JSON.stringify(input));
      for (const list of Object.values(Object(input))) (list as number[]).push(9);
      return orderAndWait(turn, input);
    });
    await (await job.begin({ x: 0, a: [1] })).signal("packed");
    expect(texts).toEqual(['{"a":[1],"b":[]}', '{"a":[1],"b":[]}']);
  });

  it("in a new attempt, and after a hand-off to the same agent", async () => {
    const job = new Job(z.object({ id, at: onlyOnce() }), async (turn) => {
      if (turn.step === 1 && turn.attempt === 1) throw new Error("a bug");
      return turn.step < 4 ? turn.handoff({ to: "job" }) : turn.finish();
    });
    await job.begin({ at: "soon" });
    await job.cluster.settle(TASK);
    expect(job.state).toBe("completed");
    expect(job.seen).toEqual(Array(5).fill(job.seen[0]));
  });

  it("from the next start on, in a task that began without a record", async () => {
    const job = new Job(z.object({ id }));
    const agents = [defineAgent({ name: "job", step: (turn) => orderAndWait(turn, undefined) })];
    job.cluster.deployed = defineTeam({ name: "shop", agents });
    await job.begin({});
    job.deploy(z.object({ id }));
    expect(await job.signal("packed", "delivered")).toBe("completed");
    expect(job.seen).toEqual([job.seen[0], job.seen[0]]);
  });
});

it("a task that has paid with an unrecorded default completes", async () => {
  const schema = z.object({ id });
  let charges = 0;
  const pay: Code = async (turn, input) => {
    await turn.effect("charge", input, () => ++charges);
    return orderAndWait(turn, input);
  };
  const job = new Job(schema, pay);
  // Release 0.9.0 parsed the input in each run, as this step does.
  const agents = [defineAgent({ name: "job", step: (turn) => pay(turn, schema.parse({})) })];
  job.cluster.deployed = defineTeam({ name: "shop", agents });
  await job.begin({});
  job.deploy(schema);
  expect([await job.signal("packed", "delivered"), charges]).toEqual(["completed", 1]);
});

describe("after a deployment", () => {
  const first = z.object({ id, euros: z.number(), lines: z.array(z.object({ id })) });
  const begin = () => new Job(first).begin({ euros: 5, lines: [{}] });

  it("a new default is added once, and the others stay", async () => {
    const job = await begin();
    job.deploy(first.extend({ ref: id, lines: z.array(z.object({ id, ref: id })) }));
    expect(await job.signal("packed", "delivered")).toBe("completed");
    const [before, after, last] = job.seen;
    expect(after).toMatchObject({ ...Object(before), ref: expect.any(String) });
    expect(after).toHaveProperty("lines.0.ref");
    expect(last).toEqual(after);
  });

  it("a new field is derived from the recorded default", async () => {
    const job = await begin();
    const withNote = first.extend({ note: z.string().optional() });
    job.deploy(withNote.transform((order) => ({ ...order, ref: `order-${order.id}` })));
    expect(await job.signal("packed", "delivered")).toBe("completed");
    const recorded = Object(job.seen[0]);
    expect(job.seen.at(-1)).toEqual({ ...recorded, ref: `order-${recorded.id}` });
  });

  it("a new refinement, description or value of a default does not reach the task", async () => {
    const job = await begin();
    const euros = z.number().refine(() => false);
    const { lines } = first.shape;
    job.deploy(z.object({ lines, euros: euros.describe("Net."), id: z.string().default("x") }));
    expect(await job.signal("packed", "delivered")).toBe("completed");
    expect(job.seen[2]).toEqual(job.seen[0]);
  });

  it("a removed field is left out, and a rollback brings back the first value", async () => {
    const job = await begin();
    job.deploy(first.omit({ euros: true }));
    await job.signal("packed");
    expect(job.seen[1]).not.toHaveProperty("euros");
    job.deploy(first);
    expect(await job.signal("delivered")).toBe("completed");
    expect(job.seen[2]).toEqual(job.seen[0]);
  });

  const inCents = first.extend({ ref: id, euros: z.number().transform((euros) => euros * 100) });
  const convert = (to: (euros: number) => unknown) =>
    first.extend({ euros: z.number().transform(to) });
  const transformed = convert((euros) => euros * 100);
  const renamed = first.omit({ euros: true }).extend({ amount: z.number().default(100) });
  const stricter = first.extend({ euros: z.number().min(10) });

  it.each<[string, Schema, string]>([
    ["a changed value", inCents, 'would change the field "euros"'],
    ["a changed transform", transformed, 'would change the field "euros"'],
    ["a renamed field", renamed, 'would change the field "euros"'],
    ["a renamed default", first.omit({ id: true }).extend({ orderId: id }), 'field "id"'],
    [
      "a field that is renamed to an optional one",
      first.omit({ euros: true }).extend({ amount: z.number().optional() }),
      'field "euros"',
    ],
    ["a default of another type", first.extend({ id: z.number().default(1) }), 'field "id"'],
    ["a stricter rule", stricter, "euros: Too small"],
  ])("%s stops the task until a rollback", async (_name, schema, reason) => {
    const job = await begin();
    job.deploy(schema);
    expect(await job.signal("packed", "delivered")).toContain(reason);
    expect(await job.answer("retry")).toContain(reason);
    job.deploy(first);
    expect(await job.answer("retry")).toBe("completed");
    expect(job.seen.at(-1)).toEqual(job.seen[0]);
  });

  it.each<[string, Schema, number]>([
    ["keep", inCents, 5],
    ["redo", inCents, 500],
    ["keep", stricter, 5],
    ["keep", transformed, 5],
    ["redo", transformed, 500],
  ])("the answer %s lasts for later versions", async (answer, schema, euros) => {
    const job = await begin();
    job.deploy(schema);
    await job.signal("packed");
    await job.answer(answer);
    job.deploy(schema);
    expect(await job.signal("delivered")).toBe("completed");
    expect(job.seen[1]).toMatchObject({ ...Object(job.seen[0]), euros });
    expect(job.seen[2]).toEqual(job.seen[1]);
  });

  it("a new transform that throws does not reach the task", async () => {
    const job = await begin();
    job.deploy(convert(() => new URL("")));
    expect(await job.signal("packed", "delivered")).toBe("completed");
    expect(job.seen[2]).toEqual(job.seen[0]);
  });

  it("a random transform neither stops the task nor hides the change of another field", async () => {
    const name = z.string().transform((text) => text + randomUUID());
    const job = await new Job(first.extend({ name })).begin({ name: "a", euros: 5, lines: [] });
    job.deploy(first.extend({ name }));
    await job.signal("packed");
    expect(job.seen).toEqual([job.seen[0], job.seen[0]]);
    job.deploy(transformed.extend({ name }));
    expect(await job.signal("delivered")).toContain('would change the field "euros"');
  });

  it("keep does not cover yet another transform", async () => {
    const job = await begin();
    job.deploy(transformed);
    await job.signal("packed");
    await job.answer("keep");
    job.deploy(convert(String));
    expect(await job.signal("delivered")).toContain('would change the field "euros"');
  });

  it("redo fails a task whose input no longer fits, and its undo gets the recorded value", async () => {
    const job = await begin();
    job.deploy(stricter);
    await job.signal("packed");
    expect(await job.answer("redo")).toBe("failed");
    expect(job.cluster.task(TASK).error?.code).toBe("TRIAD_INPUT_INVALID");
    expect(job.seen).toEqual([job.seen[0], job.seen[0]]);
  });

  it.each([inCents, first.extend({ ref: id })])(
    "an undo gets the recorded value (%#)",
    async (schema) => {
      const job = await begin();
      job.deploy(schema);
      expect(await job.cancel()).toBe("cancelled");
      expect(job.seen[1]).toMatchObject(Object(job.seen[0]));
    },
  );

  it("a new write before the wait still stops the task", async () => {
    const job = await begin();
    job.deploy(first.extend({ ref: id }), async (turn, input) => {
      await turn.effect("mail", {}, () => undefined);
      return orderAndWait(turn, input);
    });
    expect(await job.signal("packed")).toContain('the new call "mail"');
  });

  it("a schema without a JSON Schema keeps its value, and adds or demands new fields", async () => {
    const job = await new Job(opaque(z.object({ id, at: z.string() }))).begin({
      at: "soon",
    });
    job.deploy(opaque(z.object({ id, at: z.string().refine(() => false) })));
    await job.signal("packed");
    job.deploy(opaque(z.object({ id, at: z.string(), currency: z.string() })));
    expect(await job.signal("delivered")).toContain("currency:");
    job.deploy(opaque(z.object({ id, at: z.string(), n: z.number().default(1) })));
    expect(await job.answer("retry")).toBe("completed");
    expect(job.seen[1]).toEqual(job.seen[0]);
    expect(job.seen[2]).toEqual({ ...Object(job.seen[0]), n: 1 });
  });
});

it("an instance of a class is parsed again by itself, with one warning", async () => {
  class Money {
    readonly cents: number;
    constructor(euros: number) {
      this.cents = euros * 100;
    }
  }
  const price = z.number().transform((euros) => new Money(euros));
  const schema = z.object({ at: onlyOnce(), lines: z.array(z.object({ id, price })) });
  const job = await new Job(schema).begin({ at: "soon", lines: [{ price: 1 }, { price: 2 }] });
  expect(await job.signal("packed", "delivered")).toBe("completed");
  expect(job.seen[2]).toStrictEqual(job.seen[0]);
  expect(job.seen[2]).toHaveProperty("lines.1.price", new Money(2));
  expect(job.cluster.warnings).toEqual([expect.stringContaining("input.lines[].price")]);
});

describe("the record", () => {
  async function listNotes(schema: Schema, input: unknown, code?: Code): Promise<Command[]> {
    const job = new Job(schema, code);
    const commands: Command[] = [];
    job.cluster.asSent = (command) => {
      commands.push(command);
      return command;
    };
    await job.begin(input);
    expect(await job.signal("packed", "delivered")).toBe("completed");
    expect(job.seen.at(-1)).toEqual(job.seen[0]);
    return commands.filter((command) => command.type === "EffectDone" && command.n === 1);
  }

  const text = `${randomBytes(3_000_000).toString("base64")}\n`;
  const rows = Array.from({ length: 30_000 }, (_, n) => ({
    day: new Date(n * 1e8).toISOString(),
    sku: randomBytes(36).toString("hex"),
  }));
  const day = z.iso.datetime().transform((at) => new Date(at));
  const row = z.object({ sku: z.string(), day, count: z.number().default(1) });

  it.each<[string, Schema, unknown, number]>([
    ["beside a default", z.object({ id, a: z.object({ text: z.string() }) }), { a: { text } }, 1],
    ["that is trimmed", z.object({ text: z.string().trim() }), { text }, 1],
    ["under a new name", z.object({ text: z.string() }).transform(Object.values), { text }, 1],
    ["in rows with defaults", z.array(row).transform((all) => ({ all })), rows, 64],
  ])("does not repeat 4 MB %s", async (_name, schema, input, kibMax) => {
    const [note] = await listNotes(schema, input);
    const outcome = Object(note).outcome;
    expect(outcome.body?.bytes ?? outcome.value.length).toBeLessThan(kibMax * 1024);
  });

  it("is left out for an unchanged input of a step that makes no call", async () => {
    const finish: Code = async (turn) => turn.finish();
    expect(await listNotes(z.object({ n: z.number() }), { n: 1 }, finish)).toEqual([]);
  });

  it("does not count towards the limit of effects", { timeout: 120_000 }, async () => {
    const job = new Job(z.object({ id }), async (turn) => {
      await Promise.all(Array.from({ length: 10_000 }, (_, n) => turn.effect("row", n, () => n)));
      return turn.finish();
    });
    expect((await job.begin({})).state).toBe("completed");
  });
});

it.each<[z.ZodType, string, unknown]>([
  [z.coerce.string(), "1234567890123456789", "1234567890123456789"],
  [z.coerce.bigint(), "1234567890123456800", 1234567890123456800n],
  [z.number(), "25000000000000000000", 25e18],
  [z.number(), "1234567890123456789", undefined],
  [z.number(), "9007199254740993", undefined],
  [z.coerce.number(), "1234567890123456789", undefined],
  [z.coerce.number(), '"1234567890123456789"', undefined],
])("a long integer is kept or refused (%#)", async (account, json, expected) => {
  const job = await new Job(z.object({ account })).begin(
    `{"unused":9876543210987654321,"account":${json}}`,
  );
  expect(job.seen).toEqual(expected === undefined ? [] : [{ account: expected }]);
  if (expected === undefined)
    expect(job.cluster.task(TASK).error?.message).toMatch(/account: .*would lose digits/);
});
