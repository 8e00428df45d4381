/** A shop with a bank, whose simulated model makes the calls that its task's message lists. */
import { TriadError } from "@triad/protocol";
import { defineAgent, defineTeam, defineTool, type ToolCallContext } from "triad";
import { z } from "zod";
import {
  answeringModel,
  inOnePiece,
} from "../../packages/agent-worker/src/models/answering-model.ts";
import { SmallCluster } from "./small-cluster.ts";

/** A tool's name with its `item` after a space, or the rounds of a called clerk. */
type Move = string | { readonly clerk: Rounds };
/** A round with the move "fail" ends its task. */
type Rounds = readonly (readonly Move[])[];

export interface ToolTraits {
  readonly [option: string]: unknown;
  /** What happens to the first requests, after the bank has paid. */
  readonly faults?: readonly ("crash" | "timeout")[];
  readonly hasUndo?: true;
  readonly changeFacts?: (facts: ToolCallContext["facts"], item: string) => void;
}

export class Shop {
  readonly cluster: SmallCluster;
  readonly payments: { readonly tool: string; readonly key: string }[] = [];
  readonly undone: string[] = [];
  /** The messages of the model's last request, as JSON. */
  lastRequest = "";

  constructor(traits: Readonly<Record<string, ToolTraits>>, team: object = {}) {
    const tools = Object.fromEntries(
      Object.entries(traits).map(([name, own]) => [name, this.createTool(name, own)]),
    );
    const fields = { instructions: "Help.", tools, retry: { attempts: 3 } };
    const agents = [
      ...["desk", "twin"].map((name) =>
        defineAgent({ name, ...fields, calls: ["clerk"], capabilities: { help: 1 } }),
      ),
      defineAgent({ name: "clerk", ...fields }),
    ];
    const model = answeringModel(
      "simulated",
      inOnePiece(async ({ request }) => this.respond(JSON.stringify(request.messages))),
    );
    this.cluster = new SmallCluster(
      defineTeam({ name: "shop", model: "openai:simulated", agents, ...team }),
      async () => model,
    );
  }

  private readonly jobs: Rounds[] = [];

  private addJob(rounds: Rounds): string {
    return `job ${this.jobs.push(rounds) - 1}.`;
  }

  private respond(text: string) {
    this.lastRequest = text;
    const job = Number([...text.matchAll(/(?<!"input\\?":\\?")job (\d+)\b/g)].at(-1)?.[1]);
    const rounds = this.jobs[job] ?? [];
    const next = rounds.findIndex((_, n) => !text.includes(`job ${job} round ${n}`));
    const moves = rounds[next] ?? [];
    if (moves.includes("fail")) throw new TriadError("TRIAD_MODEL_UNKNOWN", "the model is gone");
    const calls = moves.map((move, n) => {
      const id = `call-${job}-${next}-${n}`;
      if (typeof move !== "string")
        return { id, name: "ask_clerk", input: { input: this.addJob(move.clerk) } };
      const [name = "", item = ""] = move.split(" ");
      return { id, name, input: { item } };
    });
    return {
      text: next < 0 ? "Done." : `job ${job} round ${next}`,
      calls,
      tokensIn: 1,
      tokensOut: 1,
    };
  }

  private createTool(tool: string, { faults = [], hasUndo, changeFacts, ...options }: ToolTraits) {
    const pay = async (key: string): Promise<string> => {
      const fault = faults[this.getKeys(tool).length];
      this.payments.push({ tool, key });
      if (fault === "timeout") throw new DOMException("too slow", "TimeoutError");
      if (fault === undefined) return `receipt of ${tool}`;
      this.cluster.lose();
      return new Promise(() => undefined);
    };
    return defineTool({
      description: "Pays.",
      inputSchema: z.object({ item: z.string() }),
      ...(hasUndo && { undo: (receipt: string) => void this.undone.push(receipt) }),
      async execute({ item }, { key, turn, facts }) {
        changeFacts?.(facts, item);
        return options["effect"] === false ? turn.effect("transfer", {}, pay) : pay(key);
      },
      ...options,
    });
  }

  getKeys(tool: string): readonly string[] {
    return this.payments.filter((payment) => payment.tool === tool).map(({ key }) => key);
  }

  /** Sends a message, and runs until all tasks have ended or wait for a person. */
  async order(rounds: Rounds, request: object = { to: "desk" }): Promise<string> {
    const task = this.cluster.say("chat", this.addJob(rounds), request);
    await this.settle();
    return task;
  }

  async answer(about: string, value: string | object = "yes"): Promise<void> {
    const question = this.cluster.questions().find(({ text }) => text.includes(about));
    if (question === undefined) throw new Error(`nobody is asked about ${about}`);
    this.cluster.answer(question, JSON.stringify(value));
    await this.settle();
  }

  async cancel(task: string): Promise<void> {
    this.cluster.apply({ type: "EndTask", task, status: "cancelled", assign: [] });
    await this.settle();
  }

  private async settle(): Promise<void> {
    do await this.cluster.rest();
    while (this.cluster.passTime());
  }
}
