/** The share of a core that Triad takes without work, after it has answered one message. */
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { cpuUs } from "../shared/processes.ts";
import type { TriadSystem } from "./triad-system.ts";
import type { Figures, Stage } from "./trial.ts";

/**
 * The processes first settle for as long as they are then measured, because V8 compiles and frees
 * memory after a start.
 */
export async function measureIdle({ system, size, say }: Stage<TriadSystem>): Promise<Figures> {
  await system.start();
  await system.send({ to: "support", conversation: randomUUID(), input: "Hello." });
  const { coordinators, workers, leader } = await system.view();
  say("settling");
  await pause(size * 1_000);
  say(`idle for ${size} s`);
  const before = new Map(system.pids().map((pid) => [pid, cpuUs(pid)]));
  const from = performance.now();
  await pause(size * 1_000);
  const elapsedUs = (performance.now() - from) * 1_000;
  const shares = new Map(
    [...before].map(([pid, us]) => [pid, (100 * (cpuUs(pid) - us)) / elapsedUs]),
  );
  const share = (processes: readonly { readonly pid: number }[]): number =>
    processes.reduce((sum, { pid }) => sum + (shares.get(pid) ?? 0), 0);
  const all = share([...shares.keys()].map((pid) => ({ pid })));
  const ofRoles = coordinators.length > 1 && {
    "of this, the leader": share(coordinators.filter(({ id }) => id === leader)),
    "the followers": share(coordinators.filter(({ id }) => id !== leader)),
    "the workers": share(workers),
    "nats-server and the supervisor": all - share([...coordinators, ...workers]),
  };
  return {
    "% of a core": all,
    ...ofRoles,
    MiB: system.usage().rssMib,
    "anonymous MiB": system.usage().anonymousMib,
  };
}
