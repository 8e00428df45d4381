/** One process with the team for the protocol adapters, and keys of two spaces. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import type { CoordinatorOptions } from "@triad/coordinator/main";
import { type Logger, pino } from "pino";
import { afterAll, beforeAll } from "vitest";
import { ClusterFiles } from "../../../packages/cli/src/cluster/cluster-files.ts";
import { type OneProcess, startOneProcess } from "../../../packages/cli/src/cluster/one-process.ts";

export const TOKEN = "the-owners-token";
const KEYS = {
  full: { space: "acme", can: ["submit", "read", "answer"] },
  renewed: { space: "acme", can: ["submit", "read", "answer"] },
  web: { space: "acme", can: ["submit", "read"] },
  form: { space: "acme", can: ["submit"] },
  neighbour: { space: "gamma", can: ["submit"] },
  stranger: { space: "beta", can: ["operate"] },
} as const;

interface Settings {
  readonly mcpModelApproves?: boolean;
  readonly mcpStrict?: boolean;
  readonly chunkGraceMs?: number;
  readonly isDev?: boolean;
  readonly log?: Logger;
  readonly signIn?: NonNullable<CoordinatorOptions["signIn"]>;
  readonly chat?: CoordinatorOptions["chat"];
  /** A file in teams/. */
  readonly team?: string;
}

export class House {
  readonly keys: Record<keyof typeof KEYS, string> = {
    full: "",
    renewed: "",
    web: "",
    form: "",
    neighbour: "",
    stranger: "",
  };
  folder = "";
  url = "";
  owner!: TriadClient;
  #running: OneProcess | undefined;
  #inputs = 0;
  readonly #settings: Settings;

  constructor(settings: Settings = {}) {
    this.#settings = settings;
    beforeAll(() => this.#begin());
    afterAll(async () => {
      await this.#running?.close();
      rmSync(this.folder, { recursive: true, force: true });
    });
  }

  /** An input that no other task has. It names a file that does not exist yet. */
  input(): string {
    return join(this.folder, `input-${++this.#inputs}.txt`);
  }

  /** Of the tasks in `acme` with this input. */
  async statuses(input: string): Promise<readonly string[]> {
    return (await this.owner.tasks({ q: input, space: "acme" })).tasks.map(({ status }) => status);
  }

  /** Reads a route as the owner. */
  async get<T>(path: string): Promise<T> {
    return (await (await this.fetchWith(TOKEN)(`${this.url}${path}`)).json()) as T;
  }

  fetchWith(key: string): typeof fetch {
    return (url, init) =>
      fetch(url, {
        ...init,
        headers: {
          ...Object.fromEntries(new Headers(init?.headers)),
          authorization: `Bearer ${key}`,
        },
      });
  }

  async restart(): Promise<void> {
    await this.#running?.close();
    await this.#start();
  }

  async #begin(): Promise<void> {
    this.folder = mkdtempSync(join(tmpdir(), "triad-protocols-"));
    await this.#start();
    for (const [name, rights] of Object.entries(KEYS))
      Object.assign(this.keys, { [name]: (await this.owner.addKey({ name, ...rights })).secret });
  }

  async #start(): Promise<void> {
    const { team = "protocols.ts", log = pino({ level: "silent" }), ...settings } = this.#settings;
    this.#running = await startOneProcess({
      files: new ClusterFiles(join(this.folder, "data")),
      team: join(import.meta.dirname, "../teams", team),
      host: "127.0.0.1",
      port: 0,
      threads: 1,
      trustedOrigins: [],
      token: TOKEN,
      log,
      coordinator: settings,
      onFatal: (error) => {
        throw error;
      },
    });
    this.url = this.#running.url;
    this.owner = await TriadClient.connect({ url: this.url, token: TOKEN });
  }
}
