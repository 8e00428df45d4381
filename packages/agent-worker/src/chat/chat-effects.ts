/**
 * Implements `turn.effect` for a chat agent. Applications bill tokens and save the answer in
 * callbacks that also run after the user has pressed Stop. The task is cancelled by then and can't
 * record anything, so such an effect runs without a record.
 */

import { createUnofferedError } from "../authoring/chat-agent.ts";
import type { EffectOptions } from "../authoring/turn.ts";
import { CLOCK } from "../clock.ts";
import { createEffectKey, hashJson } from "../effects/input/call-input.ts";
import { journalOfRunningCall } from "../effects/running-call.ts";
import { type ChatPorts, isMismatch } from "./chat-ports.ts";
import { type BegunTries, runAfterStop } from "./effect-after-stop.ts";

export class ChatEffects {
  private readonly ports: ChatPorts;
  /** How often this start has called each effect, by its name. */
  private readonly counts = new Map<string, number>();

  constructor(ports: ChatPorts) {
    this.ports = ports;
  }

  run<T>(
    name: string,
    input: unknown,
    run: (key: string) => T | Promise<T>,
    options?: EffectOptions,
  ): Promise<T> {
    const { turn, journal, end, fail, failReplay } = this.ports;
    const record = (code: typeof run): Promise<T> => {
      this.warnIfEnded(name);
      return turn
        .effect(name, input, code, options)
        .catch((error: unknown) => (isMismatch(error) ? failReplay(error) : Promise.reject(error)));
    };
    if (options?.undo !== undefined) {
      throw fail(createUnofferedError("effects with `undo`"));
    }
    // Without a record, nobody could be asked about the call, so it does not run after Stop.
    if (options?.onDoubt === "ask") {
      return record(run);
    }
    // A nested effect and a missing function are both left to the journal, which explains them.
    if (journalOfRunningCall.getStore() === journal || typeof run !== "function") {
      return turn.effect(name, input, run, options);
    }

    const count = (this.counts.get(name) ?? 0) + 1;
    this.counts.set(name, count);
    let begun: BegunTries | undefined;
    const runTry = (key: string): Promise<T> => {
      const latestAtMs = CLOCK.wallMs();
      const { count: earlierTries = 0, firstAtMs = latestAtMs } = begun ?? {};
      const latest = new Promise<T>((resolve) => resolve(run(key)));
      begun = { key, count: earlierTries + 1, firstAtMs, latestAtMs, latest };
      return latest;
    };
    // `turn.effect` reads from the number of parameters whether the code takes its key.
    Object.defineProperty(runTry, "length", { value: run.length });

    const runUnrecorded = async (): Promise<unknown> => {
      if (begun === undefined && options?.readOnly !== true) this.assertNoWriteIsReplaced(name);
      const key = begun?.key ?? this.createKeyAfterStop(name, count);
      return runAfterStop({ name, key, options: options ?? {}, begun, run }, this.ports);
    };
    return end.finishDespiteStop(() => record(runTry), runUnrecorded as () => Promise<T>);
  }

  private warnIfEnded(name: string): void {
    const { signal, calls } = this.ports;
    if (calls.signal().aborted && signal.reason.isRestart !== true) {
      calls.warn(
        `the effect "${name}" throws, because the answer was stopped; save the answer before it`,
      );
    }
  }

  /** @throws if another version has made a write that this code leaves out, and may have renamed */
  private assertNoWriteIsReplaced(name: string): void {
    const omitted = this.ports.journal.stepRun.replay?.progress.findUnclaimedWrite(
      (write) => write.kind === "effect" && !this.counts.has(write.name),
    );
    if (omitted === undefined) return;
    throw new Error(
      `The effect "${name}" does not run after Stop, because it may repeat "${omitted.name}", which was called before a deployment.`,
    );
  }

  /**
   * A call that a restart has interrupted keeps its key.
   * @throws if an earlier start has made this call, because a new key would make it count twice
   */
  private createKeyAfterStop(name: string, count: number): string {
    const { dispatch, turn } = this.ports;
    const { effects = [], openEffects = [] } = dispatch;
    const record = [...effects, ...openEffects]
      .filter((other) => other.name === name)
      .sort((a, b) => a.n - b.n)[count - 1];
    if (record === undefined) {
      return hashJson([turn.idempotencyKey, "after Stop", name, count]);
    }
    if (openEffects.includes(record)) {
      return record.key ?? createEffectKey(dispatch, record.n, record.round ?? 0);
    }
    throw new Error(
      `The effect "${name}" was already called before a restart, so it does not run again after Stop.`,
    );
  }
}
