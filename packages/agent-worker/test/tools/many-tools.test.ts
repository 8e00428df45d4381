/** Agents with many tools, of which a simulated model gets few. */
import { generateText, isStepCount, tool, toolSearch } from "ai";
import { expect, test } from "vitest";
import { z } from "zod";
import { JournalBudget } from "../../src/effects/journal/effect-outcome.ts";
import {
  type AgentOptions,
  defineAgent,
  defineTeam,
  type Tool,
  type Turn,
} from "../../src/index.ts";
import { type TestConversation, testConversation } from "../../src/testing.ts";
import { compileQuery } from "../../src/tools/word-match.ts";

function createTools(deferLoading: boolean) {
  const tools = Array.from({ length: 40 }, (_, n) => {
    const description = `Lists the ${n % 2 === 0 ? "goods" : "staff"}. ${"It takes a while. ".repeat(50)}`;
    const execute = (): string => "One more row. ".repeat(150);
    return [
      `listShop_${n}`,
      tool({ description, inputSchema: z.object({ page: z.number() }), deferLoading, execute }),
    ] as const;
  });
  return Object.fromEntries(tools);
}

async function runAgent(
  fields: Partial<AgentOptions>,
  model: NonNullable<NonNullable<Parameters<typeof testConversation>[1]>["model"]>,
): Promise<TestConversation> {
  const agents = [defineAgent({ name: "desk", instructions: "Help.", ...fields })];
  const chat = testConversation(defineTeam({ name: "t", model: "openai:any", agents }), {
    model,
  });
  expect(await chat.say("List.")).toMatchObject({ output: "Done." });
  return chat;
}

const listOffered = ({ modelRequests }: TestConversation): string[][] =>
  modelRequests.map(({ tools = [] }) => tools.map(({ name }) => name));
const search = (query: string) => ({ calls: [{ name: "search", input: { query } }] });
const list = (page: number) => ({ calls: [{ name: "listShop_7", input: { page } }] });

test.each([
  ["by words", toolSearch()],
  [
    "with options",
    toolSearch({
      maxResults: 2,
      search: () => ["none", "listShop_7", "listShop_7", "listShop_2", "listShop_3"],
    }),
  ],
])("a search %s offers the tools that the AI SDK's own loop offers", async (_how, searchTool) => {
  const tools = { search: searchTool, ...createTools(true) };
  const moves = [search("Staff of shop 7 or 30"), list(1), "Done."];
  const bySdk = async (turn: Turn) => {
    const { text } = await generateText({
      model: turn.model(),
      prompt: turn.input,
      tools: turn.tools(tools),
      stopWhen: isStepCount(3),
    });
    return turn.finish({ output: text });
  };
  const byGenerate = async (turn: Turn) =>
    turn.finish({ output: (await turn.generate({ tools: tools as Record<string, Tool> })).text });
  const wanted = listOffered(await runAgent({ step: bySdk }, moves));
  expect(wanted.slice(0, 2)).toEqual([["search"], expect.arrayContaining(["listShop_7"])]);
  expect(listOffered(await runAgent({ tools }, moves))).toEqual(wanted);
  expect(listOffered(await runAgent({ step: byGenerate }, moves))).toEqual(wanted);
});

test("a search finds only active tools, and they stay after a summary", async () => {
  const moves = [search("staff"), ...Array.from({ length: 12 }, (_, page) => list(page))];
  const activeTools = ["search", "listShop_7"];
  const chat = await runAgent(
    {
      tools: { search: toolSearch(), ...createTools(true) },
      contextTokens: 4_000,
      prepareStep: () => ({ activeTools }),
    },
    ({ toolsOver }) => (toolsOver ? "Pages were listed." : (moves.shift() ?? "Done.")),
  );
  expect(chat.toolCalls[0]?.result).toMatchObject({ tools: [{ name: "listShop_7" }] });
  expect(chat.modelRequests.filter(({ toolsOver }) => toolsOver).length).toBeGreaterThan(1);
  expect(listOffered(chat).at(-1)).toEqual(activeTools);
});

test("tools that are not active take no room from the history", async () => {
  const moves = [...Array.from({ length: 6 }, (_, page) => list(page)), "Done."];
  const prepareStep = () => ({ activeTools: ["listShop_7"] });
  const chat = await runAgent(
    { tools: createTools(false), contextTokens: 8_000, prepareStep },
    moves,
  );
  expect(listOffered(chat)).toEqual(moves.map(() => ["listShop_7"]));
});

test("a list that each round repeats is stored by its hash, although it would fit into the log", () => {
  const outcome = { kind: "returned", value: "x".repeat(10_000) } as const;
  const room = new JournalBudget([]);
  expect([room.take(outcome).isLarge, room.take(outcome, true).isLarge]).toEqual([false, true]);
});

test.each([
  ["issue", "list_issues", "is_used"],
  ["invoices", "createInvoice", "invoke"],
  ["queries", "runSQLQuery", "queue"],
  ["Rechnung", "Löscht Rechnungen", "Rechte"],
  ["物流", "查询订单的物流状态", "删除物品"],
  ["pdf", "导出PDF文件", "导出文件"],
])("a search for %s finds %s, and not %s", (query, found, other) => {
  expect([found, other].filter(compileQuery(query))).toEqual([found]);
});
