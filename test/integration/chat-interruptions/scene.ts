/** Plays one answer without Triad, then again as a chat agent with interruptions, and compares the two. */

import type { TriadClient } from "@triad/client";
import { isToolUIPart, type UIMessage, type UIMessageChunk } from "ai";
import fc from "fast-check";
import type { ChatModelUsage } from "triad";
import { expect } from "vitest";
import { createTurnWithoutTriad } from "../chat-agent/without-triad.ts";
import { PROVIDERS, SDKS } from "../teams/chat-app.ts";
import { type AppSettings, chat } from "../teams/research-app.ts";
import { Backend, FIRST, type Held, type Plan } from "./backend.ts";

const planOf = (depth: number): fc.Arbitrary<Plan> =>
  fc.array(
    depth === 0 ? fc.constant("order") : fc.oneof(fc.constant("order" as const), planOf(depth - 1)),
    { minLength: Math.min(depth, 1), maxLength: 2 },
  );

export const scripts = fc.record({
  version: fc.constantFrom(6 as const, 7 as const),
  provider: fc.constantFrom(...PROVIDERS),
  plan: planOf(2),
  /** These three choose among the requests, and among the moments of a request. */
  request: fc.noBias(fc.nat(1_000)),
  event: fc.noBias(fc.nat(1_000)),
  reloadAt: fc.option(fc.noBias(fc.nat(1_000))),
  interruption: fc.constantFrom("restart", "restart", "stop", "outage", "stopInOutage"),
  reloadsAfterwards: fc.boolean(),
});
type Script = typeof scripts extends fc.Arbitrary<infer Drawn> ? Drawn : never;

const ask = (id: string): UIMessage => ({ id, role: "user", parts: [{ type: "text", text: id }] });
const pick = <T>(items: readonly T[], drawn: number): T => items[drawn % items.length] as T;

/** Progress is listed apart, because it races with the model's chunks, also without Triad. */
function outline({ parts = [] }: Partial<UIMessage> = {}) {
  return {
    texts: parts.flatMap((part) => (part.type === "text" ? part.text : [])),
    calls: parts
      .filter(isToolUIPart)
      .map(({ input, output, errorText }) => ({ input, output, errorText })),
    progress: parts.flatMap((part) => (part.type === "data-progress" ? [part.data] : [])),
  };
}

/** Reads an answer as a browser does. */
class Page {
  message: UIMessage | undefined;
  readonly errors: unknown[] = [];
  readonly done: Promise<void>;

  constructor(version: 6 | 7, answer: ReadableStream | undefined) {
    this.done = this.read(
      version,
      answer ?? new ReadableStream({ start: (empty) => empty.close() }),
    );
  }

  private async read(version: 6 | 7, stream: ReadableStream<UIMessageChunk>): Promise<void> {
    const onError = (error: unknown): void => void this.errors.push(error);
    for await (const message of SDKS[version].readUIMessageStream({ stream, onError })) {
      this.message = message;
    }
  }
}

export class Scene {
  readonly script: Script;
  private readonly client: TriadClient;
  private readonly id = crypto.randomUUID();
  private readonly plain: Backend;
  private readonly backend: Backend;
  private page!: Page;
  private leaving = new AbortController();
  /** The request that the interruption has hit. */
  private interrupted = "";
  private isStopped = false;

  constructor(client: TriadClient, script: Script) {
    this.client = client;
    this.script = script;
    this.plain = new Backend(script.plan);
    this.backend = new Backend(script.plan);
  }

  /** Resolves when the answer is at its moment. Stop and an outage have then happened too. */
  async begin(): Promise<void> {
    const { plain, backend, script } = this;
    plain.titleGate.resolve();
    const body = this.getSettings(plain);
    await new Page(
      script.version,
      chat({
        id: this.id,
        messages: [ask(FIRST)],
        body,
        turn: createTurnWithoutTriad(SDKS[script.version]),
      }),
    ).done;

    this.interrupted = pick([...plain.requests.keys()], script.request);
    const moment = pick(
      plain.moments.filter((one) => one.split("#")[0] === this.interrupted),
      script.event,
    );
    const earlier = plain.moments.slice(0, plain.moments.indexOf(moment));
    const reloads = script.reloadAt !== null && earlier.length > 0;
    const atReload = reloads ? backend.hold(pick(earlier, script.reloadAt ?? 0)) : undefined;
    const atMoment = backend.hold(moment);

    await this.send([ask(FIRST)]);
    if (atReload !== undefined) {
      // The answer goes on during the reload.
      const { release } = await atReload;
      await Promise.all([this.reload(), release()]);
    }
    const held = await atMoment;
    // An answer waits only for the provider of its outermost loop, and only when nothing else runs.
    const canWait = /^model first-\d$/.test(this.interrupted);
    if (script.interruption === "outage" && canWait) {
      backend.titleGate.resolve();
      held.cut();
      await this.page.done;
    } else if (script.interruption === "stopInOutage" && canWait) {
      await this.beginOutage(held);
      await this.stop();
    } else if (script.interruption.startsWith("stop")) {
      await this.stop();
    }
  }

  private async beginOutage(held: Held): Promise<void> {
    const { backend, client, id } = this;
    backend.titleGate.resolve();
    await expect.poll(() => backend.reports.title).not.toEqual([]);
    backend.isDown = true;
    held.cut();
    await expect
      .poll(async () => (await client.tasks({ user: id })).tasks[0]?.outage)
      .toBeDefined();
  }

  /** Call this after the restart. */
  async check(): Promise<void> {
    const { plain, backend, script, interrupted } = this;
    backend.titleGate.resolve();
    if (script.reloadsAfterwards && !this.isStopped) {
      await this.reload();
    }
    await this.page.done;
    expect(this.page.errors).toEqual([]);
    // A restart may come between a title's save and the end of its answer.
    expect([...new Set(backend.reports.title)]).toEqual(plain.reports.title);

    for (const [name, bodies] of backend.requests) {
      const count = name === interrupted && !this.isStopped ? 2 : 1;
      const [expected] = name.startsWith("model") ? (plain.requests.get(name) ?? []) : bodies;
      expect(bodies, name).toEqual(Array(count).fill(expected));
      expect(expected, name).toMatch(name.startsWith("model") ? /./ : /"key":"\w+"/);
    }
    await (this.isStopped ? this.checkStopped() : this.checkWhole());
  }

  private async checkWhole(): Promise<void> {
    const { plain, backend } = this;
    const whole = outline(plain.reports.save[0]);
    expect([...backend.requests.keys()]).toEqual([...plain.requests.keys()]);
    expect(backend.reports.save.map((one) => outline(one))).toEqual([whole]);
    expect(backend.reports.bill).toEqual(plain.reports.bill);
    // The model says the same again, so the page's broken text goes on where it was cut.
    expect(outline(this.page.message)).toEqual(whole);
    await this.reload();
    await this.page.done;
    expect(outline(this.page.message)).toEqual(whole);
    await this.continueChat(backend.reports.save[0] as UIMessage, crypto.randomUUID());
  }

  private async stop(): Promise<void> {
    const { backend } = this;
    this.isStopped = true;
    await this.client.chats.stop(this.id, { user: this.id });
    backend.titleGate.resolve();
    await expect.poll(() => backend.reports.bill).toHaveLength(1);
    await this.page.done;
    backend.isDown = false;
  }

  private async checkStopped(): Promise<void> {
    const { plain, backend } = this;
    const whole = outline(plain.reports.save[0]);
    const [saved] = backend.reports.save as [UIMessage];
    for (const { texts, progress } of [outline(saved), outline(this.page.message)]) {
      expect(whole.texts.join("").slice(0, texts.join("").length)).toBe(texts.join(""));
      expect(whole.progress.slice(0, progress.length)).toEqual(progress);
    }

    // The title and each finished response are billed, and a call that was cut off by an estimate.
    const isFinished = (name: string): boolean => /^model/.test(name) && name !== this.interrupted;
    const calls = [...backend.requests.keys()].filter(isFinished).length + 1;
    expect(backend.reports.save).toHaveLength(1);
    const bills: ChatModelUsage[] = backend.reports.bill.flatMap(Object.values);
    const estimates = bills.map(({ tokensIn, tokensOut }) => ({
      tokensIn: tokensIn - 100 * calls,
      tokensOut: tokensOut - 10 * calls,
    }));
    const wasInTool = !/^model first-\d$/.test(this.interrupted);
    const wasInOutage = this.script.interruption === "stopInOutage" && !wasInTool;
    const wasCutOff = this.interrupted.startsWith("model") && !wasInOutage;
    expect(estimates).toEqual([
      {
        tokensIn: expect.toSatisfy((tokens: number) => (wasCutOff ? tokens > 0 : tokens === 0)),
        tokensOut: expect.toSatisfy((tokens: number) => (wasCutOff ? tokens >= 0 : tokens === 0)),
      },
    ]);

    for (const id of [this.id, crypto.randomUUID()]) {
      expect((await this.continueChat(saved, id)).includes("may have happened")).toBe(wasInTool);
    }
  }

  /** Sends the next message under this chat id, and returns the model's request. */
  private async continueChat(saved: UIMessage, id: string): Promise<string> {
    const { reports, requests } = this.backend;
    await this.send([ask(FIRST), saved, ask("second")], id);
    await this.page.done;
    expect([this.page.errors, outline(this.page.message).texts]).toEqual([[], ["About second-0."]]);
    expect(Object.values(reports.bill.at(-1) ?? {})).toEqual([{ tokensIn: 100, tokensOut: 10 }]);
    return requests.get("model second-0")?.at(-1) ?? "";
  }

  private getSettings({ url }: Backend): AppSettings {
    return { url, version: this.script.version, provider: this.script.provider };
  }

  private async send(messages: UIMessage[], id: string = this.id): Promise<void> {
    const { leaving } = this;
    const body = this.getSettings(this.backend);
    const answer = await this.client.runChat({
      id,
      user: this.id,
      messages,
      body,
      signal: leaving.signal,
    });
    this.page = new Page(this.script.version, answer);
  }

  private async reload(): Promise<void> {
    this.leaving.abort();
    this.leaving = new AbortController();
    const { id, leaving } = this;
    const answer = await this.client.chats.resume(id, {
      user: id,
      answerTo: FIRST,
      signal: leaving.signal,
    });
    this.page = new Page(this.script.version, answer);
  }
}
