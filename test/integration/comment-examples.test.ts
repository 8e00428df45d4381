/** Compiles the examples in the comments of the public API, which editors and the reference show. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { parseComment } from "../../scripts/reference/comments.ts";
import { listOwnMembers } from "../../scripts/reference/members.ts";
import { EXPORTS } from "../../scripts/reference/public-types.ts";

/** What an example may use without showing where it comes from. */
const SURROUNDINGS = `
import assert from "node:assert/strict";
import type { RequestListener } from "node:http";
import { createOpenAI } from "@ai-sdk/openai";
import { createProviderRegistry, createUIMessageStreamResponse } from "ai";
import { convertToModelMessages, generateText, hasToolCall, isStepCount, streamText } from "ai";
import type * as types from "triad";
import type { AnswerGuardrail, MessageGuardrail } from "triad";
import { chatHandler, chatListener, defineAgent, defineChatAgent, defineTeam, defineTool } from "triad";
import { defineActor, NonRetryableError, recall, remember, startTriad, TriadClient, TriadError } from "triad";
import { recordedAnswers, replayTask, runStep, testConversation } from "triad/testing";
import type { TestConversationWithReports } from "triad/testing";
import { z } from "zod";

declare const turn: types.Turn, client: TriadClient, task: types.Task, triad: types.Triad;
declare const team: types.TeamDefinition, chat: TestConversationWithReports;
declare const support: types.AgentOptions, billing: types.AgentOptions;
declare const findOrder: types.DefinedTool<{ order: number }, string>, refund: typeof findOrder;
declare const taskId: string, chatId: string, fileId: string, apiKey: string, instructions: string;
declare const request: Request, app: { use(path: string, listener: RequestListener): void };
declare const bank: { refund(order: object, options: { idempotencyKey: string }): Promise<object> };
declare const hotel: { cancel(id: string, key: string): Promise<void> };
const cart = defineActor({
  name: "cart",
  state: z.object({ items: z.array(z.string()).default([]) }),
  handlers: (on) => ({
    add: on({ inputSchema: z.object({ item: z.string() }), execute: ({ item }, { state }) => state.items.push(item) }),
  }),
});
const registry = createProviderRegistry({ openai: createOpenAI() });
const model = registry.languageModel("openai:gpt-4.1");
declare function readUserId(request: Request): Promise<string>;
declare function isStaff(user: string | undefined): boolean;
`;
const TYPE_ARGUMENTS: Readonly<Record<string, string>> = {
  ActorOptions: "<{ items: string[] }, object>",
  ToolOptions: "<{ euros: number }, { id: string }>",
  StepAgentOptions: "<types.Models, z.ZodType>",
};

/** An example is an option of its type, a module, or statements. */
function wrap(owner: string, example: string): string {
  if (/^\w+:/.test(example))
    return `({ ${example} }) satisfies Partial<types.${owner}${TYPE_ARGUMENTS[owner] ?? ""}>;`;
  return example.startsWith("export ") ? example : `async () => {\n${example}\n};`;
}

/** By the names of the files, which say whose example has an error. */
function listCommentExamples(): readonly (readonly [string, string])[] {
  return [...EXPORTS].flatMap(([owner, declared]) => {
    const own = declared.nodes.flatMap(({ comment }) => parseComment(comment).examples);
    return [{ name: "itself", examples: own }, ...listOwnMembers(declared)].flatMap(
      ({ name, examples }) =>
        examples
          // Such a declaration would reach all other examples. The guides' samples have both.
          .filter((example) => !example.includes("declare module"))
          .map(
            (example, index) =>
              [`${owner}.${name}.${index}.ts`, SURROUNDINGS + wrap(owner, example)] as const,
          ),
    );
  });
}

const SETTINGS = {
  extends: "../tsconfig.tests.json",
  compilerOptions: { noUnusedLocals: false, tsBuildInfoFile: "tsbuildinfo" },
  include: ["*.ts"],
  references: [{ path: "../packages/triad" }],
};

it("the examples in the comments of the public API compile", () => {
  // Inside the checkout, where `triad` can be resolved.
  const folder = mkdtempSync(join(import.meta.dirname, "../../.examples-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const examples = listCommentExamples();
  expect(examples.length).toBeGreaterThan(100);
  for (const [file, text] of examples) writeFileSync(join(folder, file), text);
  // One deliberate error shows that the surroundings have real types.
  writeFileSync(join(folder, "wrong.ts"), `${SURROUNDINGS}turn.sleep(true);`);
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(SETTINGS));
  const { stdout } = spawnSync("tsc", ["-b", "--checkers", "1", "--pretty", "false"], {
    cwd: folder,
    encoding: "utf8",
  });
  expect(stdout).toMatch(/^wrong\.ts\(\d+,12\): error [^\n]*\n$/);
});
