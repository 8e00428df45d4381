/**
 * Plays the outside world for effects, over HTTP. It records every call before it answers, and
 * holds selected calls, so that a test can kill a worker exactly at that moment. It also implements
 * the OpenAI chat-completions interface, as a model that counts its calls.
 */
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { createTestServer } from "@triad/testkit";

/**
 * before: the intent is in the log, and nothing was called · call: the call was made · after: it
 * was answered, but its result is not in the journal yet.
 */
export type Phase = "before" | "call" | "after";

export interface LedgerCall {
  readonly task: string;
  /** The effect's number in its step. */
  readonly n: number;
  readonly phase: Phase;
  readonly key: string;
  readonly pid: number;
  /** What is done or undone outside, in words. */
  readonly deed?: string;
  readonly isUndo?: boolean;
}

/**
 * done: done and answered · refused: not done, and the answer says so · lost: done, but no answer ·
 * cut: not done, and no answer.
 */
export type Verdict = "done" | "refused" | "lost" | "cut";

interface Hold {
  /**
   * If set, all calls are held, not only this one. Later calls then come from processes that
   * survived the hold.
   */
  readonly all: boolean;
  readonly fits: (call: LedgerCall) => boolean;
  readonly reached: PromiseWithResolvers<LedgerCall>;
  readonly released: PromiseWithResolvers<void>;
}

export interface Held {
  readonly reached: Promise<LedgerCall>;
  release(): void;
}

export class EffectLedger implements AsyncDisposable {
  readonly calls: LedgerCall[] = [];
  readonly #server: Server;
  readonly #holds = new Set<Hold>();
  #standstill: Promise<void> = Promise.resolve();
  /** For each task and deed, the keys under which it was done and undone. */
  readonly #deeds = new Map<
    string,
    Map<string, { readonly done: Set<string>; readonly undone: Set<string> }>
  >();
  /** Decides how the outside reacts to the n-th call of the same deed. */
  judge: (call: LedgerCall, times: number) => Verdict = () => "done";

  private constructor() {
    this.#server = createTestServer((request, response) => void this.#answer(request, response));
  }

  static async start(): Promise<EffectLedger> {
    const ledger = new EffectLedger();
    await new Promise<void>((resolve) => ledger.#server.listen(0, "127.0.0.1", resolve));
    return ledger;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Holds the first matching call until it is released. `reached` resolves with the call. */
  hold(fits: (call: LedgerCall) => boolean, all = false): Held {
    const hold: Hold = {
      all,
      fits,
      reached: Promise.withResolvers<LedgerCall>(),
      released: Promise.withResolvers<void>(),
    };
    this.#holds.add(hold);
    return { reached: hold.reached.promise, release: () => hold.released.resolve() };
  }

  /** Holds all calls from the count-th matching one on. */
  standstill(count: number, fits: (call: LedgerCall) => boolean): Held {
    let seen = 0;
    return this.hold((call) => fits(call) && ++seen === count, true);
  }

  /** The calls that were really made, in order. */
  of(task: string, n?: number): readonly LedgerCall[] {
    return this.calls.filter(
      (call) => call.phase === "call" && call.task === task && (n === undefined || call.n === n),
    );
  }

  /**
   * How often each deed of a task is in effect: the number of keys that did it, minus those that
   * undid it.
   */
  standing(task: string): ReadonlyMap<string, number> {
    return new Map(
      [...(this.#deeds.get(task) ?? [])].map(([deed, { done, undone }]) => [
        deed,
        done.size - undone.size,
      ]),
    );
  }

  #perform(call: LedgerCall & { readonly deed: string }): Verdict {
    const { task, deed, key, isUndo } = call;
    const times = this.calls.filter(
      (other) => other.task === task && other.deed === deed && other.isUndo === isUndo,
    ).length;
    const verdict = this.judge(call, times);
    const deeds =
      this.#deeds.get(task) ?? new Map<string, { done: Set<string>; undone: Set<string> }>();
    const kept = deeds.get(deed) ?? { done: new Set<string>(), undone: new Set<string>() };
    this.#deeds.set(task, deeds.set(deed, kept));
    if (verdict === "done" || verdict === "lost")
      (isUndo === true ? kept.undone : kept.done).add(key);
    return verdict;
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let text = "";
    try {
      for await (const chunk of request) text += String(chunk);
    } catch {
      return; // The caller was killed while it sent the request.
    }
    const isModel = request.url?.endsWith("/chat/completions") === true;
    const call = isModel
      ? promptOf(text, String(request.headers["idempotency-key"] ?? ""))
      : (JSON.parse(text) as LedgerCall);
    this.calls.push(call);
    const order = this.calls.length;
    // Every hold must see every call, so that each one can count.
    for (const hold of [...this.#holds].filter(({ fits }) => fits(call))) {
      this.#holds.delete(hold);
      if (hold.all) this.#standstill = hold.released.promise;
      hold.reached.resolve(call);
      await hold.released.promise;
    }
    await this.#standstill;
    // A call counts even if its process was killed meanwhile.
    const verdict = call.deed === undefined ? "done" : this.#perform({ ...call, deed: call.deed });
    if (response.destroyed) return;
    if (verdict === "lost" || verdict === "cut") {
      response.destroy();
      return;
    }
    response.writeHead(verdict === "refused" ? 409 : 200, { "content-type": "application/json" });
    response.end(JSON.stringify(isModel ? completion(`answer ${order}`) : { order }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { released } of this.#holds) released.resolve();
    this.#server.closeAllConnections();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }
}

/** The prompts of the test's agents say who asks: `ask TASK N`. */
function promptOf(body: string, key: string): LedgerCall {
  const { messages } = JSON.parse(body) as {
    readonly messages: readonly { readonly content: unknown }[];
  };
  const [, task = "", n = "0"] = /ask (\S+) (\d+)/.exec(JSON.stringify(messages)) ?? [];
  return { task, n: Number(n), phase: "call", key, pid: 0 };
}

function completion(content: string): object {
  const choices = [{ index: 0, message: { role: "assistant", content }, finish_reason: "stop" }];
  return {
    id: "c",
    object: "chat.completion",
    created: 0,
    model: "m",
    choices,
    usage: { prompt_tokens: 11, completion_tokens: 3, total_tokens: 14 },
  };
}
