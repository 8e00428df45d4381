/** Small programs that run unchanged in every place of team.ts. rules.ts says what must hold. */

import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { generateText, isStepCount, type LanguageModel, tool } from "ai";
import type { EffectOptions, Turn } from "triad";
import { z } from "zod";

/** What a place offers to a program. */
export interface Scope {
  readonly turn: Turn;
  /** Names this run of the program. */
  readonly cell: string;
  /** The code has been deployed again since the task began. */
  readonly isEdited: boolean;
  effect: Turn["effect"];
  /** Waits until the test lets the program continue. */
  wait(): Promise<unknown>;
  getModel(): LanguageModel;
  generate(prompt: string): Promise<string>;
}

export const findLockFile = (cell: string, folder = process.env["LOCKS"] ?? ""): string =>
  join(folder, cell);

export const request = (cell: string, path: string, body?: object, key = ""): Promise<Response> =>
  fetch(
    `${process.env["SHOP_URL"]}/${cell}/${path}`,
    body && {
      method: "POST",
      body: JSON.stringify(body),
      headers: key ? { "idempotency-key": key } : {},
    },
  );

export async function send(...args: Parameters<typeof request>): Promise<string> {
  const response = await request(...args);
  if (!response.ok) throw new Error(`${args[1]} has answered ${response.status}`);
  return response.text();
}

const pay = (
  { effect, cell }: Scope,
  name = "pay",
  input: object = {},
  options: EffectOptions = {},
): Promise<string> => effect(name, input, (key) => send(cell, "pay", input, key), options);

const payWithoutKey = ({ effect, cell }: Scope, options: EffectOptions = {}): Promise<string> =>
  effect("pay", {}, () => send(cell, "pay", {}), { onDoubt: "ask", ...options });

const deliver = ({ effect, cell }: Scope): Promise<string> =>
  effect("deliver", {}, (key) => send(cell, "deliver", {}, key));

const waitAndDeliver = (scope: Scope): Promise<string> => scope.wait().then(() => deliver(scope));

export const PROGRAMS = {
  async renamed(scope) {
    await pay(scope, scope.isEdited ? "collect" : "pay");
    await waitAndDeliver(scope);
  },
  async split(scope) {
    if (scope.isEdited) await pay(scope);
    await scope.effect("order", {}, (key) =>
      scope.isEdited ? "" : send(scope.cell, "pay", {}, key),
    );
    await waitAndDeliver(scope);
  },
  async moved(scope) {
    if (!scope.isEdited) await pay(scope);
    await scope.wait();
    await pay(scope, "collect");
  },
  async endsEarly(scope) {
    if (scope.isEdited) return;
    await pay(scope);
    await waitAndDeliver(scope);
  },
  async otherInput(scope) {
    await pay(scope, "pay", { euros: scope.isEdited ? 2 : 1 });
    await waitAndDeliver(scope);
  },
  async harmlessEdit(scope) {
    const { isEdited, effect } = scope;
    if (isEdited) await effect("look", {}, () => 1, { readOnly: true });
    await pay(scope, "pay", { isEdited }, { id: "order" });
    await scope.wait();
    if (isEdited) await deliver(scope);
  },
  async patched(scope) {
    await pay(scope, scope.isEdited && scope.turn.patched("collect") ? "collect" : "pay");
    await waitAndDeliver(scope);
  },
  async research(scope) {
    const search = tool({
      inputSchema: z.object({ n: z.number() }),
      execute: (query) => send(scope.cell, "search", query),
    });
    await pay(scope);
    await generateText({
      model: scope.getModel(),
      tools: scope.turn.tools({ run: { ...search, readOnly: true } }),
      prompt: scope.isEdited ? "Name 3 sources." : "Find out about tea.",
      stopWhen: isStepCount(2),
    });
    await deliver(scope);
    await scope.wait();
  },
  async holdsLock(scope) {
    const { signal } = scope.turn;
    await pay(scope);
    try {
      await scope.wait();
    } finally {
      // The process is about to end, so this must not wait for a response.
      if (signal.reason?.isRestart) writeFileSync(findLockFile(scope.cell), "released");
    }
    await deliver(scope);
  },
  async clockAndRandom(scope) {
    const text = await scope.generate(`Receipt ${randomUUID()} of ${new Date().toISOString()}`);
    await pay(scope, "pay", { text, at: Date.now(), nonce: randomUUID() });
    await waitAndDeliver(scope);
  },
  async liveInput(scope) {
    await pay(scope, "pay", { euros: await send(scope.cell, "price") });
    await waitAndDeliver(scope);
  },
  async lateBranch(scope) {
    const payLate = (): Promise<string> => pause(500).then(() => pay(scope));
    if (scope.isEdited) await Promise.all([payLate(), waitAndDeliver(scope)]);
    else await payLate().then(scope.wait);
  },
  async caughtError(scope) {
    const fail = (): never => {
      throw new (class Declined extends Error {})("No. ".repeat(5_000));
    };
    const seen = await scope
      .effect("check", {}, fail, { readOnly: true })
      .catch((error: Error) => `${error.constructor.name} ${error.message.length}`);
    await pay(scope, "pay", { seen });
    await waitAndDeliver(scope);
  },
  async response(scope) {
    const result = await scope.effect("quote", {}, () => request(scope.cell, "quote"));
    await pay(scope, "pay", { status: result.status, url: result.url });
    await waitAndDeliver(scope);
  },
  async livePrice(scope) {
    const euros = await send(scope.cell, "price");
    await scope.turn.ask(`Shall I pay ${euros} euros for it?`);
    await pay(scope, "pay", { euros });
  },
  async randomQuestion(scope) {
    await scope.turn.ask(`Shall I pay order ${randomUUID()} at ${new Date().toISOString()}?`);
    await pay(scope);
  },
  async atMostOnce(scope) {
    await payWithoutKey(scope);
  },
  async undoneOnce(scope) {
    await payWithoutKey(scope, { undo: () => send(scope.cell, "refund", {}) });
    await scope.wait();
  },
  async read(scope) {
    const reading = scope.effect("price", {}, () => send(scope.cell, "price"), { readOnly: true });
    await pay(scope, "pay", { euros: await reading.catch(() => "none") });
  },
  async signalTwice(scope) {
    await scope.wait();
    await scope.wait();
    await pay(scope);
  },
  async unawaited(scope) {
    void scope.turn.ask("Shall I pay?");
  },
} satisfies Record<string, (scope: Scope) => Promise<void>>;

export type ProgramName = keyof typeof PROGRAMS;
