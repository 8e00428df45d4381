/** A user's machine: a folder outside the checkout, and the processes that run in it. */
import { execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import { eventually, killMarked, markedEnvironment } from "@triad/testkit";

export type Variables = Readonly<Record<string, string>>;

export interface Server {
  /** Resolves when the address answers with success. */
  waitFor(url: string): Promise<void>;
  /** Returns the exit code. */
  stop(signal?: NodeJS.Signals): Promise<number | null>;
}

const COMMAND_MS = 600_000;

export class Machine implements AsyncDisposable {
  readonly folder: string = realpathSync(mkdtempSync(join(tmpdir(), "triad-app-")));
  readonly app: string = join(this.folder, "shop");
  private readonly mark = randomUUID();
  private readonly env = markedEnvironment(this.mark, {
    PATH: [dirname(process.execPath), process.env["PATH"]].join(delimiter),
    NEXT_TELEMETRY_DISABLED: "1",
    npm_config_audit: "false",
    npm_config_prefer_offline: "true",
  });

  /** Runs a line of a shell, and returns its output. @throws if it fails */
  async run(line: string, cwd: string = this.app, env: Variables = {}): Promise<string> {
    const options = { cwd, env: { ...this.env, ...env }, timeout: COMMAND_MS };
    const { stdout } = await promisify(execFile)("sh", ["-c", line], options).catch((cause) => {
      throw new Error(`${cause.message}\n${cause.stdout}`, { cause });
    });
    return stdout;
  }

  start(line: string, cwd: string = this.app, env: Variables = {}): Server {
    const child = spawn("sh", ["-c", `exec ${line}`], { cwd, env: { ...this.env, ...env } });
    const exited = once(child, "exit");
    let log = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (log += text));
    return {
      async waitFor(url) {
        const isDecided = async (): Promise<boolean> =>
          child.exitCode !== null || (await fetch(url)).ok;
        await eventually(`${url} answers`, isDecided, { everyMs: 200 });
        if (child.exitCode !== null) throw new Error(`${line} has ended:\n${log}`);
      },
      async stop(signal = "SIGTERM") {
        child.kill(signal);
        return (await exited)[0];
      },
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await killMarked(this.mark);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
