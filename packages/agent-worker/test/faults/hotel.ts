/**
 * Plays a conversation with a hotel's team, whose simulated services fail as a schedule says. Each
 * answer of its model is a digest of the request, so a loss anywhere changes all later answers.
 */
import { hash } from "node:crypto";
import { vi } from "vitest";
import { z } from "zod";
import {
  defineAgent,
  defineTeam,
  defineTool,
  type TeamDefinition,
  type TeamOptions,
} from "../../src/index.ts";
import { type TestConversation, testConversation } from "../../src/testing.ts";
import { clusterOf } from "../support/replays.ts";
import {
  type ChatRequest,
  type Fault,
  fail,
  isControl,
  MCP_URL,
  type Move,
  refuse,
  rejectRpc,
  simulateMcpServer,
  simulateModel,
} from "./simulated-services.ts";

export const WISHES = ["hold", "crm_note", "ask_porter", "pay", "letter", "story"] as const;
type Wish = (typeof WISHES)[number];

/** What is true of the models in both runs. A picky spare refuses the chat's first message. */
export const SETUPS = ["alone", "small", "spare", "keyless spare", "picky spare"] as const;

export interface Script {
  readonly setup: (typeof SETUPS)[number];
  readonly wishes: readonly Wish[];
}

/** A service fails from its request with the number `from` on, for `count` requests. */
export interface Disturbance {
  readonly fault: Fault | "crash" | "no list";
  readonly from: number;
  readonly count: number;
}

type Service = "first" | "spare" | "mcp" | "files";

export interface Schedule extends Partial<Record<Service, readonly Disturbance[]>> {
  /** For ten minutes, half of all requests to the models fail at random. */
  readonly flaky?: { readonly fault: Fault; readonly seed: number } | undefined;
}

export interface Outcome {
  readonly replies: readonly { readonly status: string; readonly text: string }[];
  /** Payments, and all else that tools have done or undone. */
  readonly deeds: readonly string[];
  readonly lastRequest: unknown;
}

const GREETING = "Good day.";
const FLAKY_MS = 600_000;
const SMALL_LENGTH_MAX = 4_000;

class Hotel {
  readonly deeds: string[] = [];
  readonly chat: TestConversation;
  lastRequest: unknown;
  /** The running task's wish, and the number of deeds before it. */
  order: { readonly wish?: Wish; readonly after: number } = { after: 0 };
  private readonly setup: Script["setup"];
  private readonly requests = new Map<string, number>();
  private schedule: Schedule = {};
  private mcpFault: Disturbance["fault"] | undefined;

  constructor(setup: Script["setup"]) {
    this.setup = setup;
    const first = simulateModel("first", (request) => this.answer("first", request));
    const spare = simulateModel("spare", (request) => this.answer("spare", request));
    const model = setup.includes("spare") ? [{ model: first, withinMs: 500 }, spare] : first;
    this.chat = testConversation(createTeam(model, this.deeds));
    this.connectFileStore();
  }

  disturb(schedule: Schedule): void {
    this.schedule = schedule;
    this.requests.clear();
  }

  readonly mcpServer = simulateMcpServer(
    () => this.deeds.push("note"),
    (method, id) => {
      // An outage that begins with a call leaves its outcome unknown, and a person is asked.
      if (method !== "tools/call") this.mcpFault = this.countRequest("mcp");
      const fault = this.mcpFault;
      if (fault === "no list") return method === "tools/list" ? rejectRpc(id, -32_603) : undefined;
      return fault === undefined ? undefined : fail(fault as Fault);
    },
  );

  /** Returns the fault that this request meets. */
  private countRequest(service: Service): Disturbance["fault"] | undefined {
    const n = this.requests.get(service) ?? 0;
    this.requests.set(service, n + 1);
    return this.schedule[service]?.find(({ from, count }) => n >= from && n < from + count)?.fault;
  }

  private tossCoin(model: Service): Fault | undefined {
    const { flaky } = this.schedule;
    if (flaky === undefined || clusterOf(this.chat).leader.skippedMs > FLAKY_MS) return undefined;
    return hash("sha256", `${flaky.seed} ${model} ${this.requests.get(model)}`) < "8"
      ? flaky.fault
      : undefined;
  }

  private connectFileStore(): void {
    const cluster = clusterOf(this.chat);
    const store = Reflect.get(cluster.leader, "objects");
    for (const method of ["read", "put"]) {
      const access = store[method];
      // Between tasks, the user uploads a file.
      store[method] = (...args: unknown[]) =>
        cluster.isBusy && this.countRequest("files") !== undefined
          ? fail("unreachable")
          : access(...args);
    }
  }

  private async answer(model: "first" | "spare", request: ChatRequest): Promise<Move | Response> {
    const fault = this.countRequest(model) ?? this.tossCoin(model);
    if (fault === "crash") return new Promise(() => clusterOf(this.chat).lose());
    if (fault !== undefined) return fail(fault as Fault, request.stream);

    const { messages, tools = [] } = request;
    // The ids of calls tell which model has made them.
    const text = JSON.stringify(messages, (name, value) =>
      /^(tool_call_)?id$/.test(name) ? undefined : value,
    );
    const named = [...tools, ...messages.flatMap(({ tool_calls = [] }) => tool_calls)];
    if (named.some((one) => one.function.name.includes("."))) return refuse(404, "Invalid name.");
    if (this.setup === "small" && text.length > SMALL_LENGTH_MAX)
      return refuse(429, "Request too large on tokens per min: Limit 1000, Requested 2000.");
    if (model === "spare" && this.setup === "keyless spare") return refuse(401);
    if (model === "spare" && this.setup === "picky spare" && text.includes(GREETING))
      return refuse(400);
    if (isControl(request) && Object.keys(this.schedule).length === 0)
      this.deeds.push("needless control");
    if (isControl(request)) return "OK";
    this.lastRequest = [JSON.parse(text), tools];
    const digest = hash("sha256", text).slice(0, 12);
    if (text.includes("Sum up the conversation")) return `Summary ${digest}`;
    return this.chooseCall(tools.map((tool) => tool.function.name)) ?? `Answer ${digest}`;
  }

  private chooseCall(offered: readonly string[]): Move | undefined {
    const { wish = "story", after } = this.order;
    if (wish === "letter" || wish === "story" || this.deeds.length > after) return undefined;
    if (offered.includes(wish))
      return { tool: wish, input: wish === "ask_porter" ? { input: "My bags." } : {} };
    return { tool: offered.find((name) => name.startsWith("transfer_to_")) ?? "hold" };
  }
}

function createTeam(model: NonNullable<TeamOptions["model"]>, deeds: string[]): TeamDefinition {
  const hold = defineTool({
    description: "Holds a room.",
    inputSchema: z.object({}),
    execute: () => deeds.push("hold"),
    undo: () => deeds.push("release"),
  });
  const pay = defineTool({
    description: "Pays, and writes a receipt.",
    inputSchema: z.object({}),
    needsApproval: true,
    execute: (_input, { turn }) => turn.file(`Payment ${deeds.push("pay")}`, "receipt.txt"),
  });
  // With one attempt, no fault may cost any.
  const limits = { timeoutMs: 3_000, contextTokens: 2_000, retry: { attempts: 1 } };
  const agents = [
    defineAgent({
      ...limits,
      name: "desk",
      instructions: "Book.",
      tools: async (turn) => ({ hold, ...(await turn.mcp(MCP_URL)) }),
      handoffs: ["till"],
      calls: ["porter"],
    }),
    defineAgent({
      ...limits,
      name: "till",
      instructions: "Charge.",
      tools: { pay },
      handoffs: ["desk"],
    }),
    defineAgent({ ...limits, name: "porter", instructions: "Carry.", tools: { hold } }),
  ];
  return defineTeam({ name: "hotel", model, entry: "desk", agents });
}

export async function playConversation(
  { setup, wishes }: Script,
  schedule: Schedule,
): Promise<Outcome> {
  const hotel = new Hotel(setup);
  const { chat, deeds } = hotel;
  using _server = vi.spyOn(globalThis, "fetch").mockImplementation(hotel.mcpServer);
  // A cluster waits only for services that it has reached.
  await chat.say(GREETING, { files: { "card.txt": "Ada" } });
  hotel.disturb(schedule);
  const replies = [];
  for (const [n, wish] of wishes.entries()) {
    hotel.order = { wish, after: deeds.length };
    const input = `${n}: ${wish}. ${"It was a long trip. ".repeat(wish === "story" ? 90 : 15)}`;
    const reply = await chat.say(
      input,
      wish === "letter" ? { files: { "letter.txt": `Letter ${n}` } } : {},
    );
    const isApproval = reply.question?.includes('"pay"') === true;
    const { status, output, error } = isApproval ? await chat.answer("yes") : reply;
    replies.push({ status, text: error?.message ?? output });
  }
  return { replies, deeds, lastRequest: hotel.lastRequest };
}
