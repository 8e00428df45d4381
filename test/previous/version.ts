/** A process that runs programs on one version of Triad. */
import { type ChildProcess, fork } from "node:child_process";
import { on } from "node:events";
import { join } from "node:path";
import type { DefaultsVersion } from "@triad/protocol";
import { Installation } from "../integration/support/installation.ts";
import type { Program } from "./program.ts";
import type { Trace } from "./trace.ts";

export const CHECKOUT = "checkout";

export class Version implements Disposable {
  private readonly name: string;
  private readonly installation: Installation | undefined;
  private readonly runner: ChildProcess;
  private readonly replies: AsyncIterator<unknown[]>;

  /** @param name `CHECKOUT`, or the commit of a release in test/released */
  constructor(name: string) {
    this.name = name;
    this.installation = name === CHECKOUT ? undefined : new Installation(name);
    const root = this.installation?.folder ?? join(import.meta.dirname, "../..");
    this.runner = fork(join(import.meta.dirname, "runner/main.ts"), [root], {
      execArgv: ["--disable-warning=ExperimentalWarning", "--min-semi-space-size=64"],
      // A runner loads the source, and not the bundles of tests. Compiled code is cached by path,
      // so each unpacked release would add to the checkout's cache.
      env: {
        ...process.env,
        NODE_OPTIONS: "",
        ...(this.installation && { NODE_DISABLE_COMPILE_CACHE: "1" }),
      },
    });
    this.replies = on(this.runner, "message", { close: ["exit"] });
  }

  /** The values of `defaults` that this version knows, oldest first. */
  listDefaults(): Promise<readonly DefaultsVersion[]> {
    return this.request("defaults");
  }

  run(program: Program): Promise<Trace> {
    return this.request(program);
  }

  private async request<Reply>(message: Program | "defaults"): Promise<Reply> {
    this.runner.send(message);
    const { done, value } = await this.replies.next();
    if (done)
      throw new Error(`the runner of ${this.name} has exited at ${JSON.stringify(message)}`);
    return value[0] as Reply;
  }

  [Symbol.dispose](): void {
    this.runner.kill();
    this.installation?.[Symbol.dispose]();
  }
}
