/** Real threads in a real pool: what steps do to them, and what happens to the steps. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { limits, type TranscriptEvent } from "@triad/protocol";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { StepOutcome } from "../../src/ports.ts";
import type { ThreadError } from "../../src/process/threads/frames.ts";
import { PiscinaThreads } from "../../src/process/threads/piscina-threads.ts";
import { chainOf, itemOf, until } from "../support/make.ts";
import { MemoryJournal } from "../support/memory-journal.ts";

const TEAM = fileURLToPath(new URL("../fixtures/team.ts", import.meta.url));

class Bench {
  readonly outcomes = new Map<number, StepOutcome>();
  readonly verdicts = new Map<number, string>();
  readonly reasons: string[] = [];
  readonly deltas: string[] = [];
  readonly started: number[] = [];
  readonly recalled: number[] = [];
  readonly lacking: number[] = [];
  readonly broken: ThreadError[] = [];
  readonly threads: PiscinaThreads;
  readonly journal = new MemoryJournal();
  pages: readonly TranscriptEvent[] = [];

  constructor(count: number, team: string = TEAM) {
    this.threads = new PiscinaThreads({
      count,
      team,
      worker: "w1",
      logLevel: "silent",
      nowMs: () => performance.now(),
      heapMb: 64,
      recorder: this.journal,
      turns: { enter: () => ({ call: 1, begun: Promise.resolve() }), leave: () => undefined },
      reader: {
        read: async (_conversation, from, to) => this.pages.slice(from - 1, to),
        ask: () => Promise.reject(new Error("nobody was to be asked")),
        readBody: async ({ ref }) => `whole ${ref}`,
      },
      broken: (error) => void this.broken.push(error),
      events: {
        ready: () => undefined,
        stalled: (_thread, recalled) => void this.recalled.push(...recalled),
        started: (fence) => void this.started.push(fence),
        lacking: (fence) => void this.lacking.push(fence),
        delta: (_fence, text) => void this.deltas.push(text),
        modelCalled: () => undefined,
        toolCalled: () => undefined,
        ended: (fence, outcome) => void this.outcomes.set(fence, outcome),
        died: (_thread, steps, reason) => {
          this.reasons.push(reason);
          for (const { fence, outcome } of steps) this.verdicts.set(fence, outcome);
        },
      },
    });
  }

  async ready(): Promise<void> {
    await until(
      () =>
        Array.from({ length: this.threads.count }, (_, i) => i).every((i) =>
          this.threads.isReady(i),
        ),
      "threads",
    );
  }
}

describe("a thread", () => {
  let b: Bench;
  let fence = 0;
  beforeAll(async () => {
    b = new Bench(1);
    await b.threads.team;
    await b.ready();
  });
  afterAll(() => b.threads.close());

  const run = (agent: string, input = "", timeoutMs = 300): number => {
    fence++;
    b.threads.run(0, itemOf(fence, agent, input), timeoutMs);
    return fence;
  };
  const ended = async (...fences: number[]): Promise<void> =>
    until(
      () => fences.every((f) => b.outcomes.has(f) || b.verdicts.has(f)),
      `the end of ${fences.join(", ")}`,
    );

  test("runs several steps at the same time", async () => {
    const [slow, brief, quick] = [
      run("waits", "60000", 20_000),
      run("waits", "300", 20_000),
      run("echo", "x", 20_000),
    ];
    await ended(quick);
    expect([b.started.includes(slow), b.outcomes.has(slow)]).toEqual([true, false]);
    b.threads.abort(slow);
    await ended(slow, brief);
    expect(b.outcomes.get(brief)).toMatchObject({ kind: "finished", output: "waited" });
  });

  test("runs a dispatch that continues an earlier one, returns one that continues nothing, and fails an invalid one", async () => {
    const chain = chainOf([
      { by: "a", text: "one" },
      { by: "a", text: "two" },
    ]);
    const place = { conversation: "c-kept", eventsTotal: 2, root: chain[1]?.id ?? "" };
    const send = (more: Parameters<typeof itemOf>[3]): number => {
      fence++;
      b.threads.run(0, itemOf(fence, "recalls", "two", more), 300);
      return fence;
    };
    const lacking = send({ ...place, since: 1, events: chain.slice(1) });
    await until(() => b.lacking.includes(lacking), "what is given back");
    const first = send({
      ...place,
      eventsTotal: 1,
      root: chain[0]?.id ?? "",
      events: chain.slice(0, 1),
    });
    const second = send({ ...place, since: 1, events: chain.slice(1) });
    await ended(first, second);
    expect(b.outcomes.get(second)).toMatchObject({ kind: "finished" });
    expect([b.outcomes.has(lacking), b.started.includes(lacking)]).toEqual([false, false]);
    fence++;
    b.threads.run(0, { ...itemOf(fence, "echo", ""), body: new Uint8Array([0xc1]) }, 300);
    await ended(fence);
    expect(b.outcomes.get(fence)).toMatchObject({
      kind: "failed",
      error: { code: "TRIAD_FRAME_INVALID" },
    });
  });

  test("sends the first deltas at once, and the others together before the end of the step", async () => {
    b.deltas.length = 0;
    const talk = run("talks", "a b c d e");
    await ended(talk);
    expect(b.deltas).toEqual(["a", "b", "c", "de"]);
  });

  test("combines the deltas of a step that emits very many, and limits their total size", async () => {
    b.deltas.length = 0;
    await ended(run("shouts", "again "));
    expect(b.deltas.length).toBeLessThan(1_000);
    expect(b.deltas.join("")).toBe("again ".repeat(100_000));
    b.deltas.length = 0;
    await ended(run("shouts", "x".repeat(500)));
    expect(b.deltas.join("").length).toBe(Math.floor(limits.BODY_BYTES_MAX / 500) * 500);
  });

  test("sends the intent and the outcome of an effect to the main thread, and continues with the answers", async () => {
    const paying = run("pays", "7");
    await ended(paying);
    expect(b.outcomes.get(paying)).toMatchObject({ kind: "finished", output: "7 under 64" });
    await until(() => b.journal.commands.length === 2, "the outcome");
    expect(b.journal.commands).toMatchObject([
      { type: "EffectIntended", fence: paying, n: 1, name: "pay" },
      {
        type: "EffectDone",
        fence: paying,
        n: 1,
        outcome: { kind: "returned", value: '"7 under 64"' },
      },
    ]);
  });

  test("aborts a step by its signal", async () => {
    const waiting = run("waits", "60000");
    await until(() => b.started.includes(waiting), "start");
    b.threads.abort(waiting);
    await ended(waiting);
    expect(b.outcomes.get(waiting)).toMatchObject({ kind: "aborted" });
  });

  test("fails a step at its timeout, whether the step reacts to the signal or not", async () => {
    const [short, deaf] = [run("short"), run("deaf", "2000")];
    await ended(short, deaf);
    for (const f of [short, deaf])
      expect(b.outcomes.get(f)).toMatchObject({ kind: "failed", cause: "timeout" });
  });

  test("is ended by the watchdog if a step blocks it for ever, and is replaced", async () => {
    for (const agent of ["loops", "loops-later"]) {
      await b.ready();
      const [loop, behind] = [run(agent), run("echo", "behind")];
      await ended(loop, behind);
      // With `loops`, the other step is queued and has not begun. With `loops-later`, it has begun,
      // so that nobody can tell which one is to blame.
      const expected = agent === "loops" ? ["killed", "again"] : ["lost", "lost"];
      expect([b.verdicts.get(loop), b.verdicts.get(behind)]).toEqual(expected);
      expect(b.reasons.at(-1)).toContain("blocked");
    }
    await b.ready();
    const after = run("echo", "after");
    await ended(after);
    expect(b.outcomes.get(after)).toMatchObject({ output: "after" });
  });

  test("outlives an uncaught error and an unhandled rejection", async () => {
    await b.ready();
    const leak = run("leaks", "", 20_000);
    await ended(leak);
    expect(b.outcomes.get(leak)).toMatchObject({ output: "went on" });
  });

  test("ends alone if a step exits the process or uses too much memory", async () => {
    for (const agent of ["exits", "exits-later", "hoards", "hoards-buffers"]) {
      await b.ready();
      // A long time limit, so that it does not end the step first on a slow machine.
      const exit = run(agent, "", 20_000);
      await ended(exit);
      expect([agent, b.verdicts.get(exit)]).toEqual([agent, "killed"]);
    }
    expect(b.reasons.at(-1)).toContain("buffers");
    await b.ready();
  });

  test("that exits with several running steps blames none of them, and keeps results from before", async () => {
    await b.ready();
    const [done, neighbour] = [run("echo", "done"), run("waits", "60000")];
    await until(() => b.started.includes(neighbour), "start");
    const exit = run("exits");
    await ended(done, neighbour, exit);
    expect([b.verdicts.get(done), b.verdicts.get(neighbour), b.verdicts.get(exit)]).toEqual([
      undefined,
      "lost",
      "lost",
    ]);
  });
});

test("a blocked thread gives back the steps that it has not begun, and takes others once it answers", async () => {
  const b = new Bench(2);
  const lock = mkdtempSync(join(tmpdir(), "triad-lock-"));
  try {
    await b.ready();
    b.threads.run(0, itemOf(1, "blocks", lock), 200_000);
    b.threads.run(0, itemOf(2, "echo", "behind"), 200_000);
    await until(() => b.recalled.includes(2), "the recall");
    expect(b.threads.isReady(0)).toBe(false);
    rmSync(lock, { recursive: true });
    await b.ready();
    b.threads.run(0, itemOf(3, "echo", "later"), 200_000);
    const sent = [1, 2, 3];
    await until(() => b.outcomes.has(3) || b.recalled.includes(3), "the later step");
    expect(b.started).toEqual(sent.filter((fence) => !b.recalled.includes(fence)));
  } finally {
    rmSync(lock, { recursive: true, force: true });
    await b.threads.close();
  }
});

describe("the extra thread", () => {
  test("runs steps one at a time, and continues with the next one after a step has killed it", async () => {
    const b = new Bench(1);
    try {
      await b.threads.team;
      b.threads.runAlone(itemOf(1, "loops", ""), 300);
      b.threads.runAlone(itemOf(2, "exits-later", ""), 300);
      b.threads.runAlone(itemOf(3, "waits", "60000"), 5_000);
      b.threads.runAlone(itemOf(4, "echo", "x"), 5_000);
      b.threads.runAlone(itemOf(5, "echo", "y"), 5_000);
      b.threads.abort(5); // not begun: it is removed from the queue
      expect(b.outcomes.get(5)).toMatchObject({ kind: "aborted" });
      await until(() => b.started.includes(3), "the third");
      expect([b.verdicts.get(1), b.verdicts.get(2), b.started.includes(4)]).toEqual([
        "killed",
        "killed",
        false,
      ]);
      b.threads.abort(3);
      await until(() => b.outcomes.has(4), "the fourth");
      expect(b.outcomes.get(4)).toMatchObject({ output: "x" });
    } finally {
      await b.threads.close();
    }
  });
});

describe("the team file", () => {
  const folder = mkdtempSync(join(tmpdir(), "triad-team-"));
  afterAll(() => rmSync(folder, { recursive: true }));
  const fileOf = (name: string, text: string): string => {
    const path = join(folder, name);
    writeFileSync(path, text);
    return path;
  };
  const team = (name: string) => `
    import { defineAgent, defineTeam } from "@triad/agent-worker";
    export default defineTeam({ name: "${name}", agents: [defineAgent({ name: "a", prompt: { template: "x", version: 1 }, step: (turn) => turn.finish({ output: "far away" }) })] });`;

  test("can import @triad/* although it is outside of the checkout", async () => {
    const b = new Bench(1, fileOf("lone.ts", team("lone")));
    try {
      expect((await b.threads.team).manifest.name).toBe("lone");
      b.threads.run(0, itemOf(1, "a", ""), 1_000);
      await until(() => b.outcomes.has(1), "the step");
      expect(b.outcomes.get(1)).toMatchObject({ output: "far away" });
    } finally {
      await b.threads.close();
    }
  });

  test("can import a package by its path", async () => {
    mkdirSync(join(folder, "node_modules", "tiny"), { recursive: true });
    fileOf("node_modules/tiny/index.js", "export const tiny = 1;");
    const b = new Bench(
      1,
      fileOf("by-path.ts", `import "./node_modules/tiny/index.js";${team("by-path")}`),
    );
    try {
      expect((await b.threads.team).manifest.name).toBe("by-path");
    } finally {
      await b.threads.close();
    }
  });

  test.each([
    ["missing", undefined, "TRIAD_TEAM_NOT_FOUND"],
    ["syntax", "export default {{{", "TRIAD_TEAM_INVALID"],
    ["throws", "throw new Error('first line\\nsecond line')", "TRIAD_TEAM_INVALID"],
    ["no-team", "export default { name: 'x' }", "TRIAD_TEAM_INVALID"],
    ["no-module", "import 'no-such-package-anywhere'", "TRIAD_TEAM_INVALID"],
    ["template", team("t").replace('"x"', '"{{x}}"'), "TRIAD_TEMPLATE_INVALID"],
    ["exits", "process.exit(3)", "TRIAD_TEAM_INVALID"],
  ])("is refused with its code and a message of one line: %s", async (name, text, code) => {
    const b = new Bench(
      1,
      text === undefined ? join(folder, "none.ts") : fileOf(`${name}.ts`, text),
    );
    try {
      const refused = await b.threads.team.then(
        () => "accepted",
        (error: unknown) => error,
      );
      expect(refused).toMatchObject({ code });
      expect((refused as Error).message).not.toContain("\n");
      // The log has no second message about it.
      expect(b.reasons).toEqual([]);
    } finally {
      await b.threads.close();
    }
  });

  test("can change while the worker runs, and new threads still run the original code", async () => {
    const folder = mkdtempSync(join(tmpdir(), "triad-code-"));
    const words = join(folder, "words.cjs");
    writeFileSync(words, 'exports.word = "before";');
    const path = join(folder, "team.ts");
    const answer = '(turn.input === "die" ? process.exit(1) : turn.finish({ output: words.word }))';
    writeFileSync(
      path,
      `import words from "./words.cjs";${team("kept").replace('turn.finish({ output: "far away" })', answer)}`,
    );
    const b = new Bench(1, path);
    try {
      const { version } = await b.threads.team;
      expect(version).toMatch(/^[0-9a-f]{12}$/);
      await b.ready();
      writeFileSync(words, 'exports.word = "after";');
      rmSync(path);
      b.threads.run(0, itemOf(1, "a", "die"), 5_000);
      await until(() => !b.threads.isReady(0), "the end of the thread");
      await b.ready();
      b.threads.run(0, itemOf(2, "a", ""), 5_000);
      await until(() => b.outcomes.has(2), "the step");
      expect(b.outcomes.get(2)).toMatchObject({ output: "before" });
    } finally {
      await b.threads.close();
      rmSync(folder, { recursive: true });
    }
  });
});

describe("turn.recall in a thread", () => {
  test("reads older events through the main thread", async () => {
    const b = new Bench(1);
    b.pages = chainOf([
      { by: "hotels", text: "free parking" },
      { by: "hotels", text: "goodbye" },
    ]);
    try {
      await b.threads.team;
      await b.ready();
      b.threads.run(
        0,
        itemOf(1, "recalls", "parking", { eventsTotal: 2, root: b.pages[1]?.id ?? "" }),
        5_000,
      );
      await until(() => b.outcomes.has(1), "the recall");
      expect(b.outcomes.get(1)).toMatchObject({ output: "free parking" });
    } finally {
      await b.threads.close();
    }
  });
});

test("a thread frees the steps that have called a model", async () => {
  const b = new Bench(1, fileURLToPath(new URL("../fixtures/counting-team.ts", import.meta.url)));
  onTestFinished(() => b.threads.close());
  await b.threads.team;
  const run = async (fence: number, agent: string): Promise<StepOutcome | undefined> => {
    b.threads.run(0, itemOf(fence, agent, "Hi."), 60_000);
    await until(() => b.outcomes.has(fence), `the end of ${fence}`);
    return b.outcomes.get(fence);
  };
  for (let fence = 1; fence <= 20; fence++)
    expect(await run(fence, "asks")).toMatchObject({ output: "Hello." });
  // What is loaded at its first use may keep the step that needed it.
  expect(await run(21, "counts")).toMatchObject({ output: expect.stringMatching(/^[0-4]$/) });
}, 120_000);
