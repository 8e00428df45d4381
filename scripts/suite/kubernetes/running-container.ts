/** One start of a pod's container, as a process of this machine, with the manifest's probes. */
import type { ChildProcess } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import type { PodSpec, Probe } from "./pod-spec.ts";

type ContainerSpec = PodSpec["containers"][0];

export class RunningContainer {
  readonly process: ChildProcess;
  readonly startedAt: number = Date.now();
  readonly #spec: ContainerSpec;
  readonly #address: string;
  #passesReadiness = false;

  constructor(process: ChildProcess, spec: ContainerSpec, address: string) {
    this.process = process;
    this.#spec = spec;
    this.#address = address;
    void this.#runProbes();
  }

  get hasEnded(): boolean {
    return (this.process.exitCode ?? this.process.signalCode) !== null;
  }

  get isReady(): boolean {
    return this.#passesReadiness && !this.hasEnded && !this.process.killed;
  }

  async #runProbes(): Promise<void> {
    const { startupProbe, livenessProbe, readinessProbe } = this.#spec;
    if (startupProbe !== undefined && (await this.#probe(startupProbe).next()).value !== true)
      this.process.kill();
    const watchLiveness = async (): Promise<void> => {
      for await (const passes of this.#probe(livenessProbe)) if (!passes) this.process.kill();
    };
    void watchLiveness();
    for await (const passes of this.#probe(readinessProbe)) this.#passesReadiness = passes;
  }

  /** Yields each success, and each failure from the threshold on. */
  async *#probe({
    httpGet,
    periodSeconds,
    timeoutSeconds,
    failureThreshold,
  }: Probe): AsyncGenerator<boolean> {
    const port = this.#spec.ports.find(({ name }) => name === httpGet.port)?.containerPort;
    for (let failures = 0; !this.hasEnded; await pause(periodSeconds * 1_000)) {
      const signal = AbortSignal.timeout(timeoutSeconds * 1_000);
      const passes = await fetch(`http://${this.#address}:${port}${httpGet.path}`, { signal }).then(
        ({ ok }) => ok,
        () => false,
      );
      failures = passes ? 0 : failures + 1;
      if (passes || failures >= failureThreshold) yield passes;
    }
  }
}
