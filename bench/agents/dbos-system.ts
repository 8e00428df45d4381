/** DBOS: a process with the agent, and a PostgreSQL server of its own with default settings. */
import { type ChildProcess, execFile, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, chownSync, existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { endedChildrenUs, listChildren, peakRssMib, proportionalMib } from "../shared/processes.ts";
import { LibrarySystem } from "./peer-systems.ts";
import type { Place, Usage } from "./system.ts";

const runToEnd = promisify(execFile);
/** PostgreSQL refuses to run as root. These are the ids of `nobody`. */
const OWNER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

/** The folder of PostgreSQL's programs, which Debian does not put on the PATH. */
export function findPostgres(): string | undefined {
  const { status, stdout } = spawnSync("pg_config", ["--bindir"], { encoding: "utf8" });
  return status === 0 && existsSync(join(stdout.trim(), "initdb")) ? stdout.trim() : undefined;
}

export class DbosSystem extends LibrarySystem {
  #server: ChildProcess | undefined;

  constructor(place: Place) {
    super(place, join(place.peers, "agents", "peers", "dbos.mjs"));
  }

  override async start(): Promise<void> {
    const programs = findPostgres() ?? "";
    const { folder } = this.place;
    const [data, port] = [join(folder, "postgres"), String(this.place.port + 1)];
    if (!existsSync(data)) {
      mkdirSync(data);
      if (OWNER !== undefined) {
        chmodSync(folder, 0o711);
        chownSync(data, OWNER.uid, OWNER.gid);
      }
      const args = ["--auth=trust", "--username=bench", "--encoding=UTF8", "--no-sync", data];
      await runToEnd(join(programs, "initdb"), args, { cwd: folder, ...OWNER });
    }
    const address = ["-h", "127.0.0.1", "-p", port];
    this.#server = this.run(
      join(programs, "postgres"),
      ["-D", data, "-k", "", ...address],
      {},
      OWNER,
    );
    await this.ready(() => runToEnd(join(programs, "pg_isready"), address));
    await super.start({ DBOS_SYSTEM_DATABASE_URL: `postgresql://bench@127.0.0.1:${port}/dbos` });
  }

  /** PostgreSQL's processes overwrite their environment, and with it the benchmark's mark. */
  override pids(): readonly number[] {
    return [...new Set([...super.pids(), ...this.#listPostgres()])];
  }

  /**
   * Includes the time of connections that have closed. PostgreSQL's processes share most of their
   * memory, so each counts only with its current share of it.
   */
  override usage(): Usage {
    const usage = super.usage();
    const postgres = this.#listPostgres();
    const [server] = postgres;
    const countedTwiceMib = postgres.reduce(
      (total, pid) => total + peakRssMib(pid) - proportionalMib(pid),
      0,
    );
    return {
      ...usage,
      cpuMs: usage.cpuMs + (server === undefined ? 0 : endedChildrenUs(server) / 1_000),
      peakMib: usage.peakMib - countedTwiceMib,
    };
  }

  /** After SIGKILL, PostgreSQL would leave its shared memory behind. */
  override async kill(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    if (server?.kill("SIGQUIT")) await once(server, "exit");
    await super.kill();
  }

  #listPostgres(): readonly number[] {
    const pid = this.#server?.pid;
    return pid === undefined ? [] : [pid, ...listChildren(pid)];
  }
}
