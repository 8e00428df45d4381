/**
 * Triad in one process, or as the cluster of `triad up`, with default options. A customer submits a
 * task and follows its events.
 */
import { globSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { TriadClient } from "@triad/client";
import type { ClusterView } from "@triad/testkit";
import { open } from "lmdb";
import { askEvents, askJson, askText } from "./http.ts";
import { type Answer, type Message, type Place, System } from "./system.ts";
import { prepareTriad, type TriadFiles } from "./triad-files.ts";

const CHECKPOINT_WAIT_MS = 2_000;

const START = { args: ["start"], coordinators: 1, workers: 1 } as const;
const SHAPES = {
  start: START,
  "start-whole": START,
  "start-object": START,
  "start-chat": START,
  dev: { args: ["dev"], coordinators: 1, workers: 1 },
  cluster: { args: ["up", "--team"], coordinators: 3, workers: 2 },
} as const;

/** The previous release needs a second request for a result. */
const WAITING_SUBMIT_LEVEL = 11;

interface TaskEvent {
  readonly text?: string;
  readonly n?: number;
  readonly step?: number;
  readonly error?: { readonly code: string; readonly message: string };
}

export class TriadSystem extends System {
  readonly #shape: (typeof SHAPES)[keyof typeof SHAPES];
  readonly #name: string;
  readonly #files: TriadFiles;
  readonly #clients: TriadClient[] = [];
  #sent = 0;
  #level = 0;

  constructor(place: Place, shape: keyof typeof SHAPES) {
    super(place);
    this.#name = shape;
    this.#files = prepareTriad(place.project, place.folder);
    this.#shape = SHAPES[shape];
  }

  async start(env?: Readonly<Record<string, string>>): Promise<void> {
    const { args, workers } = this.#shape;
    const { main, team } = this.#files;
    this.run(
      process.execPath,
      [
        main,
        ...args,
        team,
        "--http",
        String(this.place.port),
        "--data-dir",
        join(this.place.folder, "data"),
      ],
      { ...env, BENCH_SHAPE: this.#name },
    );
    await this.ready(
      async () =>
        (await this.view()).workers.filter(({ state, agents }) => state === "up" && agents > 0)
          .length >= workers,
    );
    this.#level = (await this.view()).level ?? 0;
    // A majority is enough for that, so the last coordinator may still be starting.
    for (let n = this.#clients.length; n < this.#shape.coordinators; n++)
      await this.ready(async () =>
        this.#clients.push(await TriadClient.connect({ url: this.url(n) })),
      );
  }

  view(): Promise<ClusterView> {
    return askJson(`${this.url()}/v1/cluster`);
  }

  /** Undefined without a cluster, where the leader shares its process with the worker. */
  async findLeaderPid(): Promise<number | undefined> {
    const { coordinators, leader } = await this.view();
    if (coordinators.length === 1) return undefined;
    return coordinators.find(({ id }) => id === leader)?.pid ?? undefined;
  }

  /** The used pages of a coordinator's state, once its last changes are on disk. */
  async readStateBytes(): Promise<number> {
    await pause(CHECKPOINT_WAIT_MS);
    const metrics = await askText(`${this.url()}/metrics`);
    const read = (name: string): number =>
      Number(new RegExp(`^${name} (.+)$`, "m").exec(metrics)?.[1]);
    return read("triad_state_bytes") - read("triad_state_free_bytes");
  }

  /** The keys and values of the first coordinator's state, without the unused parts of its pages. */
  async readRecordBytes(): Promise<number> {
    await pause(CHECKPOINT_WAIT_MS);
    const [file = ""] = globSync("data/**/data.mdb", { cwd: this.place.folder });
    const path = join(this.place.folder, dirname(file));
    const state = open({ path, encoding: "binary", keyEncoding: "binary", readOnly: true });
    let bytes = 0;
    for (const { key, value } of state.getRange()) bytes += (key as Buffer).length + value.length;
    await state.close();
    return bytes;
  }

  /** The coordinators take turns. */
  nextClient(): TriadClient {
    const client = this.#clients[this.#sent++ % this.#shape.coordinators];
    if (client === undefined) throw new Error("the system has not started");
    return client;
  }

  /** Returns the pieces of the answer, as a chat route gets them. */
  async streamChat({ to, conversation, input }: Message): Promise<readonly string[]> {
    const client = this.nextClient();
    const messages = [{ id: "question", role: "user", parts: [{ type: "text", text: input }] }];
    const pieces: string[] = [];
    const method = this.#name === "start-chat" ? "runChat" : "streamChat";
    for await (const chunk of await client[method]({ id: conversation, agent: to, messages })) {
      if (chunk.type === "error") throw new Error(chunk.errorText);
      if (chunk.type === "text-delta") pieces.push(chunk.delta);
    }
    return pieces;
  }

  async send(message: Message): Promise<Answer> {
    return this.follow(await this.submit(message));
  }

  async runEffects(count: number): Promise<number> {
    const tasks = `${this.url(this.#sent++ % this.#shape.coordinators)}/v1/tasks`;
    const request = { to: "chain", input: String(count) };
    type Reply = { readonly task: string; readonly output?: string };
    if (this.#level >= WAITING_SUBMIT_LEVEL)
      return Number((await askJson<Reply>(`${tasks}?wait=60s`, request)).output);
    const { task } = await askJson<Reply>(tasks, request);
    return Number((await askJson<Reply>(`${tasks}/${task}?wait=60s`)).output);
  }

  override async callActor(key: string): Promise<number> {
    const url = this.url(this.#sent++ % this.#shape.coordinators);
    const path = `/v1/actors/counter/${key}/add?wait=60s`;
    return (await askJson<{ readonly result: number }>(url + path, { input: { amount: 1 } }))
      .result;
  }

  /** Returns the URL of the task. The coordinators take turns. */
  async submit(message: Message): Promise<string> {
    const tasks = `${this.url(this.#sent++ % this.#shape.coordinators)}/v1/tasks`;
    return `${tasks}/${(await askJson<{ readonly task: string }>(`${tasks}?follow=true`, message)).task}`;
  }

  async follow(task: string): Promise<Answer> {
    let streamed = "";
    let firstTextMs: number | undefined;
    let last: TaskEvent & { readonly event?: string | undefined } = {};
    for await (const { event, data } of askEvents(`${task}/events`)) {
      last = { ...(JSON.parse(data) as TaskEvent), event };
      if (event === "delta") streamed += last.text;
      if (streamed !== "") firstTextMs ??= performance.now();
      if (event === "waiting")
        await askJson(`${task}/effects/${last.n}`, { answer: "yes", step: last.step });
    }
    if (last.event === "completed")
      return {
        streamed,
        firstTextMs,
        output: async () => (await askJson<{ readonly output: string }>(task)).output,
      };
    throw new Error(
      last.error === undefined
        ? `the events ended with "${last.event}"`
        : `${last.error.code}: ${last.error.message}`,
    );
  }
}
