import { beforeEach, describe, expect, it } from "vitest";
import { NonRetryableError, type Turn } from "../../packages/agent-worker/src/index.ts";
import { StepStarts } from "../../packages/agent-worker/test/support/step-starts.ts";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { oneOf, randomOf } from "./random-program.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

type Work = (turn: Turn) => Promise<unknown>;

/** Does some work, has it approved, and answers with its result. */
class Job {
  readonly starts = new StepStarts((turn) => turn.finish());
  approved = "";
  private latest = "";

  static async approve(work: Work): Promise<Job> {
    const job = new Job();
    job.starts.answer = () => `answer ${job.starts.requests.length}`;
    await job.run(work, "1111");
    job.approved = job.latest;
    job.answer("yes");
    return job;
  }

  answer(word: string): void {
    this.starts.journal.resolve({ value: JSON.stringify(word) });
  }

  /** Returns the output, the open question, or how else the start has ended. */
  async run(work: Work, version = "2222"): Promise<string> {
    this.starts.version = version;
    this.starts.step = async (turn) => {
      const output = JSON.stringify(await work(turn));
      this.latest = output;
      await turn.ask("Go on?");
      return turn.finish({ output });
    };
    const outcome = await this.starts.start();
    if (outcome.kind === "again") return this.run(work, version);
    return outcome.kind === "finished"
      ? outcome.output
      : (this.starts.journal.question ?? outcome.kind);
  }
}

const STOPPED = /^The code no longer fits/;
const SUMMARY = "Write a short summary of the article for our readers.";
const BRITISH = `${SUMMARY} Use British English.`;

const write =
  (system: string, more: object = {}): Work =>
  async (turn) =>
    (await turn.generate({ system, prompt: "bees", ...more })).text;
const act =
  (name: string): Work =>
  (turn) =>
    turn.effect(name, {}, () => name);
const look: Work = (turn) => turn.effect("look", {}, () => 1, { readOnly: true });
const link =
  (name: string): Work =>
  async (turn) => {
    const token = turn.uuid();
    await act(name)(turn);
    return token;
  };
/** Has the result of the last one. */
const inOrder =
  (...all: readonly Work[]): Work =>
  async (turn) => {
    let result: unknown;
    for (const work of all) result = await work(turn);
    return result;
  };

describe("a changed prompt", () => {
  it("stops the task with both calls, and a rollback loses nothing", async () => {
    const job = await Job.approve(write(SUMMARY));
    expect(await job.run(write(BRITISH))).toMatch(/Recorded .*readers\.".*Now: .*British English/s);
    job.answer("retry");
    expect(await job.run(write(SUMMARY), "1111")).toBe(job.approved);
    expect(job.starts.requests).toHaveLength(1);
  });

  it.each([
    ["keep", '"answer 1"'],
    ["redo", '"answer 2"'],
  ])("gives after %s %s, in each replay", async (word, output) => {
    const job = await Job.approve(write(SUMMARY));
    await job.run(write(BRITISH));
    job.answer(word);
    expect([await job.run(write(BRITISH)), await job.run(write(BRITISH))]).toEqual([
      output,
      output,
    ]);
  });

  it.each([
    ["keep", '"answer 2"'],
    ["redo", '"answer 4"'],
  ])("does not stop again in a later version after %s", async (word, output) => {
    const job = await Job.approve(inOrder(write("Sing."), write(SUMMARY)));
    const edited = inOrder(write("Sing 2 songs."), write(BRITISH));
    await job.run(edited);
    job.answer(word);
    await job.run(edited);
    expect(await job.run(edited, "3333")).toBe(output);
  });

  it("shows nothing of a result that it has only borrowed", async () => {
    const job = await Job.approve(write(SUMMARY));
    await job.run(async (turn) => turn.show("draft", await write(BRITISH)(turn)));
    expect(job.starts.journal.effects.map(({ kind }) => kind)).toEqual(["model", "question"]);
  });
});

it.each<[string, Work, Work]>([
  ["a prompt with an id", write(SUMMARY, { id: "a" }), write("Sing.", { id: "a" })],
  [
    "a similar call before it",
    write(SUMMARY),
    inOrder(write(SUMMARY.replace("short", "long")), write(SUMMARY)),
  ],
  ["an added read before an id", link("mail"), inOrder(look, link("mail"))],
  ["a removed call before an id", inOrder(act("audit"), link("mail")), link("mail")],
])("%s keeps the approved value", async (_, before, after) => {
  const job = await Job.approve(before);
  expect([await job.run(after), await job.run(after)]).toEqual([job.approved, job.approved]);
});

it.each<[string, Work, Work]>([
  ["an early error", act("book"), () => Promise.reject(new TypeError("a mistake"))],
  ["an early refusal", act("book"), () => Promise.reject(new NonRetryableError("no"))],
  ["one changed word of a prompt", write(SUMMARY), write(SUMMARY.replace("short", "long"))],
  ["a renamed effect", act("book"), act("reserve")],
  ["a stricter check", write(SUMMARY), write(SUMMARY, { check: () => "It is too short." })],
  ["another id before an id", link("mail"), inOrder(link("audit"), link("mail"))],
])("%s stops the task", async (_, before, after) => {
  const job = await Job.approve(before);
  expect(await job.run(after)).toMatch(STOPPED);
  expect(job.starts.journal.effects).toHaveLength(2);
  job.answer("retry");
  expect(await job.run(before, "1111")).toBe(job.approved);
});

it("after an added read, a renamed effect stops, and an added one runs after redo", async () => {
  const [renamed, added] = [await Job.approve(act("book")), await Job.approve(act("book"))];
  expect(await renamed.run(inOrder(look, act("reserve")))).toMatch(STOPPED);

  const edited = inOrder(look, act("audit"), act("book"));
  expect(await added.run(edited)).toMatch(STOPPED);
  added.answer("redo");
  expect(await added.run(edited)).toBe('"book"');
});

it("a step reports that it has caught up", async () => {
  const starts = new StepStarts(async (turn) => turn.finish({ output: await turn.ask("Go on?") }));
  expect(await starts.start()).toMatchObject({ kind: "waits", hasCaughtUp: true });
});

it("a prompt that differs within one version stops the task", async () => {
  const job = await Job.approve(write("Write to Ada."));
  expect(await job.run(write("Write to Ben."), "1111")).toMatch(STOPPED);
});

it("an id that is drawn inside an effect shifts no later one", async () => {
  const work = inOrder((turn) => turn.effect("a", {}, () => turn.uuid()), link("mail"));
  const job = await Job.approve(work);
  expect(await job.run(work, "1111")).toBe(job.approved);
});

describe.each([false, true])("a call that is added to a loop (parallel: %s)", (isParallel) => {
  const ROWS = [...Array(30).keys()];
  const loop =
    (ofRow: (row: number) => Work): Work =>
    async (turn) => {
      if (isParallel) return Promise.all(ROWS.map((row) => ofRow(row)(turn)));
      const results: unknown[] = [];
      for (const row of ROWS) results.push(await ofRow(row)(turn));
      return results;
    };

  it.each<[string, (name: string, row: number) => Work]>([
    [
      "an effect",
      (name, row) => (turn) =>
        turn.effect(name, row, () => Math.random(), { readOnly: name === "check" }),
    ],
    ["a model", (name, row) => write(`${SUMMARY} Then ${name} row ${row}.`)],
  ])("as %s keeps all results, and loses no start", async (_, call) => {
    const job = await Job.approve(loop((row) => call("send", row)));
    const edited = loop((row) => inOrder(call("check", row), call("send", row)));
    expect(await job.run(edited)).toBe(job.approved);
    expect(job.starts.journal.effects).toHaveLength(2 * ROWS.length + 1);
  });
});

it("an added call keeps thousands of random values", async () => {
  const draw: Work = async (turn) => Array.from({ length: 3_000 }, () => turn.random());
  const job = await Job.approve(draw);
  expect(await job.run(inOrder(look, draw))).toBe(job.approved);
});

it.each(Array.from({ length: 40 }, (_, seed) => seed + 1))(
  "a random edit changes no approved value (seed %i)",
  async (seed) => {
    const random = randomOf(seed);
    const drawBlock = (n: number): readonly [number, Work] => [
      n,
      oneOf<Work>(random, [
        write(`Write part ${n}.`),
        act(`book ${n}`),
        link(`mail ${n}`),
        (turn) => Promise.all(["a", "b"].map((guest) => link(`invite ${n} ${guest}`)(turn))),
      ]),
    ];
    const toWork =
      (blocks: readonly (readonly [number, Work])[]): Work =>
      async (turn) => {
        const values: Record<number, unknown> = {};
        for (const [n, work] of blocks) values[n] = await work(turn);
        return values;
      };
    const before = [0, 1, 2, 3].map(drawBlock);
    const at = Math.floor(random() * before.length);
    const after = oneOf(random, [
      before.toSpliced(at, 1),
      before.toSpliced(at, 0, drawBlock(9)),
      [...before.toSpliced(at, 1), before[at]!],
    ]);

    const job = await Job.approve(toWork(before));
    expect(await job.run(toWork(before), "3333")).toBe(job.approved);
    let output = await job.run(toWork(after));
    if (STOPPED.test(output)) {
      job.answer("retry");
      output = await job.run(toWork(before), "1111");
    }

    const { 9: _added, ...kept } = JSON.parse(output);
    expect(JSON.parse(job.approved)).toMatchObject(kept);
  },
);

describe("equal calls in a loop, of which an edit has changed the first", () => {
  const repeat =
    (work: Work): Work =>
    async (turn) => {
      const results: unknown[] = [];
      for (const round of [1, 2, 3]) {
        results.push(await work(turn));
        await turn.ask(`Is round ${round} right?`);
      }
      return results.join();
    };

  async function finish(job: Job, work: Work): Promise<string> {
    for (let runs = 0; runs < 8; runs++) {
      const text = await job.run(work);
      if (!STOPPED.test(text) && !text.endsWith("?")) return text;
      job.answer(STOPPED.test(text) ? "keep" : "yes");
    }
    return "no end";
  }

  it("keep their own results after `keep`", async () => {
    let receipts = 0;
    const pay = (currency: string): Work =>
      repeat((turn) => turn.effect("pay", { currency }, () => ++receipts));
    const job = await Job.approve(pay("eur"));
    expect([await finish(job, pay("EUR")), receipts]).toEqual(['"1,2,3"', 3]);
  });

  it("keep their own responses after `keep`", async () => {
    const job = await Job.approve(repeat(write(SUMMARY)));
    expect(await finish(job, repeat(write(BRITISH)))).toBe('"answer 1,answer 2,answer 3"');
  });
});
