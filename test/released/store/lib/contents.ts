/**
 * Creates the stored data: every state that a task, a step and an effect can have, with unusual
 * names and texts. There is one function per group, and each names what it creates.
 */
import type { Move, Script } from "../team/team.ts";
import { type Any, type Cluster, until } from "./cluster.ts";
import type { Dice } from "./dice.ts";

/** A request as it was sent, and the task that it created. */
export interface Request {
  /** What the request is an example of. */
  readonly what: string;
  readonly body: { readonly idempotencyKey?: string; readonly [field: string]: unknown };
  readonly task: string;
  readonly conversation: string;
}

/** Feedback on a task. With an idempotency key it counts only once. */
export interface Feedback {
  readonly task: string;
  readonly body: {
    readonly quality: number;
    readonly step?: number;
    readonly idempotencyKey?: string;
  };
}

const ENDED: ReadonlySet<string> = new Set(["completed", "failed", "cancelled", "expired"]);
const SIDES = ["north", "east", "south", "west"] as const;
/** Larger outputs are split into chunks of this size. */
const CHUNK = 262_144;
const SKILLS = ["doing", "writing", "judging", "printing", "walking"] as const;
const ENSEMBLE = { strategy: { kind: "ensemble", agents: 3, aggregate: "majority" } } as const;

/** Waits at a door that is never opened. */
const NEVER: Move = { acts: [{ wait: "never" }] };
const long = (...pages: readonly (readonly [seed: string, bytes: number])[]): Move => ({ pages });

export class Maker {
  cluster: Cluster;
  readonly dice: Dice;
  readonly requests: Request[] = [];
  readonly feedback: Feedback[] = [];
  /** The doors at which agents wait. Whoever opens the data again must open them. */
  readonly doors: string[] = [];

  constructor(cluster: Cluster, dice: Dice) {
    this.cluster = cluster;
    this.dice = dice;
  }

  /** Submits a task. Most requests have an idempotency key, some with unusual characters. */
  async submit(
    what: string,
    skill: string | undefined,
    script: Script | string,
    more: object = {},
  ): Promise<Request> {
    const { dice } = this;
    const key = dice.below(5) === 0 ? {} : { idempotencyKey: `${dice.words(2)} ${dice.name()}` };
    const input = typeof script === "string" ? script : JSON.stringify(script);
    const body = {
      input,
      ...(skill === undefined ? {} : { requires: { [skill]: 1 } }),
      ...key,
      ...more,
    };
    const { task, conversation } = await this.cluster.post("/v1/tasks", body);
    const request = { what, body, task, conversation };
    this.requests.push(request);
    return request;
  }

  /** Waits for the task's end and returns it. */
  ended({ what, task }: Request): Promise<Any> {
    return until(`"${what}" ends`, async () => {
      const view = await this.cluster.get(`/v1/tasks/${task}?wait=10s`);
      return ENDED.has(view.status) && view;
    });
  }

  async run(
    what: string,
    skill: string | undefined,
    script: Script | string,
    more: object = {},
  ): Promise<Request> {
    const request = await this.submit(what, skill, script, more);
    await this.ended(request);
    return request;
  }

  /** Waits until the task waits for a person, and returns it. */
  waits({ what, task }: Request): Promise<Any> {
    return until(`"${what}" waits`, async () => {
      const view = await this.cluster.get(`/v1/tasks/${task}`);
      return view.status === "waiting" && view;
    });
  }

  async judge({ task }: Request, body: Feedback["body"]): Promise<void> {
    await this.cluster.post(`/v1/tasks/${task}/feedback`, body);
    this.feedback.push({ task, body });
  }

  door(): string {
    const name = `door-${this.doors.length + 1}`;
    this.doors.push(name);
    return name;
  }

  /**
   * Facts with difficult names: two that look equal, the longest possible, separators of keys, text
   * directions, invisible characters.
   */
  facts(count = 4): Record<string, unknown> {
    const { dice } = this;
    const odd = [
      ...'é e\u0301 / .. \u200f \u0000 fact/1 🧭 toString "'.split(" "),
      " ",
      "\n",
      "名".repeat(128),
      "𠮷".repeat(64),
    ];
    return Object.fromEntries(
      Array.from({ length: count }, () => [
        dice.below(2) === 0 ? dice.one(odd) : dice.words(1),
        dice.value(),
      ]),
    );
  }

  /**
   * Twelve hand-offs between four agents, alternately by name and by skill. One step may wait at a
   * door.
   */
  walk(door?: { readonly step: number; readonly name: string }): Script {
    return Array.from({ length: 13 }, (_, n): Move => {
      const next = SIDES[(n + 1) % 4] as string;
      const facts: Record<string, unknown> = {
        [`mark ${n}`]: this.dice.words(2),
        ...this.facts(1),
        ...(n > 3 ? { [`mark ${n - 4}`]: null } : {}),
      };
      const move: Move = {
        says: `${n + 1}. ${this.dice.words(5)}`,
        facts,
        ...(door?.step === n + 1 ? { acts: [{ wait: door.name }] } : {}),
      };
      if (n === 12) return move;
      return n % 2 === 0
        ? { ...move, to: next }
        : { ...move, requires: { [`walking-${next}`]: 1 } };
    });
  }
}

/** Creates tasks with every possible end, during the cluster's first run. */
export async function makeEnded(maker: Maker): Promise<void> {
  const { dice, cluster } = maker;
  const walk = await maker.run("12 hand-offs over 4 agents", "walking-north", maker.walk(), {
    conversation: `walk.${dice.name()}`,
    facts: maker.facts(8),
  });
  await maker.judge(walk, { quality: 0.9, step: 4, idempotencyKey: `good ${dice.words(1)}` });
  await maker.judge(walk, { quality: 0.2, step: 7 });

  const names = maker.facts(10);
  const removed = Object.fromEntries(
    Object.keys(names)
      .filter((_, i) => i % 2 === 0)
      .map((name) => [name, null]),
  );
  const strange = await maker.run(
    "odd names and texts",
    "doing",
    [{ says: dice.words(40), facts: { ...maker.facts(6), ...removed } }],
    {
      conversation: `C:_~${dice.name()}`,
      facts: names,
      observations: [
        { by: dice.words(1), text: dice.words(12) },
        { by: "\u202eresu", text: "\u0000\u2028" },
      ],
    },
  );
  await maker.run(
    "the same conversation again",
    "doing",
    [{ says: dice.words(3), facts: { ...removed, last: dice.value() } }],
    {
      conversation: strange.conversation,
      facts: { ...removed, again: dice.value() },
    },
  );
  for (const text of [
    "I need a room for two nights",
    "hello, I need something",
    "a train on Sunday",
    "can somebody help me",
  ]) {
    const asked = await maker.run(
      "plain words, routed by what they say",
      undefined,
      `${text}, ${dice.words(3)}`,
    );
    await maker.judge(asked, { quality: dice.below(101) / 100, idempotencyKey: dice.words(3) });
  }

  await maker.run("failed in every attempt", "doing", [
    { acts: [{ fail: `no: ${dice.words(4)}`, attempts: 9 }] },
  ]);
  await maker.run("failed once, then done", "doing", [
    { acts: [{ fail: dice.words(2), attempts: 1 }], says: dice.words(2), quality: 0.7 },
  ]);
  await maker.run("failed at a hand-off to nobody", "doing", [
    { says: dice.words(3), facts: maker.facts(2), to: "nobody" },
  ]);
  await maker.run("failed at one hand-off too many", "walking", maker.walk(), {
    maxTransitions: 2,
  });
  await maker.run("expired", "doing", [NEVER], { deadlineMs: 700 });
  const cancelled = await maker.submit("cancelled while it ran", "doing", [NEVER]);
  const queued = await maker.submit("cancelled while it was queued", "doing", [{}], {
    conversation: cancelled.conversation,
  });
  for (const { task } of [queued, cancelled])
    await fetch(`${cluster.urls[1]}/v1/tasks/${task}`, { method: "DELETE" });

  const [left, right] = [dice.words(2), dice.words(3)];
  const votes = {
    red: { says: left },
    green: { says: right, facts: maker.facts(2) },
    blue: { says: ` ${right}\n`, quality: 1 },
  };
  for (const aggregate of ["majority", "weighted", "first"]) {
    await maker.run(`an ensemble, ${aggregate}`, "judging", votes, {
      strategy: { ...ENSEMBLE.strategy, aggregate },
    });
  }
  const inTime = { strategy: { ...ENSEMBLE.strategy, quorum: 2 }, deadlineMs: 1_500 };
  await maker.run(
    "an ensemble that its deadline cut short",
    "judging",
    { ...votes, blue: NEVER },
    inTime,
  );

  const shared = dice.name();
  await maker.run("a long text", "printing", [long([shared, CHUNK], [dice.name(), 70_000])]);
  const other = { ...long([shared, CHUNK], [dice.name(), CHUNK + 9]), to: "hand" };
  await maker.run("a long text that shares a chunk with it", "printing", [other, { says: "read" }]);

  const effects = [
    { effect: "order", input: maker.facts(2) },
    { effect: "pay", throws: 1 },
    { effect: "tell", throws: 9, caught: true },
  ] as const;
  await maker.run("effects: done, repeated in the next attempt, refused", "doing", [
    { acts: effects },
  ]);
  await maker.run(
    "a model's answers",
    "writing",
    [{ acts: [{ generate: "verse" }, { generate: "refrain" }] }],
    { budgetUsd: 1 },
  );
  await maker.run("ended by its budget", "writing", verses(5), { budgetUsd: 0.04 });
  await makeAny(maker);
}

/** Random tasks, to cover cases that the lists above miss. */
async function makeAny(maker: Maker): Promise<void> {
  const { dice } = maker;
  const conversations = Array.from({ length: 3 }, () => `any.${dice.name()}`);
  const moves = (count: number): readonly Move[] =>
    Array.from({ length: count }, (_, n): Move => {
      const acts = Array.from({ length: dice.below(3) }, () => ({
        effect: dice.name(),
        input: dice.value(),
      }));
      const move = {
        acts,
        says: dice.words(dice.below(30)),
        facts: maker.facts(dice.below(4)),
        quality: dice.below(101) / 100,
      };
      return n === count - 1
        ? move
        : { ...move, requires: { [dice.one(SKILLS)]: 1, [dice.one(SKILLS)]: 0 } };
    });
  for (let n = 1; n <= 12; n++) {
    const more = dice.below(3) === 0 ? {} : { conversation: dice.one(conversations) };
    await maker.run(`anything, ${n}`, dice.one(SKILLS), moves(1 + dice.below(5)), {
      ...more,
      facts: maker.facts(dice.below(6)),
    });
  }
}

/** Each verse costs 0.015 US dollars. */
function verses(count: number): readonly Move[] {
  return Array.from({ length: count }, () => ({ acts: [{ generate: "verse" }], to: "poet" }));
}

/**
 * Creates work that is still open when the processes are killed. `called` resolves when the task is
 * calling an effect of this name.
 */
export async function makeOpen(
  maker: Maker,
  called: (task: string, effect: string) => Promise<void>,
): Promise<{ readonly overdue: string; readonly patient: string }> {
  const { dice, cluster } = maker;
  const call = (effect: string, onDoubt: "sameKey" | "repeat" | "ask") => ({
    effect,
    onDoubt,
    input: maker.facts(1),
    waits: maker.door(),
  });

  // First, because a worker is killed for it. After that it is unclear whether the call was made,
  // and a person is asked.
  const doubt = await maker.submit("an effect in doubt that a person is asked about", "doing", [
    { acts: [{ effect: "order" }, call("pay", "ask"), { effect: "tell" }] },
  ]);
  await called(doubt.task, "pay");
  await killWorkerOf(cluster, doubt);
  await maker.waits(doubt);

  const done = [
    { effect: "order", input: maker.facts(2) },
    { effect: "tell", throws: 9, caught: true },
  ] as const;
  const question = [...done, { ask: dice.words(9) }, { effect: "pay" }] as const;
  await maker.waits(
    await maker.submit("a question, after an effect that was done and one that failed", "doing", [
      { acts: question },
    ]),
  );
  const poem = [
    { generate: "verse" },
    { ask: `${dice.words(4)}?` },
    { generate: "refrain" },
  ] as const;
  await maker.waits(
    await maker.submit("a question after a model's answer", "writing", [{ acts: poem }], {
      facts: maker.facts(3),
    }),
  );
  const [verse, second, ...rest] = verses(5);
  const partly = [
    verse,
    { ...second, acts: [{ ask: "go on?" }, { generate: "verse" }] },
    ...rest,
  ] as readonly Move[];
  await maker.waits(
    await maker.submit("a budget that is partly spent", "writing", partly, { budgetUsd: 0.04 }),
  );
  const panel = {
    red: { says: "yes" },
    green: { acts: [{ ask: "yes or no?" }] },
    blue: { acts: [{ ask: "no or yes?" }] },
  };
  await maker.waits(
    await maker.submit(
      "an ensemble, one of whom has answered and two ask",
      "judging",
      panel,
      ENSEMBLE,
    ),
  );

  for (const onDoubt of ["sameKey", "repeat", "ask"] as const) {
    const acts = [{ effect: "order" }, call(`pay-${onDoubt}`, onDoubt), { effect: "tell" }];
    const { task } = await maker.submit(`an effect that is being called, ${onDoubt}`, "doing", [
      { acts },
    ]);
    await called(task, `pay-${onDoubt}`);
  }
  const said = long([dice.name(), CHUNK + 5_000]);
  const half = { red: said, green: { ...said, acts: [{ wait: maker.door() }] }, blue: NEVER };
  await maker.submit(
    "an ensemble, one of whom has answered, with a long text",
    "judging",
    half,
    ENSEMBLE,
  );

  const atDoor = maker.walk({ step: 6, name: maker.door() });
  const walk = await maker.submit("5 of 12 hand-offs", "walking-north", atDoor, {
    facts: maker.facts(3),
  });
  const { conversation } = walk;
  const next = [{ says: dice.words(3), facts: maker.facts(2) }];
  await maker.submit("queued behind it", "doing", next, { conversation, facts: maker.facts(3) });
  // Only red answers, so that the same one is always first.
  const race = { red: { says: dice.words(2) }, green: NEVER, blue: NEVER };
  const first = { strategy: { ...ENSEMBLE.strategy, aggregate: "first" } };
  await maker.submit("queued behind it, an ensemble", "judging", race, { conversation, ...first });
  await until(
    "the walk is at its door",
    async () => (await cluster.get(`/v1/tasks/${walk.task}`)).steps.length === 5,
  );

  // These two need half a minute. Until then the next attempt is not due and the deadline has not
  // passed.
  const failing = [{ acts: [{ fail: dice.words(3), attempts: 1 }], says: dice.words(2) }];
  const { task: patient } = await maker.submit(
    "a step that waits for its next attempt",
    "patience",
    failing,
  );
  await until(
    "the first attempt has failed",
    async () => (await cluster.get("/v1/agents/patient")).triple.capabilities.patience.done < 1,
  );
  const { task: overdue } = await maker.submit(
    "a deadline that passes while nothing runs",
    "doing",
    [NEVER],
    { deadlineMs: 25_000 },
  );
  return { overdue, patient };
}

/** Creates some work of each kind, ended and open, before a coordinator is paused. */
export async function makeBefore(maker: Maker): Promise<void> {
  const { dice } = maker;
  const walk = { conversation: `walk.${dice.name()}`, facts: maker.facts(6) };
  await maker.run("12 hand-offs over 4 agents", "walking-north", maker.walk(), walk);
  await maker.run("a long text", "printing", [long([dice.name(), CHUNK + 70_000])]);
  const effects = [{ effect: "order", input: maker.facts(2) }, { effect: "pay" }] as const;
  await maker.run("effects that were done", "doing", [{ acts: effects }]);
  await maker.waits(
    await maker.submit("a question, after effects", "doing", [
      { acts: [...effects, { ask: dice.words(9) }] },
    ]),
  );
  const panel = {
    red: { says: "yes" },
    green: { acts: [{ ask: "yes or no?" }] },
    blue: { acts: [{ ask: "no or yes?" }] },
  };
  await maker.waits(
    await maker.submit(
      "an ensemble, one of whom has answered and two ask",
      "judging",
      panel,
      ENSEMBLE,
    ),
  );
}

/** Creates work while one of three coordinators is paused. */
export async function makeLate(maker: Maker): Promise<void> {
  const { dice } = maker;
  const conversation = `late.${dice.name()}`;
  for (let n = 1; n <= 4; n++) {
    await maker.run(
      `while a coordinator was away, ${n}`,
      "doing",
      [{ says: dice.words(4), facts: maker.facts(2) }],
      { conversation },
    );
  }
  await maker.run("a long text that it lacks", "printing", [long([dice.name(), CHUNK + 1])], {
    conversation,
  });
}

async function killWorkerOf(cluster: Cluster, { task, conversation }: Request): Promise<void> {
  const { tasks } = await cluster.get(`/v1/conversations/${conversation}/timeline`);
  const { worker } = tasks.find((one: Any) => one.task === task).starts.at(-1);
  const { workers } = await cluster.get("/v1/cluster");
  process.kill(workers.find(({ id }: Any) => id === worker).pid, "SIGKILL");
}
