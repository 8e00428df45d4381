/** The processor time of a model call in support chats, and of a round of long tasks. */

import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { cpuUs } from "../shared/processes.ts";
import { FINAL_ANSWER, LongTask, ParallelTasks, supportReply } from "./scripts.ts";
import type { System } from "./system.ts";
import { TriadSystem } from "./triad-system.ts";
import type { Figures, Stage } from "./trial.ts";
import { chatOf } from "./workload.ts";

const CHATS_AT_ONCE = 16;
const TOKEN_MS = 5;
const WARM_ROUNDS = 60;
const WARM_TASKS = 16;
const PARALLEL_ROUNDS = 30;
/**
 * Work that a system puts off counts too, such as a checkpoint. So does its idle work in this time.
 */
const AFTERMATH_MS = 1_000;

export async function cpuMsOf(system: System, work: () => Promise<void>): Promise<number> {
  const before = system.usage().cpuMs;
  await work();
  await pause(AFTERMATH_MS);
  return system.usage().cpuMs - before;
}

/**
 * Returns the share of the answers that arrived whole as a stream. Throws if an answer is wrong.
 */
async function holdChats(system: System, count: number): Promise<number> {
  const waiting = Array.from({ length: count }, (_, chat) => chatOf(chat));
  const wereStreamed: boolean[] = [];
  const customer = async (): Promise<void> => {
    for (let chat = waiting.shift(); chat !== undefined; chat = waiting.shift()) {
      const conversation = randomUUID();
      for (const { input, replies } of chat) {
        wereStreamed.push(
          await system.ask({ to: "support", conversation, input }, replies.at(-1)?.text ?? ""),
        );
      }
    }
  };
  await Promise.all(Array.from({ length: CHATS_AT_ONCE }, customer));
  return wereStreamed.filter(Boolean).length / wereStreamed.length;
}

export async function measureChat({
  system,
  model,
  size,
  warm = 0,
  tokenMs = TOKEN_MS,
  say,
}: Stage): Promise<Figures> {
  const measure = async () => {
    let [calls, promptBytes, streamedShare] = [0, 0, 0];
    model.script = (request) => {
      calls++;
      promptBytes += JSON.stringify(request).length;
      return { ...supportReply(request), tokenMs };
    };
    const cpuMs = await cpuMsOf(system, async () => {
      streamedShare = await holdChats(system, size);
    });
    return { cpuMs, calls, promptBytes, streamedShare };
  };
  await system.start();
  say(`${size} chats, cold`);
  const cold = await measure();
  say("warming up");
  model.script = supportReply;
  for (let run = 0; run < warm; run++) await holdChats(system, size);
  say(`${size} chats, warm`);
  const { cpuMs, calls, promptBytes, streamedShare } = await measure();
  return {
    "processor ms a model call": cpuMs / calls,
    "the same, cold": cold.cpuMs / cold.calls,
    "model calls": calls,
    "KB of a prompt": promptBytes / calls / 1024,
    "% of answers streamed whole": 100 * streamedShare,
    "peak MiB": system.usage().peakMib,
    "anonymous MiB at the end": system.usage().anonymousMib,
  };
}

/** @param to the agent that does the task */
export async function measureTask(
  { system, model, size, say }: Stage,
  to: string,
): Promise<Figures> {
  const run = async (task: LongTask): Promise<void> => {
    model.script = (request) => task.reply(request);
    await system.ask({ to, conversation: randomUUID(), input: "A test fails." }, FINAL_ANSWER);
  };
  await system.start();
  say("warming up");
  await run(new LongTask(Math.min(size, WARM_ROUNDS)));
  say(`${size} rounds`);
  const task = new LongTask(size);
  const cpuMs = await cpuMsOf(system, () => run(task));
  return {
    "processor ms a round": cpuMs / size,
    "uncached KB a round": task.uncachedBytes / size / 1024,
    "KB of prompts a round": task.promptBytes / size / 1024,
    summaries: task.summaries,
    "peak MiB": system.usage().peakMib,
    "anonymous MiB at the end": system.usage().anonymousMib,
  };
}

export async function measureParallel({
  system,
  model,
  size,
  rounds = PARALLEL_ROUNDS,
  warm = 0,
  say,
}: Stage): Promise<Figures> {
  const run = async (tasks: ParallelTasks): Promise<void> => {
    model.script = (request) => tasks.reply(request);
    await Promise.all(
      tasks.inputs.map((input) =>
        system.ask({ to: "coder", conversation: randomUUID(), input }, FINAL_ANSWER),
      ),
    );
  };
  const triad = system instanceof TriadSystem ? system : undefined;
  await system.start();
  say(`${size} tasks of ${rounds} rounds, cold`);
  const coldMs = await cpuMsOf(system, () => run(new ParallelTasks(size, rounds)));
  say("warming up");
  for (let n = 0; n < warm; n++) await run(new ParallelTasks(Math.min(size, WARM_TASKS), rounds));
  const bytesBefore = (await triad?.readStateBytes()) ?? 0;
  say(`${size} tasks of ${rounds} rounds`);
  const tasks = new ParallelTasks(size, rounds);
  const leader = await triad?.findLeaderPid();
  const leaderUsBefore = leader === undefined ? 0 : cpuUs(leader);
  const cpuMs = await cpuMsOf(system, () => run(tasks));
  const leaderMs = leader && (cpuUs(leader) - leaderUsBefore) / 1_000;
  const allRounds = size * rounds;
  const stateBytes = triad && (await triad.readStateBytes()) - bytesBefore;
  return {
    "processor ms a round": cpuMs / allRounds,
    "the same, cold": coldMs / allRounds,
    ...(leaderMs !== undefined && { "the leader's ms a round": leaderMs / allRounds }),
    "rounds of a task": rounds,
    "KB of prompts a round": tasks.promptBytes / allRounds / 1024,
    ...(stateBytes !== undefined && { "KB of state a round": stateBytes / allRounds / 1024 }),
    "peak MiB": system.usage().peakMib,
  };
}
