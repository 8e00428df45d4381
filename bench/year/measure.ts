/** Measures one operation, while a user keeps chatting. */
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { TriadClient } from "@triad/client";
import type { TestCluster } from "@triad/testkit";
import { anonymousMib, cpuUs } from "../shared/processes.ts";

const SAMPLE_MS = 500;
/** About 30,000 chats of three questions a day. */
const MESSAGE_PAUSE_MS = 1_000;

export interface Figures {
  readonly seconds: number;
  /** Of all processes but the worker, like the next field. */
  readonly cpuSeconds: number;
  /** The most of any one process. */
  readonly anonymousMib: number;
  readonly slowestAnswerMs: number;
  readonly failures: number;
  readonly elections: number;
  readonly remark: string;
}

/** Sends these questions one after the other. Throws if an answer fails. */
export async function chat(
  client: TriadClient,
  id: string,
  questions: readonly string[],
): Promise<void> {
  const messages: {
    id: string;
    role: "user" | "assistant";
    parts: { type: "text"; text: string }[];
  }[] = [];
  for (const [n, text] of questions.entries()) {
    messages.push({ id: `q${n}`, role: "user", parts: [{ type: "text", text }] });
    let answer = "";
    for await (const chunk of await client.streamChat({
      id,
      user: id,
      messages,
      messageId: `a${n}`,
    })) {
      if (chunk.type === "error") throw new Error(JSON.stringify(chunk));
      if (chunk.type === "text-delta") answer += chunk.delta;
    }
    messages.push({ id: `a${n}`, role: "assistant", parts: [{ type: "text", text: answer }] });
  }
}

/** @param operate returns a remark for the table */
export async function measure(
  cluster: TestCluster,
  client: TriadClient,
  operate: () => Promise<string>,
): Promise<Figures> {
  const before = await client.cluster();
  const listPids = (): readonly number[] =>
    cluster.processes().filter((pid) => before.workers.every((worker) => worker.pid !== pid));
  const lastCpuUs = new Map(listPids().map((pid) => [pid, cpuUs(pid)]));
  const figures = { cpuSeconds: 0, anonymousMib: 0, slowestAnswerMs: 0, failures: 0 };
  const sample = (): void => {
    for (const pid of listPids()) {
      const used = cpuUs(pid);
      figures.cpuSeconds += (used - (lastCpuUs.get(pid) ?? 0)) / 1e6 || 0;
      figures.anonymousMib = Math.max(figures.anonymousMib, anonymousMib(pid) || 0);
      lastCpuUs.set(pid, used);
    }
  };
  let isOver = false;
  const keepChatting = async (): Promise<void> => {
    for (; !isOver; await pause(MESSAGE_PAUSE_MS)) {
      const askedMs = performance.now();
      await chat(client, randomUUID(), ["Where is my parcel?"]).catch((error: unknown) => {
        process.stderr.write(`a chat has failed: ${String(error)}\n`);
        figures.failures++;
      });
      figures.slowestAnswerMs = Math.max(figures.slowestAnswerMs, performance.now() - askedMs);
    }
  };
  const timer = setInterval(sample, SAMPLE_MS);
  const chatting = keepChatting();
  const sinceMs = performance.now();
  const remark = await operate().finally(() => {
    isOver = true;
    clearInterval(timer);
  });
  const seconds = (performance.now() - sinceMs) / 1_000;
  sample();
  await chatting;
  return { ...figures, seconds, remark, elections: (await client.cluster()).term - before.term };
}
