/**
 * Redirects `console` in a step thread to the worker's log, with agent and task, like `turn.log`.
 * Output from outside a step, such as a team file that is being loaded, has only the worker's name.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import { Console } from "node:console";
import { Writable } from "node:stream";
import type { Logger } from "pino";
import type { TeamDefinition } from "../authoring/define.ts";
import type { Turn } from "../authoring/turn.ts";

type Log = Pick<Logger, "info" | "warn" | "error" | "child">;
type StepLabels = Pick<Turn, "agent" | "task" | "step" | "attempt">;

export class StepConsole {
  private readonly outside: Log;
  /** Not the turn, which a timer of the step would keep in memory with its user's texts. */
  private readonly steps = new AsyncLocalStorage<StepLabels>();

  constructor(outside: Log) {
    this.outside = outside;
  }

  /**
   * Replaces the functions of `target`. The object stays the same, because others may already hold
   * a reference to it.
   */
  install(target: Console): void {
    const stdout = this.streamOf("info");
    const { warn } = new Console({ stdout, stderr: this.streamOf("warn"), colorMode: false });
    Object.assign(
      target,
      new Console({ stdout, stderr: this.streamOf("error"), colorMode: false }),
      { warn },
    );
  }

  /**
   * The same team, but the console knows which step is running, also in async work that the step
   * leaves behind.
   */
  watched(team: TeamDefinition): TeamDefinition {
    const agents = team.agents.map((agent) => ({
      ...agent,
      step: (turn: Turn) => {
        const { logLabels: labels } = turn as Turn & { readonly logLabels: StepLabels };
        return this.steps.run(labels, () => agent.step(turn));
      },
    }));
    return { ...team, agents };
  }

  private streamOf(level: "info" | "warn" | "error"): Writable {
    return new Writable({
      decodeStrings: false,
      write: (text: string, _encoding, done) => {
        const labels = this.steps.getStore();
        const log = labels === undefined ? this.outside : this.outside.child(labels);
        log[level](text.replace(/\n$/, ""));
        done();
      },
    });
  }
}
