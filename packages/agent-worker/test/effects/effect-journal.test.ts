/**
 * A step's calls over several starts, attempts and edits of the code. No recorded call is repeated,
 * and none gets the record of another.
 */

import { randomBytes, randomInt } from "node:crypto";
import { limits, type StoredBody } from "@triad/protocol";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import type { Turn } from "../../src/index.ts";
import { StepStarts } from "../support/step-starts.ts";
import { virtualTime } from "../support/virtual-time.ts";

/**
 * A quarter of an hour from now. Never with whole seconds: such a time counts as given by a person,
 * and one in a thousand would have them by chance.
 */
function inAQuarter(): string {
  const atMs = Date.now() + 15 * 60_000;
  return new Date(atMs % 1_000 === 0 ? atMs + 1 : atMs).toISOString();
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Records what was done outside. */
function ledger() {
  const done: string[] = [];
  return {
    done,
    does:
      <T>(what: string, value: T) =>
      (): T => {
        done.push(what);
        return value;
      },
  };
}

describe("a repeated call", () => {
  test("of parallel branches gets its own result, whichever branch is faster", async () => {
    using _time = virtualTime();
    const { done } = ledger();
    const starts = new StepStarts(async (turn) => {
      const trip = async (city: string, ms: number) => {
        const hotel = await turn.effect("find", { city }, async () => {
          await pause(ms);
          return `hotel in ${city}`;
        });
        return turn.effect("book", { hotel }, () => {
          done.push(hotel);
          return hotel;
        });
      };
      const hotels = await Promise.all([trip("Rome", 30), trip("Oslo", 1)]);
      if (turn.attempt === 1) throw new Error("a passing error");
      return turn.finish({ output: hotels });
    });
    expect(await starts.start()).toMatchObject({ kind: "failed" });
    expect(await starts.start()).toMatchObject({ output: '["hotel in Rome","hotel in Oslo"]' });
    expect(done).toEqual(["hotel in Oslo", "hotel in Rome"]);
  });

  test("with a similar id in the input makes a person decide if rows come in another order", async () => {
    const { done } = ledger();
    const rows = ["3f0c8d1e-8f0e-4b36-9d0e-0d9a3f6f7a01", "3f0c8d1e-8f0e-4b36-9d0e-0d9a3f6f7a02"];
    const starts = new StepStarts(async (turn) => {
      for (const id of turn.attempt === 1 ? rows : [...rows].reverse()) {
        await turn.effect("pay", { id }, () => void done.push(id));
        if (turn.attempt === 1) throw new Error("after the first");
      }
      return turn.finish();
    });
    await starts.start();
    // The second row may or may not be the first. Nobody can know, so a person is asked.
    expect(await starts.start()).toMatchObject({ kind: "waits" });
    expect(starts.journal.question).toMatch(
      /Was the call "pay" with the input .*7a02.* already made\?/,
    );
    starts.journal.resolve("repeat");
    expect(await starts.start()).toMatchObject({ kind: "finished" });
    expect(done).toEqual(rows);
  });

  test("with an id gets its result even if its input has changed", async () => {
    const { done, does } = ledger();
    let price = 10;
    const starts = new StepStarts(async (turn) => {
      for (const order of turn.attempt === 1 ? ["a", "b"] : ["b", "c", "a"]) {
        await turn.effect("pay", { order, price: price++ }, does(order, null), { id: order });
      }
      if (turn.attempt === 1) throw new Error("later");
      return turn.finish();
    });
    await starts.start();
    expect(await starts.start()).toMatchObject({ kind: "finished" });
    expect(done).toEqual(["a", "b", "c"]);
  });

  test("that got an id in an edit of the code still gets its result", async () => {
    const { done, does } = ledger();
    const starts = new StepStarts(async (turn) => {
      await turn.effect(
        "pay",
        { order: 7 },
        does("paid", 1),
        turn.attempt === 1 ? {} : { id: "7" },
      );
      if (turn.attempt === 1) throw new Error("later");
      return turn.finish();
    });
    await starts.start();
    expect(await starts.start()).toMatchObject({ kind: "finished" });
    expect(done).toEqual(["paid"]);
  });

  test.concurrent.each<[string, () => unknown]>([
    ["the time", () => new Date().toISOString()],
    ["the time as a number", () => Date.now()],
    ["a time relative to now", inAQuarter],
    ["a UUID", () => crypto.randomUUID()],
    ["a random number", () => Math.random()],
    ["a random invoice number", () => 100_000 + Math.floor(Math.random() * 900_000)],
    ["a random number in a text", () => `R-${10_000_000 + Math.floor(Math.random() * 90_000_000)}`],
    ["a random integer", () => randomInt(1_000_000, 9_000_000)],
    ["random bytes", () => `id-${randomBytes(8).toString("hex")}`],
    ["a random text", () => Math.random().toString(36).slice(2, 10)],
    ["the date in words", () => `It is ${new Date().toString()}`],
    ["the time to the minute", () => new Date().toISOString().slice(0, 16)],
    [
      "the time in another time zone",
      () => new Date().toLocaleString("de-DE", { timeZone: "Asia/Kolkata" }),
    ],
    [
      "the time in another calendar",
      () => new Intl.DateTimeFormat("ar-SA", { dateStyle: "full", timeStyle: "medium" }).format(),
    ],
  ])("gets its result although its input contains %s", async (_what, passing) => {
    const { done, does } = ledger();
    const starts = new StepStarts(async (turn) => {
      const receipt = await turn.effect(
        "pay",
        { order: 7, passing: passing() },
        does("paid", "receipt"),
      );
      if (turn.attempt === 1) throw new Error("later");
      return turn.finish({ output: receipt });
    });
    await starts.start();
    // Waits until the clock shows another second.
    await pause(1_050);
    expect(await starts.start()).toMatchObject({ output: "receipt" });
    expect(done).toEqual(["paid"]);
  });

  test("gets its result although its input contains a new random id beside one that an earlier call has made", async () => {
    const { done, does } = ledger();
    const starts = new StepStarts(async (turn) => {
      const order = await turn.effect("order", {}, () => crypto.randomUUID());
      const receipt = await turn.effect(
        "pay",
        { order, trace: crypto.randomUUID() },
        does("paid", "receipt"),
      );
      if (turn.attempt === 1) throw new Error("later");
      return turn.finish({ output: receipt });
    });
    await starts.start();
    expect(await starts.start()).toMatchObject({ output: "receipt" });
    expect(done).toEqual(["paid"]);
  });

  test("whose input has changed makes a person decide whether it is the same call", async () => {
    const { done, does } = ledger();
    const starts = new StepStarts(async (turn) => {
      const receipt = await turn.effect(
        "pay",
        { price: 10 + turn.attempt },
        does("paid", "receipt"),
      );
      if (turn.attempt === 1) throw new Error("later");
      return turn.finish({ output: receipt });
    });
    await starts.start();
    expect(await starts.start()).toMatchObject({ kind: "waits" });
    expect(starts.journal.question).toContain('returned "receipt"');
    expect(starts.logged.join()).toContain("give the call an `id`");
    starts.journal.resolve({ value: '"the receipt"' });
    expect(await starts.start()).toMatchObject({ output: "the receipt" });
    expect(done).toEqual(["paid"]);
  });

  test.each<[string, { readonly value: string } | "repeat", number]>([
    ["is the same call", { value: '"the receipt"' }, 1],
    ["is another call", "repeat", 2],
  ])(
    "whose input changes at every start is asked about only twice if a person says that it %s",
    async (_what, word, paid) => {
      const { done, does } = ledger();
      let price = 0;
      const starts = new StepStarts(async (turn) => {
        await turn.effect("pay", { price: ++price }, does("paid", "receipt"));
        if (turn.attempt === 1) throw new Error("later");
        return turn.finish();
      });
      await starts.start();
      let asked = 0;
      while ((await starts.start()).kind === "waits" && asked++ < 10) starts.journal.resolve(word);
      expect([asked, done.length]).toEqual([2, paid]);
    },
  );

  test("of a model or a question gets the answer for its own row when rows come in another order", async () => {
    let rows = [17, 18];
    const starts = new StepStarts(async (turn) => {
      const said: unknown[] = [];
      for (const row of rows) {
        const { text } = await turn.generate({
          prompt: `Write a kind letter to the customer of order ${row}`,
        });
        said.push(
          `${row} ${text} ${await turn.ask(`Shall I send the letter about order ${row}?`)}`,
        );
      }
      return turn.finish({ output: said });
    });
    starts.answer = ({ prompt }) => `letter ${prompt.slice(-2)}`;
    for (const order of [[18, 17], [17, 18], rows]) {
      const outcome = await starts.start();
      if (outcome.kind === "finished") break;
      starts.journal.resolve({
        value: JSON.stringify(`answer to ${starts.journal.question?.slice(-3)}`),
      });
      rows = order;
    }
    expect(await starts.start()).toMatchObject({
      output: '["17 letter 17 answer to 17?","18 letter 18 answer to 18?"]',
    });
    expect(starts.requests).toHaveLength(2);
  });

  test.each([
    ["Ada", "Ben", "Cem"],
    ["101", "102", "100"],
  ])(
    "of turn.ask keeps its answer when an edit adds a new question before it, which is asked: %s",
    async (first, second, added) => {
      let bosses = [first, second];
      const starts = new StepStarts(async (turn) => {
        const said: unknown[] = [];
        for (const boss of bosses) said.push(await turn.ask(`${boss}, may this be paid?`));
        return turn.finish({ output: said });
      });
      for (const next of [bosses, [added, first, second], [added, first, second]]) {
        await starts.start();
        starts.journal.resolve({
          value: JSON.stringify(`yes, ${starts.journal.question?.slice(0, 3)}`),
        });
        bosses = next;
      }
      expect(await starts.start()).toMatchObject({
        output: JSON.stringify(bosses.map((boss) => `yes, ${boss}`)),
      });
    },
  );

  test.each([
    ["Shal I send it?", "Shall I send it?"],
    ["Shall I send it?", "May I send it now?"],
    ["Should I send the letter to Ada?", "May I send this letter to Ada?"],
  ])("of turn.ask is asked again if the question was reworded: %s %s", async (before, after) => {
    const starts = new StepStarts(async (turn) => turn.finish({ output: await turn.ask(before) }));
    await starts.start();
    starts.journal.resolve({ value: '"yes"' });
    starts.step = async (turn) => turn.finish({ output: await turn.ask(after) });
    await starts.start();
    expect(starts.journal.question).toBe(after);
  });

  test("of turn.ask whose numbers change at every start is asked twice, and then stops", async () => {
    let price = 100;
    const starts = new StepStarts(async (turn) =>
      turn.finish({ output: await turn.ask(`The price is ${++price}. Shall I buy?`) }),
    );
    for (const answer of ['"yes"', '"yes, still"']) {
      expect(await starts.start()).toMatchObject({ kind: "waits" });
      starts.journal.resolve({ value: answer });
    }
    await starts.start();
    expect(starts.journal.question).toContain("its question differs in each replay");
    starts.journal.resolve({ value: '"keep"' });
    expect(await starts.start()).toMatchObject({ output: "yes, still" });
  });

  test("of turn.ask or turn.generate with an id gets its answer whatever its new words are", async () => {
    const starts = new StepStarts(async (turn) => {
      const { text } = await turn.generate({ prompt: "Write a letter.", id: "letter" });
      return turn.finish({ output: await turn.ask(`Send ${text}?`, { id: "send" }) });
    });
    await starts.start();
    starts.journal.resolve({ value: '"yes"' });
    starts.step = async (turn) => {
      const { text } = await turn.generate({
        prompt: "Please tell 12 customers that we are closed.",
        id: "letter",
      });
      return turn.finish({
        output: [text, await turn.ask("May it go out in 3 days?", { id: "send" })],
      });
    };
    expect(await starts.start()).toMatchObject({ output: '["answer","yes"]' });
    expect(starts.requests).toHaveLength(1);
  });

  test("of turn.generate gets its answer although the conversation has changed the prompt", async () => {
    const starts = new StepStarts(async (turn) => {
      const { text } = await turn.generate();
      const shorter = await turn.generate({ prompt: `${turn.prompt()}\nBe brief.` });
      return turn.finish({ output: await turn.ask(`Send "${text}" or "${shorter.text}"?`) });
    });
    starts.template = "{{transcript:text}}\n{{facts:json}}\n{{input:text}}";
    await starts.start();
    starts.journal.resolve({ value: '"yes"' });
    expect(
      await starts.start({ facts: { address: "5 New Road", orders: [1, 2, 3] } }),
    ).toMatchObject({ output: "yes" });
    expect(starts.requests).toHaveLength(2);
  });

  test("with the same name and input as another one has a separate result", async () => {
    let count = 0;
    const starts = new StepStarts(async (turn) => {
      const drawn = [
        await turn.effect("draw", null, () => ++count),
        await turn.effect("draw", null, () => ++count),
      ];
      if (turn.attempt === 1) throw new Error("later");
      return turn.finish({ output: drawn });
    });
    await starts.start();
    expect(await starts.start()).toMatchObject({ output: "[1,2]" });
  });

  test("gets its result although a call was added to the waiting step", async () => {
    const { done, does } = ledger();
    const starts = new StepStarts(async (turn) => {
      await turn.effect("pay", {}, does("paid", null));
      const { text } = await turn.generate({ prompt: "Write a letter." });
      return turn.finish({ output: await turn.ask(`Shall I send "${text}"?`) });
    });
    expect(await starts.start()).toMatchObject({ kind: "waits" });
    starts.journal.resolve({ value: '"yes"' });
    starts.step = async (turn) => {
      await turn.effect("weigh", {}, does("weighed", null));
      await turn.effect("pay", {}, does("paid", null));
      const { text } = await turn.generate({ prompt: "Write a letter." });
      return turn.finish({ output: await turn.ask(`Shall I send "${text}"?`) });
    };
    expect(await starts.start()).toMatchObject({ output: "yes" });
    expect([done, starts.requests.length]).toEqual([["paid", "weighed"], 1]);
  });

  test("of turn.ask does not get the answer to another question", async () => {
    const starts = new StepStarts(async (turn) =>
      turn.finish({ output: await turn.ask("Shall I send the letter?") }),
    );
    await starts.start();
    starts.journal.resolve({ value: '"yes"' });
    starts.step = async (turn) => {
      const refund = await turn.ask("Refund 500 euros to customer Blum?");
      return turn.finish({ output: [refund, await turn.ask("Shall I send the letter?")] });
    };
    expect(await starts.start()).toMatchObject({ kind: "waits" });
    expect(starts.journal.question).toBe("Refund 500 euros to customer Blum?");
    starts.journal.resolve({ value: '"no"' });
    // The new question may be the old one in other words, so the old answer no longer counts.
    await starts.start();
    expect(starts.journal.question).toBe("Shall I send the letter?");
    starts.journal.resolve({ value: '"later"' });
    expect(await starts.start()).toMatchObject({ output: '["no","later"]' });
  });
});

describe("a failed call", () => {
  test("that the step handled is not repeated, but the one that ended the attempt is", async () => {
    const { done } = ledger();
    const starts = new StepStarts(async (turn) => {
      const pay = (card: string) =>
        turn.effect("charge", { card }, () => {
          if (card === "first" && turn.attempt === 1)
            throw Object.assign(new Error("refused"), { name: "CardError", code: "declined" });
          done.push(card);
          return card;
        });
      const card = await pay("first").catch((error: Error & { code: string }) => {
        // The agent's code must decide the same in every start.
        if (error.name !== "CardError" || error.code !== "declined") throw error;
        return pay("second");
      });
      await turn.effect("mail", null, () => {
        if (turn.attempt < 3) throw new Error("mail is down");
        done.push("mailed");
      });
      return turn.finish({ output: card });
    });
    for (const again of [[3], [3]])
      expect(await starts.start()).toMatchObject({ kind: "failed", again });
    expect(await starts.start()).toMatchObject({ output: "second" });
    expect(done).toEqual(["second", "mailed"]);
  });

  test.each<[string, (turn: Turn, call: () => Promise<unknown>) => Promise<unknown>]>([
    ["unchanged", (_turn, call) => call()],
    [
      "as the cause of another error",
      (_turn, call) =>
        call().catch((cause: unknown) => Promise.reject(new Error("no payment", { cause }))),
    ],
    [
      "as another error",
      (_turn, call) => call().catch(() => Promise.reject(new Error("no payment"))),
    ],
    [
      "in an AggregateError",
      (_turn, call) => Promise.any([call(), Promise.reject(new Error("x"))]),
    ],
    [
      "after another call",
      async (turn, call) => {
        try {
          return await call();
        } catch (error) {
          await turn.effect("tell", null, () => null);
          throw error;
        }
      },
    ],
  ])("is repeated by the next attempt if it was thrown %s", async (_how, wrap) => {
    let calls = 0;
    const starts = new StepStarts(async (turn) => {
      const call = () =>
        turn.effect("pay", 1, () => (++calls === 1 ? Promise.reject(new Error("closed")) : "paid"));
      return turn.finish({ output: await wrap(turn, call) });
    });
    expect(await starts.start()).toMatchObject({ kind: "failed", again: [1] });
    expect(await starts.start()).toMatchObject({ output: "paid" });
  });

  test("is not repeated after the step undid its work, but a failed undo is repeated", async () => {
    const { done, does } = ledger();
    const starts = new StepStarts(async (turn) => {
      const room = await turn.effect("hold", { room: 7 }, does("held", "room 7"));
      try {
        await turn.effect("pay", { room }, () =>
          turn.attempt === 1 ? Promise.reject(new Error("declined")) : done.push("paid"),
        );
      } catch (error) {
        await turn.effect("release", { room }, () =>
          turn.attempt === 1 ? Promise.reject(new Error("busy")) : done.push("released"),
        );
        throw error;
      }
      return turn.finish({ output: room });
    });
    expect(await starts.start()).toMatchObject({
      kind: "failed",
      error: { message: "busy" },
      again: [3],
    });
    for (let i = 0; i < 2; i++)
      expect(await starts.start()).toMatchObject({
        kind: "failed",
        error: { message: expect.stringMatching(/^declined \("pay" was not retried.*`retry`\)$/) },
      });
    expect(done).toEqual(["held", "released"]);
    expect(starts.logged.join()).toContain('after the failure, the step called \\"release\\"');
  });

  test("is repeated with all other calls after an undo if they have an id for each attempt", async () => {
    const { done, does } = ledger();
    const starts = new StepStarts(async (turn) => {
      const id = `attempt ${turn.attempt}`;
      const room = await turn.effect("hold", {}, does("held", 7), { id });
      try {
        await turn.effect(
          "pay",
          {},
          () => (turn.attempt === 1 ? Promise.reject(new Error("declined")) : done.push("paid")),
          { id },
        );
      } catch (error) {
        await turn.effect("release", {}, does("released", null), { id });
        throw error;
      }
      return turn.finish({ output: room });
    });
    expect(await starts.start()).toMatchObject({ kind: "failed" });
    expect(await starts.start()).toMatchObject({ output: "7" });
    expect(done).toEqual(["held", "released", "held", "paid"]);
  });

  test.each(["one after the other", "at once"])(
    "in one of several rows that run %s is the only call that is repeated",
    async (how) => {
      const { done } = ledger();
      const letters: string[] = [];
      const starts = new StepStarts(async (turn) => {
        const pay = async (row: number): Promise<void> => {
          await turn.effect("find", { row }, () => row);
          await turn.effect("pay", { row }, () =>
            row === 2 && turn.attempt === 1
              ? Promise.reject(new Error("down"))
              : done.push(`${row}`),
          );
          const { text } = await turn.generate({
            prompt: `Write a kind letter to the customer of order ${row}`,
          });
          letters.push(text);
          await turn.effect("mail", { row }, () => null);
        };
        const failed: unknown[] = [];
        letters.length = 0;
        const rows = [1, 2, 3].map((row) => () => pay(row).catch((error) => failed.push(error)));
        if (how === "at once") await Promise.all(rows.map((row) => row()));
        else for (const row of rows) await row();
        if (failed.length > 0) throw new AggregateError(failed, "some rows failed");
        return turn.finish({ output: "ok" });
      });
      starts.answer = ({ prompt }) => `letter ${prompt.slice(-1)}`;
      expect(await starts.start()).toMatchObject({
        kind: "failed",
        error: { message: "some rows failed: down" },
      });
      expect(await starts.start()).toMatchObject({ output: "ok" });
      expect(done).toEqual(["1", "3", "2"]);
      expect(letters.toSorted()).toEqual(["letter 1", "letter 2", "letter 3"]);
    },
  );

  test("in one branch does not interrupt other branches, and is the only call that is repeated", async () => {
    using _time = virtualTime();
    const { done } = ledger();
    const starts = new StepStarts(async (turn) => {
      const charge = turn.effect("charge", {}, async () => {
        await pause(30);
        done.push("charged");
      });
      const mail = turn.effect("mail", {}, () =>
        turn.attempt < 3 ? Promise.reject(new Error("down")) : null,
      );
      await Promise.all([charge, mail]);
      return turn.finish();
    });
    for (const kind of ["failed", "failed", "finished"])
      expect((await starts.start()).kind).toBe(kind);
    expect(done).toEqual(["charged"]);
  });

  test("in each of several branches uses only one attempt", async () => {
    using _time = virtualTime();
    const starts = new StepStarts(async (turn) => {
      const call = (n: number) =>
        turn.effect("call", n, () =>
          pause(n).then(() => (turn.attempt === 1 ? Promise.reject(new Error("down")) : n)),
        );
      return turn.finish({ output: await Promise.all([call(1), call(10), call(20)]) });
    });
    expect(await starts.start()).toMatchObject({ again: [1, 2, 3] });
    expect(await starts.start()).toMatchObject({ output: "[1,10,20]" });
  });

  test("is the last model call if the code fails right after its answer, and only that call is repeated", async () => {
    const { done, does } = ledger();
    const starts = new StepStarts(async (turn) => {
      await turn.effect("pay", {}, does("paid", null));
      const { text } = await turn.generate({ prompt: "a trip as JSON" });
      return turn.finish({ output: JSON.parse(text) });
    });
    starts.answer = () =>
      starts.requests.length === 1 ? 'Here it is: {"city":' : '{"city":"Bath"}';
    expect(await starts.start()).toMatchObject({ kind: "failed", again: [2] });
    expect(await starts.start()).toMatchObject({ output: '{"city":"Bath"}' });
    const [first, second] = starts.requests;
    // With the same key, an endpoint might return the bad answer again.
    expect(first?.idempotencyKey).not.toBe(second?.idempotencyKey);
    expect(done).toEqual(["paid"]);
  });
});

describe("a call with an uncertain outcome", () => {
  const timeout = () => Promise.reject(new DOMException("no answer in time", "TimeoutError"));

  test("waits for a person if onDoubt is ask, and no more of the agent's code runs", async () => {
    const { done } = ledger();
    const starts = new StepStarts(async (turn) => {
      const charge = () => {
        done.push("charged");
        return timeout();
      };
      try {
        return turn.finish({ output: await turn.effect("charge", {}, charge, { onDoubt: "ask" }) });
      } finally {
        done.push("finally");
      }
    });
    expect(await starts.start()).toMatchObject({ kind: "again" });
    expect(await starts.start()).toMatchObject({ kind: "waits" });
    expect(done).toEqual(["charged"]);
    starts.journal.resolve({ value: '"receipt"' });
    expect(await starts.start()).toMatchObject({ output: "receipt" });
    expect(done).toEqual(["charged", "finally"]);
  });

  test.each([
    ["sameKey", 1],
    ["repeat", 2],
  ] as const)(
    "is repeated in the next attempt if onDoubt is %s, with %i different keys",
    async (onDoubt, count) => {
      const keys = new Set<string>();
      const starts = new StepStarts(async (turn) => {
        const charge = (key: string) => {
          keys.add(key);
          return turn.attempt === 1 ? timeout() : "paid";
        };
        return turn.finish({ output: await turn.effect("charge", {}, charge, { onDoubt }) });
      });
      await starts.start();
      expect(await starts.start()).toMatchObject({ output: "paid" });
      expect(keys.size).toBe(count);
    },
  );

  test("is repeated with the same key before the step can handle the failure", async () => {
    const charged = new Map<string, Set<string>>();
    const starts = new StepStarts(async (turn) => {
      const charge = (card: string) =>
        turn.effect("charge", { card }, (key) => {
          const keys = charged.get(card) ?? new Set();
          const isFirst = keys.size === 0;
          charged.set(card, keys.add(key));
          // The card is charged, but the answer is lost.
          return isFirst ? timeout() : card;
        });
      return turn.finish({ output: await charge("first").catch(() => charge("second")) });
    });
    expect(await starts.start()).toMatchObject({ output: "first" });
    expect([...charged.keys()]).toEqual(["first"]);
    expect(charged.get("first")?.size).toBe(1);
  });

  test.each<[string, Error, string]>([
    ["was refused", Object.assign(new Error("declined"), { status: 402 }), "declined"],
    [
      "reached nobody",
      Object.assign(new Error("down"), { code: "ECONNREFUSED" }),
      "no answer in time",
    ],
  ])("fails with the right error if the second call %s", async (_what, second, told) => {
    let calls = 0;
    const starts = new StepStarts((turn) =>
      turn.effect("charge", {}, () => (++calls === 1 ? timeout() : Promise.reject(second))),
    );
    expect(await starts.start()).toMatchObject({ kind: "failed", error: { message: told } });
  });

  test("is not repeated if the step handled its failure", async () => {
    const { done, does } = ledger();
    const starts = new StepStarts(async (turn) => {
      const charge = () => {
        done.push("1");
        return timeout();
      };
      await turn
        .effect("charge", 1, charge, { onDoubt: "repeat" })
        .catch(() => turn.effect("charge", 2, does("2", null)));
      if (turn.attempt === 1) throw new Error("later");
      return turn.finish();
    });
    await starts.start();
    expect(await starts.start()).toMatchObject({ kind: "finished" });
    expect(done).toEqual(["1", "2"]);
  });

  test("counts as failed if the author's function says that the error is certain", async () => {
    let calls = 0;
    const certain = (error: unknown) => error instanceof DOMException;
    const starts = new StepStarts(async (turn) => {
      const charge = () => (++calls === 1 ? timeout() : "paid");
      return turn.finish({
        output: await turn.effect("charge", {}, charge, { onDoubt: "ask", certain }),
      });
    });
    expect(await starts.start()).toMatchObject({ kind: "failed", again: [1], terminal: true });
    expect([starts.journal.asked, calls]).toEqual([undefined, 1]);
  });
});

describe("a step that waits for a person", () => {
  test("first finishes its running calls, and then runs no more code", async () => {
    using _time = virtualTime();
    const { done } = ledger();
    const starts = new StepStarts(async (turn) => {
      const charge = turn.effect("charge", {}, async () => {
        await pause(40);
        done.push("charged");
        return "receipt";
      });
      turn.signal.addEventListener("abort", () => done.push("signal"));
      try {
        const late = pause(200).then(() =>
          turn.effect("release", {}, () => void done.push("released")),
        );
        return turn.finish({
          output: await Promise.all([charge, Promise.race([turn.ask("Today or tomorrow?"), late])]),
        });
      } catch (error) {
        done.push("undone");
        throw error;
      } finally {
        done.push("finally");
      }
    });
    expect(await starts.start()).toMatchObject({ kind: "waits" });
    await pause(250);
    expect(done).toEqual(["charged"]);
    starts.journal.resolve({ value: '"today"' });
    expect(await starts.start()).toMatchObject({ output: '["receipt","today"]' });
    expect(done.filter((what) => what !== "finally")).toEqual(["charged"]);
  });

  test("is unlike a cancelled step, whose code gets the signal", async () => {
    using _time = virtualTime();
    const heard: unknown[] = [];
    const starts = new StepStarts((turn) =>
      turn
        .effect(
          "wait",
          {},
          () =>
            new Promise<never>((_, reject) =>
              turn.signal.addEventListener("abort", () => reject(turn.signal.reason)),
            ),
        )
        .catch((error) => {
          heard.push((error as { code: string }).code);
          throw error;
        }),
    );
    const start = starts.begin();
    await pause(5);
    start.abort();
    expect(await start.outcome).toMatchObject({ kind: "aborted" });
    expect(heard).toEqual(["TRIAD_CANCELLED"]);
  });
});

describe("turn.ask", () => {
  test("sends choices, schema and deadline to the cluster, and returns the answer as the schema parses it", async () => {
    const starts = new StepStarts(async (turn) => {
      const when: Date = await turn.ask("When?", {
        schema: z.object({ day: z.coerce.date() }).transform(({ day }) => day),
        deadline: "2d",
      });
      const size: "large" | "small" | 0 = await turn.ask("Which box?", {
        choices: ["large", "small"],
        deadline: 1_000,
        otherwise: 0,
      });
      return turn.finish({ output: [when.getUTCFullYear(), size] });
    });
    const commands: unknown[] = [];
    starts.recorder = {
      record: (command) => {
        commands.push(command);
        return starts.journal.record(command);
      },
    };
    await starts.start();
    expect(commands[0]).toMatchObject({
      question: "When?",
      answer: { withinMs: 172_800_000, schema: expect.stringContaining('"format":"date-time"') },
    });
    starts.journal.resolve({ value: '{"day":"no day"}' });
    await starts.start();
    expect(starts.journal.question).toMatch(/^When\?\n\nThe last answer did not fit: day: /);
    starts.journal.resolve({ value: '{"day":"2031-05-06"}' });
    await starts.start();
    expect(commands.at(-1)).toMatchObject({
      question: "Which box?",
      answer: { choices: ["large", "small"], withinMs: 1_000, otherwise: "0" },
    });
    starts.journal.resolve({ value: "0" });
    expect(await starts.start()).toMatchObject({ output: "[2031,0]" });
  });

  test.each<[string, Parameters<Turn["ask"]>[1]]>([
    ["a default answer without a deadline", { otherwise: 1 }],
    ["an empty list of choices", { choices: [] }],
  ])("refuses %s", async (_what, options) => {
    const starts = new StepStarts(async (turn) =>
      turn.finish({ output: await turn.ask("?", options as never) }),
    );
    expect(await starts.start()).toMatchObject({
      error: { code: "TRIAD_STEP_INVALID", message: expect.stringContaining("turn.ask: ") },
    });
  });
});

describe("the result of an effect", () => {
  test("is the same in the first start and in repeated ones, for all supported types", async () => {
    const value = {
      at: new Date(5),
      map: new Map([["a", new Set([1n])]]),
      bytes: new Uint8Array([1, 2]),
      buffer: Buffer.from("ab"),
      gone: undefined,
      not: Number.NaN,
      money: new (class Money {
        amount = 3;
        toJSON() {
          return { euros: this.amount };
        }
      })(),
    };
    const seen: unknown[] = [];
    const starts = new StepStarts(async (turn) => {
      seen.push(await turn.effect("read", null, () => value));
      return turn.finish();
    });
    for (let i = 0; i < 2; i++) await starts.start();
    for (const one of seen) expect(one).toEqual({ ...value, money: { euros: 3 } });
    expect(starts.journal.effects[0]?.outcome).toMatchObject({
      value: expect.stringMatching(/^devalue /),
    });
  });

  test("that can't be stored fails the step with the place of the problem, and only a person can repeat the call", async () => {
    const { done, does } = ledger();
    const starts = new StepStarts(async (turn) => {
      const paid = await turn.effect(
        "pay",
        1,
        does("paid", { lines: [{ amount: () => 1 }] }) as () => unknown,
      );
      return turn.finish({ output: paid });
    });
    const failed = await starts.start();
    expect(failed).toMatchObject({
      terminal: true,
      error: {
        code: "TRIAD_BODY_INVALID",
        message: expect.stringContaining("result.lines[0].amount is a function"),
      },
    });
    expect(failed).not.toHaveProperty("again");
    // The author has fixed the code, and the task is retried.
    expect(await starts.start()).toMatchObject({ kind: "waits" });
    starts.journal.resolve({ value: '"receipt"' });
    expect(await starts.start()).toMatchObject({ output: "receipt" });
    expect(done).toEqual(["paid"]);
  });

  test("that is large is stored separately and read again in a repeated start", async () => {
    const large = "x".repeat(limits.INLINE_BODY_BYTES_MAX + 1);
    const called: number[] = [];
    const starts = new StepStarts(async (turn) => {
      const lengths: number[] = [];
      for (let i = 0; i < 3; i++)
        lengths.push((await turn.effect("read", i, () => `${called.push(i)}${large}`)).length);
      return turn.finish({ output: lengths });
    });
    starts.recorder = {
      record: async (command, _bytes, isLarge = false) => {
        if (command.type !== "EffectDone" || command.outcome.kind !== "returned" || !isLarge)
          return starts.journal.record(command);
        const body = {
          ref: `body ${command.n}`,
          bytes: 1,
          chunks: [],
          head: "",
        } satisfies StoredBody & { head: string };
        starts.stored.set(body.ref, command.outcome.value);
        return starts.journal.record({
          ...command,
          outcome: { kind: "returned", value: "", body },
        });
      },
    };
    for (let i = 0; i < 2; i++)
      expect(await starts.start()).toMatchObject({
        output: JSON.stringify([1, 1, 1].map((n) => n + large.length)),
      });
    expect([called, starts.stored.size]).toEqual([[0, 1, 2], 3]);
  });
});

describe("time and randomness of a turn", () => {
  test("are the same in every start, whichever branch is faster", async () => {
    let isFirst = true;
    const starts = new StepStarts(async (turn) => {
      const branch = async (name: string, ms: number) => {
        await turn.effect("find", name, () => pause(ms));
        return [turn.uuid(), turn.random(), turn.now()];
      };
      const slow = isFirst ? 20 : 0;
      isFirst = false;
      return turn.finish({
        output: [await Promise.all([branch("a", slow), branch("b", 1)]), turn.uuid()],
      });
    });
    const first = await starts.start();
    await pause(5);
    const second = await starts.start();
    expect(
      first.kind === "finished" && second.kind === "finished" && first.output === second.output,
    ).toBe(true);
    const uuids = (first.kind === "finished" ? first.output : "").match(
      /[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}/g,
    );
    expect(new Set(uuids).size).toBe(3);
  });
});

test("the record of turn.show names the last result that the code had got", async () => {
  const starts = new StepStarts(async (turn) => {
    await turn.effect("render", {}, () => turn.show("status", "within"));
    turn.show("status", "afterwards");
    return turn.finish();
  });
  await starts.start();
  const [render, ...shown] = starts.journal.effects.toSorted((a, b) => a.n - b.n);
  expect(render?.seq).toBeGreaterThan(0);
  expect(
    shown.map(({ outcome }) => outcome.kind === "returned" && JSON.parse(outcome.value)),
  ).toEqual([
    { name: "status", data: "within", after: 0 },
    { name: "status", data: "afterwards", after: render?.seq },
  ]);
});

test("turn.generate returns the tool calls with their inputs in every start", async () => {
  const starts = new StepStarts(async (turn) => {
    const answer = { inputSchema: z.object({ city: z.string() }), execute: () => "ok" };
    const { toolCalls } = await turn.generate({ prompt: "p", tools: { answer } });
    if (turn.attempt === 1) throw new Error("later");
    return turn.finish({ output: toolCalls });
  });
  starts.answer = ({ rounds = [] }) => ({
    text: "",
    tokensIn: 1,
    tokensOut: 1,
    calls: rounds.length === 0 ? [{ id: "1", name: "answer", input: { city: "Bath" } }] : [],
  });
  await starts.start();
  expect(await starts.start()).toMatchObject({
    output: '[{"name":"answer","input":{"city":"Bath"},"result":"ok"}]',
  });
});

test("an attempt that could only repeat the previous failure says why", async () => {
  const starts = new StepStarts(async (turn) => {
    const failed: unknown[] = [];
    for (const row of [1, 2]) {
      await turn
        .effect("mail", { row }, () => (row === 1 ? Promise.reject(new Error("no address")) : null))
        .catch((e) => failed.push(e));
    }
    throw new Error(`${failed.length} row failed`);
  });
  expect(await starts.start()).toMatchObject({ error: { message: "1 row failed" } });
  const message = expect.stringMatching(
    /^1 row failed \(the call that failed with "no address" is not repeated, .*`cause`\) \("mail" was not retried.*`retry`\)$/,
  );
  expect(await starts.start()).toMatchObject({ error: { message } });
});

test("an effect that times out is named, with the setting for more time", async () => {
  using _time = virtualTime();
  const starts = new StepStarts(async (turn) =>
    turn.finish({ output: await turn.effect("report", {}, () => new Promise(() => undefined)) }),
  );
  starts.timeoutMs = 50;
  const message =
    'the effect "report" did not end within 50 ms; to allow more time, raise its `timeoutMs` ("report" was not retried with backoff; if a repeat is safe, give the effect `retry`)';
  expect(await starts.start()).toMatchObject({
    kind: "failed",
    error: { code: "TRIAD_STEP_FAILED", message },
  });
});

test("a call that ends after its step has returned is reported in the log", async () => {
  using _time = virtualTime();
  const { done, does } = ledger();
  const starts = new StepStarts(async (turn) => {
    const losers = [1, 2].map((row) =>
      turn
        .effect("charge", { row }, does("charged", row))
        .then(() => turn.effect("mail", { row }, does("mailed", row))),
    );
    await Promise.race([...losers, "cached"]);
    return turn.finish();
  });
  expect(await starts.start()).toMatchObject({ kind: "finished" });
  await pause(20);
  expect(done).toEqual(["charged", "charged"]);
  expect(starts.logged.join()).toContain('\\"charge\\" ended after the step had returned');
});
