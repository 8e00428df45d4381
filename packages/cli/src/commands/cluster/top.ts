/**
 * `triad top`: shows the cluster live in the terminal, or once as text. It reads everything over
 * HTTP and changes nothing.
 */
import { addAbortListener } from "node:events";
import { TriadError } from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { apiToken } from "../../settings/configuration.ts";
import { parseDurationMs } from "../../settings/values.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, shown, styled, windowColumns } from "../../terminal/output.ts";
import { afterKey, type Key, keysOf } from "../../top/keys.ts";
import { ClusterPoller, type Look } from "../../top/look.ts";
import { type TopModel, topModel } from "../../top/model.ts";
import { type ScreenState, START, screenLines, textLines } from "../../top/screen.ts";
import { topTables } from "../../top/tables.ts";
import { FullScreen } from "../../top/terminal.ts";

/** Each refresh asks every process, so more frequent ones would load the cluster. */
const INTERVAL_MS_MIN = 1_000;
const INTERVAL_MS_MAX = 3_600_000;

export interface TopFlags extends ClusterFlags {
  readonly interval?: string;
  readonly once?: boolean;
  readonly json?: boolean;
}

export async function runTop(flags: TopFlags): Promise<number> {
  const intervalMs = parseInterval(flags.interval);
  const view = await (await connectCluster(flags)).cluster();
  const urls = [
    ...(flags.url === undefined ? [] : [flags.url.replace(/\/+$/, "")]),
    ...view.coordinators.map(({ http }) => http),
  ];
  const poller = new ClusterPoller(urls, apiToken());
  if (flags.once === true || flags.json === true || !process.stdout.isTTY)
    return printOnce(poller, intervalMs, flags.json === true);
  return new LiveTop(poller, intervalMs).run();
}

function parseInterval(text: string | undefined): number {
  if (text === undefined) return INTERVAL_MS_MIN;
  const parsed = parseDurationMs(text);
  if (!parsed.ok) throw new TriadError("TRIAD_USAGE", `--interval ${parsed.problem}`);
  if (parsed.value < INTERVAL_MS_MIN || parsed.value > INTERVAL_MS_MAX)
    throw new TriadError("TRIAD_USAGE", `--interval must be from 1s to 1h, not "${text}"`);
  return parsed.value;
}

/** Reads the cluster twice, because rates need two samples. */
async function printOnce(
  poller: ClusterPoller,
  intervalMs: number,
  asJson: boolean,
): Promise<number> {
  const before = await poller.look();
  await new Promise((resolve) => setTimeout(resolve, intervalMs));
  const model = topModel(before, await poller.look());
  if (model === undefined)
    throw new TriadError("TRIAD_CLUSTER_UNREACHABLE", "no coordinator answers any more");
  if (asJson) json(model);
  else
    data(
      textLines({ model, nowMs: Date.now(), state: START, paint: styled }, windowColumns()).join(
        "\n",
      ),
    );
  return EXIT.done;
}

class LiveTop {
  readonly #poller: ClusterPoller;
  readonly #intervalMs: number;
  #state: ScreenState = START;
  #model: TopModel | undefined;
  /** Wall-clock time since which no coordinator has answered. */
  #silentSince: number | undefined;
  #screen: FullScreen | undefined;
  readonly #ended = new AbortController();

  constructor(poller: ClusterPoller, intervalMs: number) {
    this.#poller = poller;
    this.#intervalMs = intervalMs;
  }

  async run(): Promise<number> {
    const end = (): void => this.#ended.abort();
    const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
    for (const signal of signals) process.on(signal, end);
    const screen = new FullScreen(process.stdout, process.stdin, {
      keys: (chunk) => this.#handleInput(chunk),
      resize: () => this.#draw(),
    });
    this.#screen = screen;
    try {
      await this.#loop();
    } finally {
      screen[Symbol.dispose]();
      for (const signal of signals) process.off(signal, end);
    }
    return EXIT.done;
  }

  async #loop(): Promise<void> {
    let before: Look | undefined;
    while (!this.#ended.signal.aborted) {
      const startedAt = performance.now();
      const snapshot = await this.#unlessQuit(this.#poller.look());
      if (snapshot === undefined) return;
      const model = topModel(before, snapshot);
      if (model === undefined) this.#silentSince ??= Date.now();
      else {
        this.#silentSince = undefined;
        this.#model = model;
        before = snapshot;
      }
      this.#draw();
      await this.#pause(this.#intervalMs - (performance.now() - startedAt));
    }
  }

  /** Resolves early if the user quits, so that a hanging request does not block the terminal. */
  async #unlessQuit<T>(work: Promise<T>): Promise<T | undefined> {
    const quit = Promise.withResolvers<undefined>();
    using _listener = addAbortListener(this.#ended.signal, () => quit.resolve(undefined));
    return await Promise.race([work, quit.promise]);
  }

  async #pause(ms: number): Promise<void> {
    if (ms <= 0) return;
    let timer: NodeJS.Timeout | undefined;
    await this.#unlessQuit(
      new Promise((resolve) => {
        timer = setTimeout(resolve, ms);
      }),
    );
    clearTimeout(timer);
  }

  #handleInput(chunk: string): void {
    for (const key of keysOf(chunk)) this.#handleKey(key);
    this.#draw();
  }

  #handleKey(key: Key): void {
    if (key === "quit" && !this.#state.help) this.#ended.abort();
    else if (key === "quit") this.#state = { ...this.#state, help: false };
    else if (key === "suspend") this.#screen?.suspend();
    else if (this.#model !== undefined) {
      const shapes = topTables(this.#model, 0).map(({ columns, rows }) => ({
        columns: columns.length,
        rows: rows.length,
      }));
      this.#state = afterKey(this.#state, key, shapes);
    }
  }

  #draw(): void {
    const screen = this.#screen;
    if (screen === undefined) return;
    if (this.#model === undefined) {
      screen.draw([this.#silentSince === undefined ? "connecting …" : "no coordinator answers"]);
      return;
    }
    const model =
      this.#silentSince === undefined ? this.#model : markStale(this.#model, this.#silentSince);
    screen.draw(
      screenLines({ model, nowMs: Date.now(), state: this.#state, paint: styled }, screen.size).map(
        shown,
      ),
    );
  }
}

/** Keeps the last view on the screen, marked as outdated. */
function markStale(model: TopModel, since: number): TopModel {
  return {
    ...model,
    problems: [
      `no coordinator has answered since ${new Date(since).toLocaleTimeString("en-GB")}; this is the last known state`,
    ],
  };
}
