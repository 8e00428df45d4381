/**
 * Calls that 1.1.0 has recorded keep their keys and their undos. Each history is played with the
 * upgrade before each of its commands, and must have the same result as without one.
 */
import {
  type Command,
  type CommandResult,
  type EffectDone,
  type EffectIntended,
  encodeEffectKey,
  encodeLevelEntry,
} from "@triad/protocol";
import { expect, test } from "vitest";
import { loadMigrations } from "../../src/log/load-migrations.ts";
import { StateMachine } from "../../src/log/state-machine.ts";
import { ownsUndo } from "../../src/rules/state/ledger/holders.ts";
import { readKnownEffects } from "../../src/rules/state/store/journal.ts";
import { Chats } from "./chat-state.ts";
import { fenceOf, finished, openTask, pick, sha256 } from "./memory-state.ts";

const TIMEOUT = { kind: "threw", error: { code: "TRIAD_STEP_FAILED", message: "late" } } as const;
const UNKNOWN = { outcome: TIMEOUT, doubt: true, keyUse: "used" } as const;
const REJECTED = { outcome: TIMEOUT, keyUse: "refused" } as const;
const PAID = { outcome: { kind: "returned", value: '"receipt"' } } as const;

class History extends Chats {
  /** The key of each call. */
  readonly keys: string[] = [];
  commandsLeft: number;

  /** @param upgradeAfter the number of commands that the rules of level 10 apply */
  constructor(upgradeAfter: number) {
    super(undefined, {}, 10);
    this.commandsLeft = upgradeAfter;
  }

  override one(command: Command, at: number): CommandResult {
    if (this.commandsLeft-- === 0)
      this.keep(new StateMachine(this, sha256).apply(encodeLevelEntry(11)).writes);
    return super.one(command, at);
  }

  pay(task: string, n: number, end: Partial<EffectDone>, more: Partial<EffectIntended> = {}): void {
    const place = { task, step: 1, member: 0 };
    const call = { ...place, fence: fenceOf(this, task), n };
    const equality = { digest: "pay", rule: "sameKey" } as const;
    const tool = { name: "tool:pay", kind: "tool", toolCall: `call ${n}`, undo: true } as const;
    const intent = { ...call, ...tool, equality, inputDigest: `${n}`, onDoubt: "sameKey" } as const;
    const { equalCall, effect } = this.one(
      { type: "EffectIntended", ...intent, ...more },
      ++this.at,
    );
    this.keys.push(equalCall?.key ?? sha256(encodeEffectKey(place, n, effect?.round ?? 0)));
    this.run({ type: "EffectDone", ...call, ...PAID, ...end });
  }

  /** Suspends the task at a question, so that the next message can begin. */
  ask(task: string, n: number): void {
    const call = { task, step: 1, member: 0, fence: fenceOf(this, task), n };
    const question = {
      name: "ask",
      inputDigest: "ask",
      onDoubt: "ask",
      question: "Go on?",
    } as const;
    this.run({ type: "EffectIntended", ...call, ...question });
  }

  answer(task: string, n: number): void {
    const verdict = { kind: "done", value: '"yes"' } as const;
    const assign = [pick(this, task, 1, "alice", "w1")];
    this.run({ type: "EffectResolved", task, n, verdict, request: `${task} ${n}`, assign });
  }

  /** Returns the numbers of the calls that the task's worker is told to undo. */
  cancel(task: string): readonly number[] {
    this.run({ type: "EndTask", task, status: "cancelled", assign: [] });
    const { step, undoing } = this.task(task)!;
    if (undoing === undefined) return [];
    const { effects } = readKnownEffects(this, task, 1, { ...step!.members[0]!, start: 9 });
    return effects
      .filter(({ undo, n }) => undo && ownsUndo(this, this.effect(task, 1, 0, n)!))
      .map(({ n }) => n);
  }

  /** Equal letters are equal keys. */
  get letters(): string {
    return this.keys.map((key) => "ABCD"[[...new Set(this.keys)].indexOf(key)]).join("");
  }
}

const HISTORIES: readonly [string, (history: History) => unknown, unknown][] = [
  [
    "repeats keep a key until one has a result, and only that one is undone",
    (history) => {
      history.begin("t1");
      for (const [i, end] of [UNKNOWN, UNKNOWN, PAID, PAID].entries())
        history.pay("t1", i + 1, end);
      return [history.letters, history.cancel("t1")];
    },
    ["AAAB", [3, 4]],
  ],
  [
    "a rejection frees a key, unless an earlier try may have happened",
    (history) => {
      history.begin("t1");
      for (const [i, end] of [REJECTED, UNKNOWN, REJECTED, PAID].entries())
        history.pay("t1", i + 1, end);
      return history.letters;
    },
    "ABBB",
  ],
  [
    "a waiting task gets its key back from a later message, whose payment then stays",
    (history) => {
      history.begin("t1");
      history.pay("t1", 1, UNKNOWN);
      history.ask("t1", 2);
      history.begin("t2");
      history.pay("t2", 1, PAID);
      history.run(finished(history, "t2"));
      history.answer("t1", 2);
      history.pay("t1", 3, PAID);
      return [history.letters, history.cancel("t1")];
    },
    ["AAA", []],
  ],
  [
    "a step's own loop keeps its key",
    (history) => {
      const plain = {
        name: "pay",
        kind: "effect",
        equality: undefined,
        toolCall: undefined,
      } as never;
      history.begin("t1");
      history.pay("t1", 1, UNKNOWN, plain);
      history.pay("t1", 2, UNKNOWN, Object.assign({ repeats: 1 }, plain));
      history.pay("t1", 3, PAID, Object.assign({ repeats: 2 }, plain));
      return [history.letters, history.cancel("t1")];
    },
    ["AAA", [3]],
  ],
  [
    "a freed key stays free",
    (history) => {
      history.begin("t1");
      history.pay("t1", 1, UNKNOWN);
      const fence = fenceOf(history, "t1");
      history.run({ type: "FreeKey", task: "t1", step: 1, member: 0, n: 1, fence, who: "" });
      history.pay("t1", 2, PAID);
      return history.letters;
    },
    "AB",
  ],
];

test.each(HISTORIES)("%s", (_name, play, expected) => {
  for (let upgradeAfter = 0; upgradeAfter < 16; upgradeAfter++)
    expect(play(new History(upgradeAfter)), `after ${upgradeAfter}`).toEqual(expected);
});

test("a write is removed with the last of its calls", () => {
  const history = new History(0);
  history.begin("t1");
  history.pay("t1", 1, UNKNOWN);
  history.pay("t1", 2, PAID);
  history.run(finished(history, "t1"));
  expect(history.list("write/").size).toBe(1);
  history.run({ type: "ForgetConversation", conversation: "of-t1" });
  history.pass(1_000);
  expect([history.task("t1"), history.list("write/").size]).toEqual([undefined, 0]);
});

test("a result that has kept its doubt at level 10 is not taken for a caught error", () => {
  const history = new History(Number.POSITIVE_INFINITY);
  history.begin("t1");
  // An operator's `--done` has left such a record.
  history.pay("t1", 1, { doubt: true }, { onDoubt: "ask" });
  history.commandsLeft = 0;
  history.pay("t1", 2, PAID, { onDoubt: "ask" });
  expect(history.letters).toBe("AB");
});

test("what a caller was charged at level 2 moves from its call to the called task", () => {
  const state = new Chats(undefined, {}, 2);
  state.run(openTask("t", { assign: [pick(state, "t", 1, "alice", "w1")] }));
  const place = { task: "t", step: 1, member: 0, fence: fenceOf(state, "t"), n: 1 };
  const intent = { name: "call", inputDigest: "x", onDoubt: "sameKey" } as const;
  const call = { task: "called", conversation: "of-called", input: "Go.", to: "bob", facts: {} };
  const assign = [pick(state, "called", 1, "bob", "w1")];
  state.run({ type: "EffectIntended", ...place, ...intent, call, assign });
  const usage = { tokensIn: 3, tokensOut: 2, costUsd: 1 };
  state.run(finished(state, "called", { usage }));
  expect(state.effect("t", 1, 0, 1)).toMatchObject({ paid: usage });

  const { tx } = state;
  loadMigrations().migrate(tx, 11, (...address) => JSON.stringify(address));
  expect(tx.task("called")?.parent?.paid).toEqual(usage);
  expect(tx.effect("t", 1, 0, 1)).not.toHaveProperty("paid");
});
