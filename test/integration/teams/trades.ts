/**
 * Steps as people write them, with an outside that refuses, answers late, or not at all. Each
 * returns what it believes is done and still in effect. The code changes with the edition, a number
 * in a file that is read when a worker loads the team. This simulates edits while tasks are open.
 */
import { readFileSync } from "node:fs";
import {
  defineAgent,
  type EffectOptions,
  type StepAgentOptions,
  type StepResult,
  type Turn,
} from "@triad/agent-worker";

export interface Errand {
  readonly trade: string;
  /** Distinguishes the deeds of different tasks. */
  readonly label: string;
}

const ledger = process.env["INTEGRATION_EFFECT_LEDGER"] ?? "http://127.0.0.1:9";
const editionFile = process.env["INTEGRATION_EDITION"];
const edition = editionFile === undefined ? 0 : Number(readFileSync(editionFile, "utf8"));
const isNew = edition % 2 === 1;

class Acts {
  private readonly turn: Turn;
  private readonly label: string;

  constructor(turn: Turn, label: string) {
    this.turn = turn;
    this.label = label;
  }

  async do(what: string, options: EffectOptions = {}, more: object = {}): Promise<string> {
    const deed = `${this.label}: ${what}`;
    const [name = what] = what.split(" ");
    return this.turn.effect(
      name,
      { what: deed, ...more },
      (key) => this.tell(deed, key, false),
      options,
    );
  }

  async undo(what: string, options: EffectOptions = {}): Promise<void> {
    const deed = `${this.label}: ${what}`;
    await this.turn.effect("undo", { what: deed }, (key) => this.tell(deed, key, true), options);
  }

  private async tell(deed: string, key: string, isUndo: boolean): Promise<string> {
    const body = JSON.stringify({
      task: this.turn.task,
      n: 0,
      phase: "call",
      key,
      pid: process.pid,
      deed,
      isUndo,
    });
    const answer = await fetch(`${ledger}/call`, {
      method: "POST",
      body,
      signal: this.turn.signal,
    });
    await answer.text();
    if (!answer.ok) throw Object.assign(new Error(`refused: ${deed}`), { status: answer.status });
    return deed;
  }
}

type Trade = (acts: Acts, turn: Turn) => Promise<readonly string[]>;

const shuffled = <T>(rows: readonly T[]): readonly T[] =>
  rows
    .map((row) => ({ row, at: Math.random() }))
    .sort((a, b) => a.at - b.at)
    .map(({ row }) => row);

export const trades: Readonly<Record<string, Trade>> = {
  async "a booking with its undo"(acts) {
    const flight = await acts.do("book flight");
    try {
      return [flight, await acts.do("book hotel")];
    } catch {
      await acts.undo("book flight");
      return [];
    }
  },

  async "a booking that begins anew with each attempt"(acts, turn) {
    const id = `attempt ${turn.attempt}`;
    const room = await acts.do("hold room", { id });
    try {
      return [room, await acts.do("pay room", { id })];
    } catch (error) {
      // The next attempt knows nothing about this one, so a refused undo must be retried here.
      await acts
        .undo("hold room", { id })
        .catch(() => acts.undo("hold room", { id: `${id}, again` }));
      throw error;
    }
  },

  async "parallel searches"(acts, turn) {
    const places = isNew ? ["Oslo", "Rome", "Bath"] : ["Rome", "Bath", "Oslo"];
    const found = await Promise.all(
      places.map((place) =>
        turn.effect("search", { place }, () => place.length + place.charCodeAt(0)),
      ),
    );
    const trips = await Promise.all(
      places.map(async (place, i) => [
        await acts.do(`book ${place} at ${found[i]}`),
        await acts.do(`insure ${place}`),
      ]),
    );
    return trips.flat();
  },

  async "a chain of approvals"(acts, turn) {
    for (const boss of ["Ada", "Ben"]) {
      const question = isNew ? `${boss}, may this be paid now?` : `${boss}, may this be payd?`;
      if ((await turn.ask(question, { choices: ["yes", "no"] })) === "no") return [];
    }
    if (isNew) await turn.effect("weigh", {}, () => 7);
    return [await acts.do("pay")];
  },

  async "a question beside a call"(acts, turn) {
    const [paid, when] = await Promise.all([acts.do("pay"), turn.ask("Today or tomorrow?")]);
    return [paid, await acts.do(`deliver ${String(when)}`)];
  },

  async "two approvals and a reminder at once"(acts, turn) {
    const approvals = ["Ada", "Ben"].map((boss) => turn.ask(`${boss}, may both be paid?`));
    const reminder = turn.sleep("1s").then(() => acts.do("remind bosses"));
    const [reminded] = await Promise.all([reminder, ...approvals]);
    return [reminded, await acts.do("pay both")];
  },

  async "a loop over a list"(acts) {
    const done: string[] = [];
    for (const row of [1, 2, 3])
      done.push(await acts.do(`charge ${row}`), await acts.do(`mail ${row}`));
    return done;
  },

  async "a loop over rows in any order, that goes on after failures"(acts) {
    const done: string[] = [];
    const failed: unknown[] = [];
    for (const row of shuffled([1, 2, 3])) {
      try {
        done.push(await acts.do(`charge ${row}`), await acts.do(`mail ${row}`));
      } catch (error) {
        failed.push(error);
      }
    }
    if (failed.length > 0) throw new AggregateError(failed, "some rows failed");
    return done;
  },

  async "a second card"(acts) {
    const paid = await acts
      .do("charge first", { onDoubt: "ask" })
      .catch(() => acts.do("charge second"));
    return [paid, await acts.do("mail receipt")];
  },

  async "tries of its own"(acts) {
    for (const id of ["1", "2", "3"]) {
      const table = await acts.do("reserve table", { id }).catch(() => undefined);
      if (table !== undefined) return [table];
    }
    return [];
  },

  async "a time and a number of its own"(acts, turn) {
    const passing = {
      at: new Date().toISOString(),
      reference: crypto.randomUUID(),
      number: turn.random(),
    };
    return [await acts.do("order", {}, passing), await acts.do(`file ${turn.uuid()}`)];
  },

  async "a model's letters"(acts, turn) {
    const sent: string[] = [];
    for (const row of isNew ? [12, 11] : [11, 12]) {
      const { text } = await turn.generate({ prompt: `Write a letter: ask ${turn.task} ${row}` });
      sent.push(await acts.do(`send ${row} ${text}`));
    }
    return sent;
  },
};

export const trader: StepAgentOptions = defineAgent({
  name: "trader",
  prompt: { template: "{{input:text:required}}", version: 1 },
  capabilities: { trading: 0.9 },
  concurrency: 64,
  model: `openai-compatible:${ledger}/v1#m`,
  retry: { attempts: 50, backoffMs: 10 },
  async step(turn): Promise<StepResult> {
    const { trade, label } = JSON.parse(turn.input) as Errand;
    const work = trades[trade];
    if (work === undefined) throw new Error(`nobody knows ${trade}`);
    return turn.finish({ output: await work(new Acts(turn, label), turn) });
  },
});
