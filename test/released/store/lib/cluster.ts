/**
 * A cluster of any checkout, controlled only through what every release has: `scripts/triad up`,
 * `scale` and `down`, and HTTP.
 */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { rmSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import type { Readable } from "node:stream";

/** An answer of any release, so only the fields that are read are known. */
// biome-ignore lint/suspicious/noExplicitAny: a type would be that of one release.
export type Any = any;

export interface ClusterOptions {
  readonly checkout: string;
  /** The working directory of the commands; contains `data`. */
  readonly folder: string;
  readonly team: string;
  readonly workers: number;
  /** The first of three ports. */
  readonly http: number;
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

export interface Answer {
  readonly status: number;
  readonly json: Any;
}

interface Pids {
  readonly supervisor: number;
  readonly nats: number;
  readonly coordinators: readonly number[];
  readonly workers: readonly number[];
}

const UP_MS = 180_000;
const ANSWER_MS = 60_000;
/** How long retryable errors are retried. An election takes seconds. */
const REPEAT_MS = 10_000;
const LANES = 4;
const TEST_MARK = "TRIAD_TESTKIT_RUN";

export const pause = (ms: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, ms));

/** Polls until `look` returns a value. Throws if that takes too long. */
export async function until<T>(
  what: string,
  look: () => Promise<T | undefined | false>,
  withinMs = 120_000,
): Promise<T> {
  const end = performance.now() + withinMs;
  for (;;) {
    const value = await look();
    if (value !== undefined && value !== false) return value;
    if (performance.now() > end) throw new Error(`not within ${withinMs / 1000} s: ${what}`);
    await pause(100);
  }
}

/**
 * Runs `work` for each item, several at a time, and returns the results in order. Faster than one
 * by one, because requests mostly wait.
 */
export async function severalAtOnce<T, R>(
  items: readonly T[],
  work: (item: T, i: number) => Promise<R>,
): Promise<readonly R[]> {
  const results: R[] = [];
  const left = items.entries();
  const lane = async (): Promise<void> => {
    for (const [i, item] of left) results[i] = await work(item, i);
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  return results;
}

/** Sends one request, and retries it after a retryable error. */
export async function ask(
  url: string,
  method: string,
  path: string,
  body?: unknown,
): Promise<Answer> {
  const response = await send(url, method, path, body);
  return { status: response.status, json: await response.json() };
}

/** Like `ask`, for an answer that need not be JSON. */
export async function send(
  url: string,
  method: string,
  path: string,
  body?: unknown,
): Promise<Response> {
  const end = performance.now() + REPEAT_MS;
  for (;;) {
    const response = await fetch(`${url}${path}`, {
      method,
      signal: AbortSignal.timeout(ANSWER_MS),
      ...(body === undefined
        ? {}
        : { headers: { "content-type": "application/json" }, body: JSON.stringify(body) }),
    }).catch((error: Error) => {
      throw new Error(`${method} ${url}${path}: ${error.cause ?? error}`);
    });
    const refusal: Any = response.ok ? undefined : await response.clone().json();
    if (refusal?.error?.retryable !== true || performance.now() > end) return response;
    await pause(200);
  }
}

export class Cluster {
  readonly urls: readonly string[];
  readonly pids: Pids;
  readonly #options: ClusterOptions;

  private constructor(
    options: ClusterOptions,
    { http, pids }: { readonly http: readonly string[]; readonly pids: Pids },
  ) {
    this.#options = options;
    this.urls = http;
    this.pids = pids;
  }

  static async up(options: ClusterOptions): Promise<Cluster> {
    const { team, workers, http, args = [] } = options;
    const flags = [
      "--team",
      team,
      "--workers",
      `${workers}`,
      "--threads",
      "1",
      "--http",
      `${http}`,
      "--data-dir",
      "data",
    ];
    const said = await triad(options, [
      "up",
      "--detach",
      "--json",
      "--coordinators",
      "3",
      ...flags,
      ...args,
    ]);
    return new Cluster(options, JSON.parse(said));
  }

  async scale(workers: number): Promise<void> {
    await triad(this.#options, ["scale", "workers", `${workers}`, "--data-dir", "data"]);
  }

  async down(): Promise<void> {
    await triad(this.#options, ["down", "--data-dir", "data"]);
  }

  /** Asks the first coordinator, if any one will do. */
  async get(path: string): Promise<Any> {
    const { status, json } = await ask(this.urls[0] ?? "", "GET", path);
    if (status !== 200) throw new Error(`GET ${path} answered ${status} ${JSON.stringify(json)}`);
    return json;
  }

  async post(path: string, body: unknown): Promise<Any> {
    const { status, json } = await ask(this.urls[0] ?? "", "POST", path, body);
    if (status >= 300) throw new Error(`POST ${path} answered ${status} ${JSON.stringify(json)}`);
    return json;
  }
}

/** Stops whatever `up` may have left running in a folder. */
export async function end(options: ClusterOptions): Promise<void> {
  await triad(options, ["down", "--data-dir", "data"]).catch(() => undefined);
}

/** Makes sure that Ctrl-C leaves no process and no folder behind. */
export function endAtSignal(options: ClusterOptions): void {
  const leave = async (): Promise<void> => {
    await end(options);
    rmSync(options.folder, { recursive: true, force: true });
    process.exit(1);
  };
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => void leave());
}

/** Starts `triad` in the cluster's folder. */
export function startTriad(
  { checkout, folder, env = {} }: ClusterOptions,
  args: readonly string[],
): ChildProcessByStdio<null, Readable, Readable> {
  // Removes the caller's own Triad settings, which would affect the test. The test's mark stays,
  // because it identifies the processes.
  const own = Object.entries(process.env).filter(
    ([name]) => !name.startsWith("TRIAD_") || name === TEST_MARK,
  );
  const path = `${process.env["PATH"] ?? ""}:/usr/sbin:/usr/local/bin`;
  return spawn(join(checkout, "scripts", "triad"), args, {
    cwd: folder,
    env: { ...Object.fromEntries(own), PATH: path, ...env },
    stdio: ["ignore", "pipe", "pipe"],
    timeout: UP_MS,
  });
}

/** Returns the command's output. Rejects if it fails. */
export function triad(options: ClusterOptions, args: readonly string[]): Promise<string> {
  const child = startTriad(options, args);
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    stdout += text;
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr += text;
  });
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => {
      if (code === 0) resolve(stdout);
      else reject(new Error(`triad ${args[0]} ended with ${code}: ${stderr.trim().slice(-2_000)}`));
    });
  });
}

/** The first of `count` consecutive free ports. */
export async function freePorts(count: number, from = 20_000, to = 27_000): Promise<number> {
  for (let tries = 0; tries < 200; tries++) {
    const first = from + Math.floor(Math.random() * (to - from - count));
    const free = await Promise.all(Array.from({ length: count }, (_, i) => isFree(first + i)));
    if (free.every(Boolean)) return first;
  }
  throw new Error(`no ${count} free ports in a row between ${from} and ${to}`);
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen({ host: "127.0.0.1", port, exclusive: true }, () =>
      server.close(() => resolve(true)),
    );
  });
}
