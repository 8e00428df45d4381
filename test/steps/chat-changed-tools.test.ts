/** A chat agent's replay that can no longer run a recorded call fails. The answer so far is saved and billed. */
import { describe, expect, it, vi } from "vitest";
import { z } from "zod";
import type { SdkVersion } from "../integration/teams/chat-app.ts";
import { calling, createModel, inputSchema, openScene } from "./chat-scene.ts";

interface Change {
  /** Replaces the tool "ticket" in the replay. */
  readonly ticket?: object | null;
  readonly settings?: () => object;
  readonly modelId?: string;
}

function open(version: SdkVersion, change: Change) {
  const execute = vi.fn(() => "created");
  const scene = openScene({
    version,
    model: [calling("ticket"), calling("crash"), "Done."],
    tools({ count, crash }) {
      const ticket = { inputSchema, execute };
      const replayed = change.ticket === null ? {} : { ticket: { ...ticket, ...change.ticket } };
      return { ...(count > 1 ? replayed : { ticket }), crash: { inputSchema, execute: crash } };
    },
    mainModel: ({ count }) => createModel((count > 1 && change.modelId) || "main"),
    settings: ({ count }) => (count > 1 && change.settings?.()) || {},
  });
  return { ...scene, execute };
}

const CHANGES: Readonly<Record<string, Change>> = {
  "the tool is missing": { ticket: null },
  "the tool rejects the input": { ticket: { inputSchema: z.object({ title: z.string() }) } },
};

function expectSavedAndBilled({ saved, bills, execute }: ReturnType<typeof open>): void {
  expect(saved.map(({ parts }) => parts.filter((part) => "toolCallId" in part))).toMatchObject([
    [{ type: "tool-ticket", output: "created" }, { type: "tool-crash" }],
  ]);
  expect(bills.map(Object.keys)).toEqual([["main"]]);
  expect(execute).toHaveBeenCalledOnce();
}

describe.each([6, 7, 7.1] as const)("with `ai` %s", (version) => {
  it.each(Object.entries(CHANGES))("the answer fails if %s", async (_name, change) => {
    const scene = open(version, change);
    const { conversation } = scene;
    const { error, chunks = [] } = await conversation.say("Hello");
    expect(error).toMatchObject({
      code: "TRIAD_EFFECT_MISMATCH",
      message: expect.stringContaining('"ticket"'),
    });
    expect(chunks.filter(({ type }) => type.endsWith("error"))).toEqual([]);
    expectSavedAndBilled(scene);
    expect(conversation.modelRequests).toHaveLength(2);
  });

  it.each([
    ["model", { modelId: "newer" }],
    ["prompt", { settings: () => ({ messages: [{ role: "user", content: "Something else." }] }) }],
  ])("the answer fails if the %s has changed", async (_name, change) => {
    const scene = open(version, change);
    expect((await scene.conversation.say("Hello")).error?.code).toBe("TRIAD_EFFECT_MISMATCH");
    expectSavedAndBilled(scene);
  });

  it("nothing is saved if the message would lack a recorded call", async () => {
    const { conversation, saved, execute } = open(version, {
      settings: () => ({ activeTools: ["crash"] }),
    });
    const { error, chunks = [] } = await conversation.say("Hello");
    expect(error?.message).toContain('"ticket"');
    expect(chunks.filter(({ type }) => type.endsWith("error"))).toEqual([]);
    expect([saved, execute.mock.calls.length]).toEqual([[], 1]);
  });

  it("the answer continues if another tool is missing, or a name was repaired", async () => {
    const execute = vi.fn(() => "created");
    const { conversation, saved } = openScene({
      version,
      model: [calling("Ticket"), calling("crash"), "Done."],
      tools: ({ count, crash }) => ({
        ticket: { inputSchema, execute },
        crash: { inputSchema, execute: crash },
        ...(count === 1 && { unused: { inputSchema, execute } }),
      }),
      settings: () => ({
        experimental_repairToolCall: async ({ toolCall }: { toolCall: object }) => ({
          ...toolCall,
          toolName: "ticket",
        }),
      }),
    });
    expect((await conversation.say("Hello")).output).toBe("Done.");
    expect([saved.length, execute.mock.calls.length]).toEqual([1, 1]);
  });

  it("the answer fails if the tool of an approved call is missing", async () => {
    const execute = vi.fn(() => "created");
    const { conversation, saved } = openScene({
      version,
      crashingRun: 2,
      model: [calling("ticket"), calling("crash"), "Done."],
      tools: ({ count, crash }) => ({
        ...(count < 3 && { ticket: { inputSchema, execute, needsApproval: true } }),
        crash: { inputSchema, execute: crash },
      }),
    });
    await conversation.say("Hello");
    const { status, chunks = [] } = await conversation.answer("yes");
    expect([status, execute.mock.calls.length]).toEqual(["failed", 1]);
    expect(chunks.filter(({ type }) => type.startsWith("tool-output"))).toEqual([]);
    // Version 7 rejects the history itself, and saves the message that it was to continue.
    expect(saved.at(-1)?.parts).toContainEqual(expect.objectContaining({ type: "tool-ticket" }));
  });
});
