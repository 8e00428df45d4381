/** The cost of a call to an actor, and what Triad stores for a message and for an idle actor. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@triad/testkit";
import { cpuMsOf } from "./measure-calls.ts";
import { TriadSystem } from "./triad-system.ts";
import type { Figures, Stage } from "./trial.ts";

export const ACTOR_LOADS = {
  one: "one actor",
  many: "32 actors at once",
  old: "one actor, after its first messages",
  beside: "32 at once, beside the idle actors",
} as const;
export const STORED = ["bytes stored for a message", "bytes of an idle actor"] as const;

const AT_ONCE = 32;
const CALLS_DEFAULT = 2_000;
/** With the default, the actor has handled 5,000 messages before it is measured again. */
const OLD_ACTOR_FACTOR = 2.5;
const REMOVAL_MS_MAX = 600_000;

export async function measureActors(stage: Stage): Promise<Figures> {
  const { system, size: idleActors, rounds: calls = CALLS_DEFAULT, warm = 0, say } = stage;
  const figures: Record<string, number> = {};
  const counts = new Map<string, number>();
  const run = async (
    total: number,
    atOnce: number,
    getKey: (lane: number, n: number) => string,
  ) => {
    let made = 0;
    const runLane = async (_: unknown, lane: number): Promise<void> => {
      while (made < total) {
        const key = getKey(lane, made++);
        const expected = (counts.get(key) ?? 0) + 1;
        const count = await system.callActor(key);
        if (count !== expected) throw new Error(`call ${expected} of ${key} has answered ${count}`);
        counts.set(key, count);
      }
    };
    await Promise.all(Array.from({ length: atOnce }, runLane));
  };
  const measure = async (load: string, atOnce: number, name: string): Promise<void> => {
    say(load);
    let seconds = 0;
    const cpuMs = await cpuMsOf(system, async () => {
      const startMs = performance.now();
      await run(calls, atOnce, (lane) => `${name}-${lane}`);
      seconds = (performance.now() - startMs) / 1_000;
    });
    figures[`processor ms a call, ${load}`] = cpuMs / calls;
    figures[`calls a second, ${load}`] = calls / seconds;
  };
  const triad = system instanceof TriadSystem ? system : undefined;

  if (triad) {
    say("the size of an idle actor");
    const create = () => run(calls, AT_ONCE, (_, n) => `idle-${n}`);
    figures[STORED[1]] = (await measureWithoutMessages(triad, create)) / calls;
    rmSync(join(stage.folder, "data"), { recursive: true });
    counts.clear();
  }

  await system.start();
  say("warming up");
  for (let n = 0; n < warm; n++) await run(calls, AT_ONCE, (lane) => `warm-${lane}`);
  await measure(ACTOR_LOADS.one, 1, "one");
  await measure(ACTOR_LOADS.many, AT_ONCE, "many");
  await run(calls * (OLD_ACTOR_FACTOR - 1), 1, () => "one-0");
  await measure(ACTOR_LOADS.old, 1, "one");

  say("creating the idle actors");
  const messages = [...counts.values()].reduce((sum, count) => sum + count, 0);
  if (triad) figures[STORED[0]] = (await triad.readRecordBytes()) / messages;
  await run(idleActors, AT_ONCE, (_, n) => `idle-${n}`);
  await measure(ACTOR_LOADS.beside, AT_ONCE, "many");
  return figures;
}

/** Runs Triad with the shortest retention. Returns by how many bytes `work` grows its state for good. */
async function measureWithoutMessages(
  system: TriadSystem,
  work: () => Promise<void>,
): Promise<number> {
  await system.start({ TRIAD_RETENTION: "1s", TRIAD_KEY_TTL: "1s" });
  const before = await system.readRecordBytes();
  await work();
  // An idle cluster removes tasks only once a minute, but each further call takes some along.
  const isRemoved = async (): Promise<boolean> => {
    await system.callActor("other");
    const { tasks } = await system.nextClient().tasks({ limit: 50 });
    return tasks.length < 50 && tasks.every(({ actor }) => actor?.key === "other");
  };
  await eventually("the messages are removed", isRemoved, {
    withinMs: REMOVAL_MS_MAX,
    everyMs: 100,
  });
  const after = await system.readRecordBytes();
  await system.kill();
  return after - before;
}
