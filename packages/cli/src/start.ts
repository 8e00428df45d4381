/**
 * Runs Triad inside a program: `startTriad` runs a team in the calling process and keeps its data
 * in a folder.
 *
 * S1: the process belongs to the caller. Triad does not handle its signals, end it, or write to its
 * streams unless `log` asks for it.
 */
import { existsSync } from "node:fs";
import * as nodeModule from "node:module";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { SubmitOptions, SubmitRequest, Task, TriadClient } from "@triad/client";
import { type TextOrObject, TriadError, type WithObjectInput } from "@triad/protocol/words";
import type { OneProcess, OneProcessOptions } from "./cluster/one-process.ts";
import { translateFullDisk } from "./files/full-disk.ts";
import { withRetentionOf } from "./settings/env-file.ts";
import { type Parsed, parseOrigins, parseRetentionMs, parseToken } from "./settings/values.ts";

const LOG_LEVELS = ["silent", "fatal", "error", "warn", "info", "debug", "trace"] as const;

export interface StartOptions {
  /**
   * The file whose default export is the team: a path, or a URL such as
   * `new URL("./team.ts", import.meta.url)`.
   */
  readonly team: string | URL;
  /**
   * The folder for all data; created if missing. Only one process can use a folder at a time. One
   * process can run several teams, each with its own folder.
   */
  readonly folder: string | URL;
  /** The address to listen on. Beyond loopback, it needs `token`. Default: "127.0.0.1". */
  readonly host?: string | undefined;
  /**
   * The bearer token of the HTTP API. TRIAD_API_TOKEN is not read. Sign-in needs it too. Default:
   * none.
   */
  readonly token?: string | undefined;
  /** The time that running steps get in `close` and `reload`. Default: TRIAD_DRAIN, or "10s". */
  readonly drain?: string;
  /**
   * After this much of the drain, steps begin no new calls. A step that asks for one resumes after
   * the reload or the next start. Default: TRIAD_HAND_OVER, or no hand-over.
   */
  readonly handOver?: string;
  /**
   * New tasks are rejected while the oldest has waited longer. Default: TRIAD_QUEUE_WAIT, or no
   * limit.
   */
  readonly queueWait?: string;
  /**
   * The shortest time between two erasures of deleted temporary chats, each of which rewrites the
   * whole state. Default: TRIAD_ERASE_INTERVAL, or "5m".
   */
  readonly eraseInterval?: string;
  /**
   * Keeps the data at its feature level, so that the previous release can still open it. Default:
   * false.
   */
  readonly holdLevel?: boolean;
  /** Port of the worker's `/metrics` on `host`. It needs `token`, if that is set. Default: they are not served. */
  readonly workerPort?: number;
  /** Port of the HTTP API and the dashboard. Default: any free port. */
  readonly port?: number;
  /**
   * Origins of web pages that may use the API, such as `["http://localhost:5173"]`. The dashboard
   * always may. Default: none.
   */
  readonly origins?: readonly string[];
  /** Number of threads that run the agents. Default: 1. */
  readonly threads?: number;
  /**
   * How long a task is kept after its end, from "1s" to "10y". The folder remembers it. Default:
   * TRIAD_RETENTION of the environment or of `.env`, or else "7d".
   */
  readonly retention?: string;
  /**
   * How long an idempotency key or a signal lasts at least. The folder remembers it. Default:
   * TRIAD_KEY_TTL of the environment or of `.env`, or else "24h".
   */
  readonly keyTtl?: string;
  /** What is logged to stderr, as lines of JSON. Default: "silent". */
  readonly log?: (typeof LOG_LEVELS)[number];
}

/** A team that runs in this process. */
export class Triad implements AsyncDisposable {
  /** Address of the dashboard and the HTTP API. */
  readonly url: string;
  /** The full client, as for any cluster. */
  readonly client: TriadClient;
  readonly #running: OneProcess;
  readonly #failure: () => Error | undefined;

  /** @hidden `startTriad` makes it. */
  constructor(running: OneProcess, client: TriadClient, failure: () => Error | undefined) {
    this.url = running.url;
    this.client = client;
    this.#running = running;
    this.#failure = failure;
  }

  /**
   * Submits a task. Resolves when the task is on disk.
   * @example const task = await triad.submit({ input: "Where is order 7?" });
   */
  async submit<Kind extends "text" = TextOrObject>(
    request: WithObjectInput<SubmitRequest, Kind>,
    options?: SubmitOptions,
  ): Promise<Task> {
    const cause = this.#failure();
    if (cause === undefined) return this.client.submit(request, options);
    throw cause instanceof TriadError
      ? cause
      : new TriadError("TRIAD_STORE_FAILED", cause.message, undefined, { cause });
  }

  /**
   * Loads the team file again.
   * @throws TriadError if it can't be loaded; then no agent runs until a later `reload` succeeds
   * @example await triad.reload();
   */
  reload(): Promise<void> {
    return this.#running.reload();
  }

  /**
   * Stops the team. Gives running steps the time of `drain` to finish. Unfinished ones continue at
   * the next start.
   * @example process.once("SIGTERM", () => triad.close());
   */
  async close(): Promise<void> {
    await this.client.close();
    await this.#running.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/**
 * Starts a team in this process. Files, `runtimeContext` and webhooks work as with `triad start`.
 * It handles no process signals, and never ends the process. Don't call it in a route of Next.js,
 * which is loaded during the build and then only at its first request.
 * @example
 * const triad = await startTriad({ team: "team.ts", folder: ".triad" });
 * const task = await triad.submit({ input: "a book about bees" });
 * console.log((await task.result()).output);
 * await triad.close();
 * @throws TriadError TRIAD_CLUSTER_RUNNING if the folder is in use, TRIAD_TEAM_NOT_FOUND,
 *   TRIAD_TEAM_INVALID, TRIAD_NOT_AVAILABLE on an old Node
 */
export async function startTriad(options: StartOptions): Promise<Triad> {
  checkRuntime();
  const { team, folder, port, origins, threads, log } = validateOptions(options);
  const { TRIAD_RETENTION, TRIAD_KEY_TTL } = withRetentionOf(".env", process.env);
  const retentionOptions = {
    retentionMs: parseAgeOption("retention", options.retention ?? (TRIAD_RETENTION || undefined)),
    keyTtlMs: parseAgeOption("keyTtl", options.keyTtl ?? (TRIAD_KEY_TTL || undefined)),
  };
  const [{ ClusterFiles }, { startOneProcess }, { TriadClient: Client }, { pino }] =
    await Promise.all([
      import("./cluster/cluster-files.ts"),
      import("./cluster/one-process.ts"),
      import("@triad/client"),
      import("pino"),
    ]);
  const server = await readServerOptions(options);
  let failure: Error | undefined;
  let started: OneProcess | undefined;
  const running = await startOneProcess({
    files: new ClusterFiles(folder),
    team,
    port,
    threads,
    trustedOrigins: origins,
    ...server,
    ...retentionOptions,
    log: pino({ level: log }, pino.destination({ dest: 2, sync: true })),
    onFatal: (error) => {
      failure ??= error;
      void started?.close();
    },
  }).catch((error: unknown) => {
    throw translateFullDisk(error);
  });
  started = running;
  try {
    return new Triad(
      running,
      await Client.connect({
        url: running.url,
        ...(server.token === undefined ? {} : { token: server.token }),
      }),
      () => failure,
    );
  } catch (error) {
    await running.close();
    throw error;
  }
}

/**
 * Throws inside a bundle or on an old Node. The client works in both, so this is checked only when
 * a team is started.
 */
function checkRuntime(): void {
  const isBundled = (import.meta.dirname as string | undefined) === undefined;
  if (isBundled)
    throw new TriadError(
      "TRIAD_NOT_AVAILABLE",
      'startTriad can\'t run inside a bundle, because it starts threads from its own files. Run the team beside your server with `triad start`, or keep the package `triad` out of the bundle. In next.config: serverExternalPackages: ["triad"]',
    );
  if ("registerHooks" in nodeModule) return;
  const advice =
    "Run this program on a newer Node, or run the team with `npx triad dev`, which brings its own, and use TriadClient here.";
  throw new TriadError(
    "TRIAD_NOT_AVAILABLE",
    `startTriad needs Node 22.18 or newer, and this is Node ${process.versions.node}. ${advice}`,
  );
}

type ValidOptions = Required<Pick<StartOptions, "port" | "origins" | "threads" | "log">> & {
  readonly team: string;
  readonly folder: string;
};

function validateOptions(options: StartOptions): ValidOptions {
  const { port = 0, origins = [], threads = 1, log = "silent" } = options;
  const team = parsePathOption("team", options.team);
  const folder = parsePathOption("folder", options.folder);
  if (!existsSync(team))
    throw new TriadError("TRIAD_TEAM_NOT_FOUND", `there is no team file ${team}`);
  for (const [name, value = 0] of [
    ["port", port],
    ["workerPort", options.workerPort],
  ] as const)
    if (!Number.isInteger(value) || value < 0 || value > 65_535)
      throw invalidOption(name, "a whole number up to 65535", value);
  const parsed =
    Array.isArray(origins) && origins.length === 0 ? { ok: true } : parseOrigins(String(origins));
  if (!parsed.ok)
    throw invalidOption("origins", "a list of origins such as https://shop.example.com", origins);
  if (!Number.isInteger(threads) || threads < 1 || threads > 256)
    throw invalidOption("threads", "a whole number from 1 to 256", threads);
  if (!LOG_LEVELS.includes(log)) throw invalidOption("log", `one of ${LOG_LEVELS.join(", ")}`, log);
  return { team, folder, port, origins, threads, log };
}

type ServerOptions = Pick<
  OneProcessOptions,
  "host" | "token" | "drainMs" | "handOverMs" | "workerHttp" | "coordinator"
>;

/** The host and the token never come from the environment, where they may be another cluster's. */
async function readServerOptions(options: StartOptions): Promise<ServerOptions> {
  const [settings, { resolveSettings }, { readCoordinatorSettings }, { signInOptions }] =
    await Promise.all([
      import("./settings/settings.ts"),
      import("./settings/configuration.ts"),
      import("./settings/coordinator-settings.ts"),
      import("./settings/sign-in-settings.ts"),
    ]);
  const {
    host = "127.0.0.1",
    token,
    drain,
    handOver,
    queueWait,
    eraseInterval,
    workerPort,
    holdLevel = false,
  } = options;
  checkText("host", host, settings.host.parse);
  checkText("token", token, parseToken);
  checkText("drain", drain, settings.drain.parse);
  checkText("handOver", handOver, settings.handOver.parse);
  checkText("queueWait", queueWait, settings.queueWait.parse);
  checkText("eraseInterval", eraseInterval, settings.eraseInterval.parse);
  if (typeof holdLevel !== "boolean") throw invalidOption("holdLevel", "true or false", holdLevel);
  if (!settings.isLoopback(host) && token === undefined)
    throw new TriadError(
      "TRIAD_TOKEN_REQUIRED",
      `startTriad: listening on ${host} requires \`token\``,
    );
  const layers = {
    flags: { drain, handOver, queueWait, eraseInterval },
    env: process.env,
    file: {},
  };
  const times = resolveSettings({ drain: settings.drain, handOver: settings.handOver }, layers);
  settings.checkHandOver(times);
  const signIn = token === undefined ? undefined : signInOptions(token);
  return {
    host,
    token,
    drainMs: times.drain,
    handOverMs: times.handOver,
    workerHttp: workerPort === undefined ? undefined : { host, port: workerPort },
    coordinator: { ...readCoordinatorSettings(layers), signIn, holdLevel },
  };
}

function checkText(name: string, value: unknown, parse: (text: string) => Parsed<unknown>): void {
  if (value === undefined) return;
  const parsed = typeof value === "string" && value !== "" ? parse(value) : undefined;
  if (parsed?.ok) return;
  const problem = parsed?.problem ?? "must be a non-empty string";
  throw new TriadError("TRIAD_BAD_REQUEST", `startTriad: \`${name}\` ${problem}`);
}

function parseAgeOption(name: string, value: unknown): number | undefined {
  if (value === undefined) return undefined;
  const parsed = typeof value === "string" ? parseRetentionMs(value) : undefined;
  if (parsed?.ok !== true)
    throw invalidOption(name, 'a time from "1s" to "10y", such as "30min", "90d" or "6mo"', value);
  return parsed.value;
}

function parsePathOption(name: string, value: unknown): string {
  if (
    value instanceof URL ||
    (typeof value === "string" && /^[a-z][a-z0-9+.-]+:\/\//i.test(value))
  ) {
    if (new URL(value).protocol === "file:") return fileURLToPath(value);
  } else if (typeof value === "string" && value !== "") return resolve(value);
  throw invalidOption(name, "a path or a file: URL", value);
}

function invalidOption(name: string, expected: string, value: unknown): TriadError {
  const actual =
    value === undefined
      ? "it is missing"
      : `not ${value instanceof URL ? value.href : (JSON.stringify(value) ?? typeof value)}`;
  return new TriadError(
    "TRIAD_BAD_REQUEST",
    `startTriad: \`${name}\` must be ${expected}; ${actual}`,
  );
}
