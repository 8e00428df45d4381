/**
 * A folder outside the checkout, like a user's: it uses the machine's own Node and npm, and its
 * environment contains nothing of the checkout.
 */
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, sep } from "node:path";

export interface Ran {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** Longer than any step takes on a busy machine. A step that hangs must not block the suite. */
const STEP_MS = 240_000;

export class OutsideProject implements Disposable {
  /** Contains the tarballs and the projects. */
  readonly scratch: string;
  readonly #env: NodeJS.ProcessEnv;

  constructor(root: string) {
    this.scratch = realpathSync(mkdtempSync(join(tmpdir(), "triad tarballs ")));
    this.#env = usersEnvironment(root);
  }

  path(...names: readonly string[]): string {
    return join(this.scratch, ...names);
  }

  /** Runs a command as the user would. Never rejects. */
  run(
    command: string,
    args: readonly string[],
    cwd: string,
    limitMs: number = STEP_MS,
  ): Promise<Ran> {
    // The command gets its own process group, so that everything it started can be killed too.
    // Otherwise those processes would keep the pipes open.
    const child = spawn(command, args, {
      cwd,
      env: this.#env,
      stdio: ["ignore", "pipe", "pipe"],
      detached: true,
    });
    let out = "";
    let err = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      out += text;
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      err += text;
    });
    const late = setTimeout(() => {
      err += `\nthe command did not end within ${limitMs / 1000} s`;
      if (child.pid !== undefined) killGroup(child.pid);
    }, limitMs);
    return new Promise((resolve) => {
      child.once("error", (error) => resolve({ code: null, out, err: err + error.message }));
      child.once("close", (code) => {
        clearTimeout(late);
        resolve({ code, out, err });
      });
    });
  }

  /**
   * Starts a long-running command. The returned function stops it and resolves with its exit code,
   * or null if it had to be killed. With `withChildren`, the command's children get SIGTERM too.
   */
  start(
    command: string,
    args: readonly string[],
    cwd: string,
    { withChildren = false } = {},
  ): () => Promise<number | null> {
    const child = spawn(command, args, {
      cwd,
      env: this.#env,
      stdio: "ignore",
      detached: withChildren,
    });
    const ended = new Promise<number | null>((resolve) =>
      child.once("error", () => resolve(null)).once("exit", (code) => resolve(code)),
    );
    return () => {
      if (withChildren && child.pid !== undefined) killGroup(child.pid, "SIGTERM");
      else child.kill("SIGTERM");
      const late = setTimeout(() => child.kill("SIGKILL"), STEP_MS);
      return ended.finally(() => clearTimeout(late));
    };
  }

  [Symbol.dispose](): void {
    rmSync(this.scratch, { recursive: true, force: true, maxRetries: 5 });
  }
}

function killGroup(leader: number, signal: NodeJS.Signals = "SIGKILL"): void {
  try {
    process.kill(-leader, signal);
  } catch (error) {
    // All processes ended just as the timer fired.
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}

/**
 * The caller's environment without the checkout's commands on PATH and without variables that
 * affect Triad, Node or npm. NODE_EXTRA_CA_CERTS stays. So does nats-server, which the set-up
 * downloads into the checkout if the machine has none.
 */
function usersEnvironment(root: string): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(
    ([name]) => !/^(?:TRIAD_|NODE_(?!EXTRA_CA_CERTS$)|npm_)/i.test(name),
  );
  const isInCheckout = (folder: string): boolean => `${folder}${sep}`.startsWith(`${root}${sep}`);
  const path = (process.env["PATH"] ?? "")
    .split(delimiter)
    .filter((folder) => folder !== "")
    .filter((folder) => !isInCheckout(folder) || existsSync(join(folder, "nats-server")));
  return { ...Object.fromEntries(kept), PATH: path.join(delimiter) };
}
