/** Draws programs from seeds. */
import type { DefaultsVersion } from "@triad/protocol";
import { jobsOf } from "../steps/random-jobs.ts";
import { below, oneOf, programOf, type Random, randomOf } from "../steps/random-program.ts";
import {
  type Agent,
  type Call,
  type CallOptions,
  type Code,
  type Edit,
  FAULTS,
  INPUTS,
  listNodes,
  type Program,
  type Service,
  type Statement,
  type TeamCode,
  type Tool,
} from "./program.ts";

/** Where a statement stands. A tool with `effect: false` may do all that a step may. */
type Scope = "step" | "tool" | "chat" | "chat tool";

/** The statements of each scope. One that is listed more often is drawn more often. */
const SIMPLE: Readonly<Record<Scope, readonly Statement["kind"][]>> = {
  step: [
    ...(["effect", "effect", "effect", "effect", "effect", "effect", "tool"] as const),
    ...(["ask", "ask", "signal", "sleep", "generate", "generate", "uuid", "chunk"] as const),
    ...(["patched", "attempt"] as const),
  ],
  tool: ["ask", "ask", "signal", "uuid", "chunk"],
  chat: ["effect", "effect", "generate", "uuid"],
  "chat tool": ["tool", "tool", "generate", "generate", "uuid", "uuid", "chunk"],
};
const NESTED = ["catch", "catch", "catch", "parallel", "twice", "call"] as const;
const DEPTH = 3;
const CRASH: Service = { ms: 1, fault: { kind: "worker crash", times: 1 } };
/** A team with older `defaults` can't have a chat agent. */
const CHATS_SINCE: DefaultsVersion = "0.8";

/** Each seed gives two programs: with the newest of the `known` defaults, and with an older one. */
export function* generatePrograms(
  first: number,
  count: number,
  known: readonly DefaultsVersion[],
): Generator<Program> {
  for (let seed = first; seed < first + count; seed++) {
    const code = generateCode(seed);
    const isChat = code.kind === "team" && code.agents[0]?.kind === "chat";
    const values = isChat ? known.slice(known.indexOf(CHATS_SINCE)) : (["none", ...known] as const);
    yield { seed, defaults: values.at(-1)!, ...code };
  }
}

function generateCode(seed: number): Code {
  const random = randomOf(seed);
  switch (below(random, 30)) {
    case 0: {
      const rules = { isTimed: random() < 0.5, isUndone: random() < 0.5 };
      return { kind: "step", part: programOf(random, rules, DEPTH) };
    }
    case 1:
      return { kind: "jobs", jobs: [jobsOf(random, 0), jobsOf(random, 1)] };
    default: {
      const generator = new TeamGenerator(random);
      return random() < 0.3 ? generator.largeTeam() : generator.smallTeam();
    }
  }
}

class TeamGenerator {
  private readonly random: Random;
  private names = 0;

  constructor(random: Random) {
    this.random = random;
  }

  largeTeam(): TeamCode {
    const agents = this.chance(0.1)
      ? [this.agent(1), this.agent(1)]
      : [this.chance(0.3) ? this.chatAgent() : this.agent(DEPTH)];
    return {
      kind: "team",
      agents,
      messages: this.pick([1, 1, 1, 2]),
      ...(this.chance(0.35) && { edit: this.edit(agents) }),
    };
  }

  /**
   * One call and what follows it, in a random place. Large programs often fail before they reach a
   * rare combination of options and faults, so most programs are small.
   */
  smallTeam(): TeamCode {
    const isEdited = this.chance(0.35);
    const scope = this.pick(["step", "step", "step", "step", "tool", "chat", "chat tool"]);
    const isInChat = scope.startsWith("chat");
    const isTool = scope.endsWith("tool") || (scope === "step" && this.chance(0.2));
    const call: Statement = {
      ...(isTool ? this.tool(scope, 0) : { kind: "effect", ...this.call("effect", scope) }),
      service: this.service(isEdited ? 0.15 : 0.8),
    };
    // Whatever follows the call mostly causes a replay or an undo.
    const next: Statement = isInChat
      ? { ...call, name: this.name(call.kind), options: { readOnly: true }, service: CRASH }
      : this.statement(scope, 1, ["ask", "ask", "signal", "fail", "fail", "generate", "twice"]);
    const body: Statement[] = [this.chance(0.5) ? { kind: "catch", body: [call] } : call, next];
    const inTool = (options: Tool["options"]): Tool[] => [this.plainTool(options, body)];

    const name = this.name("agent");
    const agentOf = (): Agent => {
      if (scope === "chat") return { kind: "chat", name, body, tools: [] };
      if (scope === "chat tool") return { kind: "chat", name, body: [], tools: inTool({}) };
      if (scope === "tool") {
        const first: Tool = { ...this.tool("step", 1), service: call.service };
        const agent: Agent = { kind: "instructions", name, body: [], tools: [first] };
        return this.chance(0.5)
          ? { ...agent, handoff: this.agent(0) }
          : { ...agent, tools: [first, this.tool("step", 1)] };
      }
      return this.pick<Agent>([
        { kind: "step", name, body, tools: [] },
        { kind: "step", name, input: this.pick(INPUTS), body, tools: [] },
        { kind: "step with instructions", name, body, tools: [] },
        { kind: "instructions", name, body: [], tools: inTool({ effect: false }) },
      ]);
    };
    const agents = [agentOf()];
    return { kind: "team", agents, messages: 1, ...(isEdited && { edit: this.edit(agents) }) };
  }

  /** Mostly draws an edit of something that the agents have. */
  private edit(agents: readonly Agent[]): Edit {
    const edits = listNodes(agents).flatMap((node): Edit[] => {
      if (node.kind === "effect" || node.kind === "tool") return [`${node.kind} names`];
      if (node.kind === "ask") return ["questions"];
      if (node.kind === "step") return node.input === "transform" ? ["input transform"] : [];
      return "tools" in node || node.kind === "generate" ? ["instructions"] : [];
    });
    return this.pick([
      ...edits,
      this.pick(["nothing", "added read", "added write", "added write"]),
    ]);
  }

  private plainTool(options: Tool["options"], body: readonly Statement[]): Tool {
    return { kind: "tool", name: this.name("tool"), options, service: { ms: 1 }, body };
  }

  private chatAgent(): Agent {
    return {
      kind: "chat",
      name: this.name("agent"),
      body: this.list(0, 1, () => this.statement("chat", DEPTH - 1)),
      tools: this.list(1, 2, () => this.tool("chat", DEPTH)),
    };
  }

  private agent(depth: number): Agent {
    const kind = this.chance(depth === DEPTH ? 0.5 : 0.25)
      ? "instructions"
      : this.pick(["step", "step", "step", "step with instructions"]);
    const isStep = kind !== "instructions";
    const body = isStep ? this.list(1, 1 + depth, () => this.statement("step", depth - 1)) : [];
    return {
      kind,
      name: this.name("agent"),
      ...(kind === "step" && this.chance(0.5) && { input: this.pick(INPUTS) }),
      ...(this.chance(0.15) && { attempts: this.pick([1, 2, 4]) }),
      body: isStep && this.chance(0.2) ? [...body, { kind: "fail" }] : body,
      tools: isStep ? [] : this.list(1, 3, () => this.tool("step", depth - 1)),
      ...(!isStep && depth > 1 && this.chance(0.15) && { subagent: this.agent(1) }),
      ...(depth > 1 && this.chance(0.35) && { handoff: this.agent(1) }),
    };
  }

  private statement(scope: Scope, depth: number, kinds?: readonly Statement["kind"][]): Statement {
    const kind = this.pick(kinds ?? (depth > 0 && this.chance(0.35) ? NESTED : SIMPLE[scope]));
    switch (kind) {
      case "effect":
        return { kind, ...this.call("effect", scope) };
      case "tool":
        return this.tool(scope, depth - 1);
      case "generate": {
        const name = this.name("text");
        const hasTools = depth > 0 && this.chance(0.5);
        return { kind, name, ...(hasTools && { tools: [this.tool(scope, depth - 1)] }) };
      }
      case "call":
        return scope.endsWith("tool")
          ? this.statement(scope, depth)
          : { kind, agent: this.agent(1) };
      case "ask": {
        const style = this.chance(0.2)
          ? this.pick(["changing", "not awaited"])
          : this.pick(["plain", "plain", "id", "choices", "deadline"]);
        return { kind, name: this.name("question"), style };
      }
      case "signal": {
        const name = this.pick(["packed", "packed", "paid"]);
        return { kind, name, ...(this.chance(0.2) && { hasDeadline: true }) };
      }
      case "catch":
      case "twice":
      case "parallel": {
        const least = kind === "parallel" ? 2 : 1;
        return { kind, body: this.list(least, 2, () => this.statement(scope, depth - 1)) };
      }
      default:
        return { kind };
    }
  }

  private tool(outer: Scope, depth: number): Tool {
    const isInChat = outer.startsWith("chat");
    const body = (scope: Scope, least: number): readonly Statement[] =>
      depth > 0 ? this.list(least, 2, () => this.statement(scope, depth - 1)) : [];
    const usage = this.chance(0.35) && { called: this.pick(["twice", "with the previous tool"]) };
    if (!isInChat && depth > 0 && this.chance(0.3))
      return { ...this.plainTool({ effect: false }, body("step", 1)), ...usage };

    const call = this.call("tool", outer);
    return {
      kind: "tool",
      ...call,
      options: {
        ...call.options,
        ...(this.chance(0.15) && { needsApproval: true }),
        ...(!isInChat && this.chance(0.15) && { onError: "fail" }),
        ...(!isInChat && !call.options.readOnly && this.chance(0.1) && { once: true }),
      },
      body: body(isInChat ? "chat tool" : "tool", 0),
      ...(!isInChat && this.chance(0.25) && { fact: this.pick(["note", "user:note"]) }),
      ...usage,
    };
  }

  private call(kind: "effect" | "tool", scope: Scope): Call {
    const name = this.name(kind);
    const safety = this.pick<CallOptions>([
      {},
      { readOnly: true },
      { onDoubt: "ask" },
      this.pick([{}, { onDoubt: "sameKey" }, { onDoubt: "repeat" }]),
    ]);
    const hasRetry = this.chance(0.25);
    const options: CallOptions = {
      ...safety,
      ...(hasRetry && { retry: this.pick([{}, {}, { attempts: 2 }]) }),
      ...((hasRetry || (kind === "effect" && scope === "step" && safety.onDoubt !== "ask")) &&
        this.chance(0.4) && { retryForMs: this.pick([1_000, 600_000]) }),
      ...(this.chance(0.15) && { id: `id-of-${name}` }),
      ...(this.chance(0.05) && { timeoutMs: 100 }),
    };
    const mayUndo = !options.readOnly && !scope.startsWith("chat");
    return {
      name,
      options,
      service: this.service(),
      ...(mayUndo && this.chance(0.5) && { undo: this.service(0.6) }),
      ...(this.chance(0.05) && { returns: this.pick(["Response", "Map", "Date"]) }),
    };
  }

  private service(faultChance = 0.4): Service {
    const kind = this.pick(FAULTS);
    const isSingle = kind === "worker crash" || kind === "cancellation";
    return {
      ms: 1 + below(this.random, 200),
      ...(this.chance(0.2) && { omitsKey: true }),
      ...(this.chance(faultChance) && {
        fault: { kind, times: isSingle ? 1 : this.pick([1, 1, 3, 12]) },
      }),
    };
  }

  private list<T>(least: number, most: number, draw: () => T): T[] {
    return Array.from({ length: least + below(this.random, most - least + 1) }, draw);
  }

  private name(prefix: string): string {
    return `${prefix}${++this.names}`;
  }

  private pick<const T>(choices: readonly T[]): T {
    return oneOf(this.random, choices);
  }

  private chance(probability: number): boolean {
    return this.random() < probability;
  }
}
