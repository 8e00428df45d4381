/**
 * The application around the guide's code: all that it imports from `@/lib`. The database is a folder,
 * because the route and the team run in different threads. The model and the bank are simulated.
 */
import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createOpenAI } from "@ai-sdk/openai";
import type { ToolSet, UIMessage } from "ai";
import { z } from "zod";

/** guide-app.ts defines these when it bundles the code. */
declare const FOLDER: string;
declare const WORLD_URL: string;

Object.assign(globalThis, { AI_SDK_LOG_WARNINGS: false });

const findFile = (user: string, id: string): string => join(FOLDER, `${user} ${id}.json`);

export function loadChat(user: string, id: string): UIMessage[] {
  const file = findFile(user, id);
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : [];
}

export function saveChat(user: string, id: string, messages: UIMessage[]): void {
  const draft = join(FOLDER, crypto.randomUUID());
  writeFileSync(draft, JSON.stringify(messages));
  renameSync(draft, findFile(user, id));
}

export function saveMessage(user: string, id: string, message: UIMessage): void {
  const saved = loadChat(user, id);
  const at = saved.findIndex((one) => one.id === message.id);
  saveChat(user, id, at < 0 ? [...saved, message] : saved.with(at, message));
}

/** Each key is one file, so a repeated key bills once. */
export function bill(user: string, usage: object, key: string): void {
  writeFileSync(join(FOLDER, `bill ${user} ${key}`), JSON.stringify(usage));
}

export function listBills(): unknown[] {
  const files = readdirSync(FOLDER).filter((name) => name.startsWith("bill "));
  return files.map((name) => JSON.parse(readFileSync(join(FOLDER, name), "utf8")));
}

export const getUserId = async (): Promise<string> => "ada";
export const pool = { end: (): void => undefined };
export const model = createOpenAI({ baseURL: `${WORLD_URL}/openai`, apiKey: "simulated" }).chat(
  "m",
);

const inputSchema = z.object({ n: z.number() });
export const tools: ToolSet = {
  draw: { inputSchema },
  pay: {
    inputSchema,
    needsApproval: true,
    async execute({ n }: { n: number }) {
      const body = JSON.stringify({ name: "pay", n });
      return (await fetch(`${WORLD_URL}/run`, { method: "POST", body })).text();
    },
  },
};
