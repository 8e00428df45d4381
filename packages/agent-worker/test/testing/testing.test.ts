import { execFileSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { defineAgent, defineTeam, type TeamDefinition, type Turn } from "../../src/index.ts";
import { runStep, type StepRun } from "../../src/testing.ts";

function teamOf(
  step: (turn: Turn) => unknown,
  more: Partial<Parameters<typeof defineAgent>[0]> = {},
): TeamDefinition {
  return defineTeam({
    name: "tested",
    skills: ["lend"],
    agents: [
      defineAgent({
        name: "clerk",
        prompt: { template: "Known: {{facts:json}}\nReader: {{input:text:required}}", version: 1 },
        step: step as Parameters<typeof defineAgent>[0]["step"],
        ...more,
      }),
    ],
  });
}

describe("runStep", () => {
  test("renders the prompt with facts and transcript, and returns the result of the step", async () => {
    const team = teamOf((turn) =>
      turn.finish({
        output: turn.prompt(),
        facts: { seen: turn.facts["book"], gone: null },
        quality: 0.5,
      }),
    );
    const run = await runStep(team, "clerk", {
      input: "bees",
      facts: { book: "old" },
      transcript: [{ by: "finder", text: "found", facts: { book: "On bees" } }],
    });
    expect(run).toMatchObject({
      outcome: "finished",
      facts: { seen: "On bees", gone: null },
      quality: 0.5,
    });
    expect(run.output).toContain("On bees");
    expect(run.output).toContain("Reader: bees");
    expect(run.prompts).toEqual([run.output]);
  });

  test("returns the target of a hand-off and the emitted text", async () => {
    const team = teamOf((turn) => {
      turn.emit("one ");
      turn.emit("two");
      return turn.handoff({ requires: { lend: 1 }, output: "done" });
    });
    const run = await runStep(team, "clerk", { input: "x" });
    expect(run).toMatchObject({
      outcome: "handoff",
      requires: { lend: 1 },
      to: undefined,
      deltas: ["one ", "two"],
    });
  });

  test("answers model calls from a list or with a function that gets the request", async () => {
    const team = teamOf(
      async (turn) => turn.finish({ output: (await turn.generate({ system: "short" })).text }),
      { model: "openai:any" },
    );
    expect((await runStep(team, "clerk", { input: "bees", model: ["scripted"] })).output).toBe(
      "scripted",
    );
    const run = await runStep(team, "clerk", {
      input: "bees",
      model: ({ system }) => `${system}!`,
    });
    expect(run.output).toBe("short!");
    expect(run.modelRequests[0]?.prompt).toContain("Reader: bees");
    expect(run.usage.tokensIn).toBeGreaterThan(0);
    expect((await runStep(team, "clerk", { input: "bees", model: [] })).error).toMatchObject({
      code: "TRIAD_REPLAY_MISS",
      terminal: true,
    });
    expect((await runStep(team, "clerk", { input: "bees" })).error?.code).toBe(
      "TRIAD_MODEL_UNKNOWN",
    );
  });

  test("records effects, can replace them, and does not repeat those of an earlier run", async () => {
    let paid = 0;
    const team = teamOf(async (turn) => {
      const receipt = await turn.effect("pay", { amount: 3 }, () => `receipt ${++paid}`);
      return turn.finish({ output: receipt });
    });
    const first = await runStep(team, "clerk", { input: "x" });
    expect(first.effects).toMatchObject([
      { name: "pay", input: { amount: 3 }, result: "receipt 1" },
    ]);
    const again = await runStep(team, "clerk", { input: "x", after: first });
    expect(again.output).toBe("receipt 1");
    expect(again.effects[0]?.key).toBeUndefined();
    expect(paid).toBe(1);
    const stood = await runStep(team, "clerk", {
      input: "x",
      effects: { pay: (input, key) => `${JSON.stringify(input)} ${key.length}` },
    });
    expect(stood.output).toBe('{"amount":3} 64');
    expect(paid).toBe(1);
  });

  test("repeats a failed effect only in the next attempt", async () => {
    let calls = 0;
    const team = teamOf(async (turn) => {
      await turn.effect("pay", null, () => {
        calls++;
        if (turn.attempt === 1) throw new Error("no money");
      });
      return turn.finish({ output: "paid" });
    });
    const first = await runStep(team, "clerk", { input: "x" });
    expect(first).toMatchObject({
      outcome: "failed",
      error: { code: "TRIAD_STEP_FAILED", message: "no money", terminal: false },
    });
    expect((await runStep(team, "clerk", { input: "x", after: first })).outcome).toBe("failed");
    expect(calls).toBe(1);
    expect((await runStep(team, "clerk", { input: "x", after: first, attempt: 2 })).output).toBe(
      "paid",
    );
    expect(calls).toBe(2);
  });

  test("returns the question of a waiting step, and continues with a given answer without repeating calls", async () => {
    let calls = 0;
    const team = teamOf(async (turn) => {
      await turn.effect("look", null, () => ++calls);
      const name = await turn.ask("Who are you?");
      return turn.finish({ output: `hello ${name}` });
    });
    expect(await runStep(team, "clerk", { input: "x" })).toMatchObject({
      outcome: "waiting",
      question: "Who are you?",
    });
    calls = 0;
    expect(await runStep(team, "clerk", { input: "x", answers: ["Ada"] })).toMatchObject({
      outcome: "finished",
      output: "hello Ada",
    });
    expect(calls).toBe(1);
  });

  test("recalls older events, and returns the same errors as a cluster for invalid steps", async () => {
    const transcript = Array.from({ length: 60 }, (_, n) => ({
      by: n % 2 === 0 ? "user" : "clerk",
      text: n === 3 ? "the pelican" : `line ${n}`,
    }));
    const recalls = teamOf(async (turn) =>
      turn.finish({ output: (await turn.recall("pelican", 1))[0]?.event.text }),
    );
    expect((await runStep(recalls, "clerk", { input: "x", transcript })).output).toBe(
      "the pelican",
    );
    expect(
      (
        await runStep(
          teamOf(() => undefined),
          "clerk",
          { input: "x" },
        )
      ).error,
    ).toMatchObject({ code: "TRIAD_STEP_INVALID", terminal: true });
    expect((await runStep(recalls, "nobody", { input: "x" })).error?.code).toBe(
      "TRIAD_AGENT_UNKNOWN",
    );
    const slow = teamOf(() => new Promise(() => undefined), { timeoutMs: 30 });
    expect((await runStep(slow, "clerk", { input: "x" })).error?.code).toBe("TRIAD_STEP_TIMEOUT");
  });
});

describe("the second run of a step in runStep", () => {
  let count = 0;
  const calls = new Map<string, (turn: Turn) => Promise<unknown>>([
    [
      "an input that is another one each time",
      (turn) => turn.effect("pay", { price: ++count }, () => "paid"),
    ],
    [
      "a call that is made by chance",
      async (turn) =>
        ++count % 2 === 0 ? turn.effect("pay", { price: 7 }, () => "paid") : undefined,
    ],
    [
      "a prompt with another number",
      (turn) => turn.generate({ prompt: `There are ${++count} orders.` }),
    ],
    ["a question with another number", (turn) => turn.ask(`There are ${++count} orders. Go on?`)],
  ]);

  test.each([...calls.keys()])("names a call that differs from the first run: %s", async (what) => {
    count = 0;
    const team = teamOf(
      async (turn) => {
        await turn.effect("look", {}, () => 1);
        await calls.get(what)?.(turn);
        return turn.finish();
      },
      { model: "openai:any" },
    );
    const { outcome, error } = await runStep(team, "clerk", {
      input: "x",
      model: ["fine", "fine"],
      answers: ["yes", "yes", "yes"],
    });
    expect([outcome, error?.code]).toEqual(["failed", "TRIAD_EFFECT_MISMATCH"]);
    expect(error?.message).toMatch(
      /^when the step runs again from its records, it calls "(?:pay|generate|ask)" with .+, which the first run did not\. /,
    );
  });

  test("detects a value that the step kept in a variable during an effect", async () => {
    const team = teamOf(async (turn) => {
      let kept: unknown;
      await turn.effect("look", {}, () => {
        kept = "seen";
      });
      return turn.finish({ output: kept });
    });
    expect((await runStep(team, "clerk", { input: "x" })).error?.message).toContain(
      "use what the effect returns",
    );
    expect((await runStep(team, "clerk", { input: "x", secondRun: false })).output).toBe("seen");
  });

  test("accepts times, random values, parallel effects and handled errors", async () => {
    const team = teamOf(async (turn) => {
      const rows = await Promise.all(
        [3, 1, 2].map((row) =>
          turn.effect(
            "read",
            { row, at: new Date() },
            () => new Promise<number>((go) => setTimeout(go, row, row)),
          ),
        ),
      );
      await turn
        .effect("pay", { id: crypto.randomUUID(), own: turn.uuid() }, () => null)
        .catch(() => undefined);
      const refused = await turn
        .effect("refuse", {}, () => Promise.reject(new RangeError("no")))
        .catch((error: unknown) => error instanceof RangeError);
      return turn.finish({
        output: { rows, refused, at: new Date().toISOString(), own: [turn.now(), turn.random()] },
      });
    });
    expect(await runStep(team, "clerk", { input: "x" })).toMatchObject({
      outcome: "finished",
      error: undefined,
    });
  });
});

test("runStep returns the stack of an error, and fails for a hand-off that a cluster would refuse", async () => {
  const thrown = teamOf(() => (undefined as unknown as { x: string }).x);
  expect((await runStep(thrown, "clerk", { input: "x" })).error?.stack).toContain(
    "testing.test.ts",
  );
  const codes = [{ to: "nobody" }, { requires: { nothing: 1 } }].map(async (next) => {
    const run = await runStep(
      teamOf((turn) => turn.handoff(next)),
      "clerk",
      { input: "x" },
    );
    return `${run.outcome} ${run.error?.code}`;
  });
  expect(await Promise.all(codes)).toEqual([
    "failed TRIAD_HANDOFF_UNKNOWN_AGENT",
    "failed TRIAD_HANDOFF_NO_CANDIDATE",
  ]);
});

describe("runStep with the rules of a cluster", () => {
  const shipping = (question: string): TeamDefinition =>
    teamOf(async (turn) => {
      const receipt = await turn.effect("charge", {}, (key) => key);
      return turn.finish({
        output: `${receipt === "" ? "unpaid" : "paid"}, ${await turn.ask(question, { choices: ["yes", "no"] })}`,
      });
    });

  test.each([
    ["the same code", "Ship order 7?", (run: StepRun) => run],
    ["a reworded question", "Shall I ship order 7?", (run: StepRun) => run],
    [
      "a run that was stored as JSON",
      "Ship order 7?",
      (run: StepRun) => JSON.parse(JSON.stringify(run)) as StepRun,
    ],
  ])(
    "gives an answer to the question that an earlier run left open, with %s",
    async (_what, question, kept) => {
      const first = await runStep(shipping("Ship order 7?"), "clerk", { input: "7" });
      const unanswered = await runStep(shipping("Ship order 7?"), "clerk", {
        input: "7",
        after: kept(first),
      });
      expect([unanswered.outcome, unanswered.question]).toEqual(["waiting", "Ship order 7?"]);
      const answered = await runStep(shipping(question), "clerk", {
        input: "7",
        after: kept(unanswered),
        answers: ["yes"],
      });
      expect(answered).toMatchObject({
        output: "paid, yes",
        effects: [{ name: "charge", key: undefined }],
      });
    },
  );

  test("keeps asking about a call in doubt in a later run, and does not make it again", async () => {
    let charges = 0;
    const lost = (): Promise<string> =>
      Promise.reject(new DOMException(`no answer ${++charges}`, "TimeoutError"));
    const team = teamOf(async (turn) =>
      turn.finish({ output: await turn.effect("charge", {}, lost, { onDoubt: "ask" }) }),
    );
    const first = await runStep(team, "clerk", { input: "x" });
    expect(first.question).toContain('"charge"');
    expect([
      (await runStep(team, "clerk", { input: "x", after: first, answers: ["paid"] })).output,
      charges,
    ]).toEqual(["paid", 1]);
  });

  test("passes a large result on to a later run, and undoes nothing after a failure", async () => {
    const done: string[] = [];
    const team = teamOf(
      async (turn) => {
        const text = await turn.effect("read", {}, () => `${done.push("read")}`.repeat(500_000), {
          undo: () => done.push("undo"),
        });
        if (turn.attempt === 1)
          await turn.effect("send", {}, () => Promise.reject(new Error("busy")));
        return turn.finish({ output: text.length });
      },
      { retry: { attempts: 1 } },
    );
    const after = await runStep(team, "clerk", { input: "x" });
    expect([
      (await runStep(team, "clerk", { input: "x", after, attempt: 2 })).output,
      done,
    ]).toEqual(["500000", ["read"]]);
  });

  test("ends sleeps in the order of their times, and moves the step's clock", async () => {
    const team = teamOf(async (turn) => {
      const began = turn.now();
      const first = await Promise.race([
        turn.sleep("2d").then(() => "long"),
        turn.sleep("1h").then(() => "short"),
      ]);
      for (let i = 0; i < 3; i++) await turn.sleep(new Date(turn.now() + 3_600_000));
      return turn.finish({ output: `${first} ${Math.round((turn.now() - began) / 3_600_000)}` });
    });
    expect((await runStep(team, "clerk", { input: "x" })).output).toBe("short 4");
  });

  test("shows each warning of the step once", async () => {
    const team = teamOf(async (turn) => {
      turn.log.info("all is well");
      turn.log.warn("the stock is low");
      return turn.finish({ output: await turn.ask("Go on?") });
    });
    expect((await runStep(team, "clerk", { input: "x", answers: ["yes"] })).warnings).toEqual([
      "the stock is low",
    ]);
  });
});

test("triad/testing loads nothing of the network or the disk of a cluster", () => {
  const program = `
    import { registerHooks } from "node:module";
    registerHooks({ resolve: (name, context, next) => (console.log(name), next(name, context)) });
    await import(${JSON.stringify(new URL("../../../triad/src/testing.ts", import.meta.url))});`;
  // The suite's option would load bundles in place of the source.
  const env = { ...process.env, NODE_OPTIONS: "" };
  const names = execFileSync(process.execPath, ["--input-type=module", "-e", program], {
    encoding: "utf8",
    env,
  }).split("\n");
  expect(names).toContain("@triad/coordinator/memory");
  expect(
    names.filter((name) => /^(?:@nats-io|lmdb|fastify|@fastify|piscina|ai$)/.test(name)),
  ).toEqual([]);
});
