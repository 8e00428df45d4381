/** Runs the statements and tools of a generated team, with the API that users have. */
import type { LanguageModelV4 } from "@ai-sdk/provider";
import { generateText, isStepCount, type ToolSet } from "ai";
import {
  type AnyTool,
  type AskOptions,
  type ChatTurn,
  defineTool,
  NonRetryableError,
  type Turn,
} from "triad";
import { z } from "zod";
import type { Call, Edit, Question, Statement, Tool } from "../program.ts";
import type { Observe } from "../trace.ts";
import type { Plans } from "./model.ts";
import { type Services, ShopError } from "./services.ts";

export interface Environment {
  readonly services: Services;
  readonly observe: Observe;
  readonly model: LanguageModelV4;
  readonly plans: Plans;
  /** Set in the version that is deployed second. */
  readonly edit: Edit | undefined;
}

export interface Frame {
  readonly turn: Turn;
  /** A chat agent calls models through the AI SDK, and its tools use the agent's own `turn`. */
  readonly isChat: boolean;
  /** The input of the step or tool, which its effects pass on. */
  readonly input: unknown;
}

type Tools = Record<string, AnyTool>;

export const ORDER = { order: 7, percent: 20, complaint: "It came late." } as const;
const TOOL_INPUT = z.object({ order: z.number() });

export function describeError(error: unknown): object {
  const { name, code, message } = Object(error);
  return { name, code, message, isShopError: error instanceof ShopError };
}

export class Interpreter {
  private readonly environment: Environment;

  constructor(environment: Environment) {
    this.environment = environment;
  }

  /** Runs the code of a step, of a chat agent, or of a tool with `effect: false`. */
  runBody(body: readonly Statement[], frame: Frame): Promise<unknown[]> {
    const { edit } = this.environment;
    if (edit !== "added read" && edit !== "added write") return this.runAll(body, frame);
    const options = edit === "added read" ? ({ readOnly: true } as const) : {};
    const added: Statement = { kind: "effect", name: "added", options, service: { ms: 1 } };
    return this.runAll([added, ...body], frame);
  }

  /** Also tells the model to call these tools, and then `more`, when it works for `owner`. */
  offerTools(
    owner: string,
    tools: readonly Tool[],
    outer?: Frame,
    more: readonly string[] = [],
  ): Tools {
    const plan = tools.map((tool) => ({ ...tool, name: this.nameOf(tool) }));
    this.environment.plans.set(owner, [...plan, ...more.map((name) => ({ name }))]);
    return Object.fromEntries(tools.map((one) => [this.nameOf(one), this.createTool(one, outer)]));
  }

  private nameOf({ kind, name }: { readonly kind: string; readonly name: string }): string {
    return this.environment.edit === `${kind} names` ? `${name}_v2` : name;
  }

  private createTool(tool: Tool, outer: Frame | undefined): AnyTool {
    return defineTool({
      description: "Handles an order.",
      inputSchema: TOOL_INPUT,
      ...tool.options,
      ...this.undoOf(tool),
      execute: async (input, call) => {
        const frame = outer?.isChat
          ? { ...outer, input }
          : { turn: call.turn, isChat: false, input };
        if (tool.options.effect === false) return this.runBody(tool.body, frame);
        const results = await this.runAll(tool.body, frame);
        const result = await this.send(tool, call.key, input);
        if (tool.fact !== undefined) call.facts[tool.fact] = `${tool.name} in ${call.turn.task}`;
        return results.length === 0 ? result : [...results, result];
      },
    });
  }

  private async runAll(body: readonly Statement[], frame: Frame): Promise<unknown[]> {
    const results: unknown[] = [];
    for (const statement of body) {
      const result = await this.run(statement, frame);
      const name = "name" in statement ? statement.name : statement.kind;
      this.environment.observe("result", name, result);
      results.push(result ?? null);
    }
    return results;
  }

  private async run(statement: Statement, frame: Frame): Promise<unknown> {
    const { turn, input } = frame;
    switch (statement.kind) {
      case "effect": {
        const send = (key: string): Promise<unknown> => this.send(statement, key, input);
        const options = { ...statement.options, ...this.undoOf(statement) };
        return turn.effect(this.nameOf(statement), input, send, options);
      }
      case "tool": {
        const name = this.nameOf(statement);
        const tool = turn.tools({ [name]: this.createTool(statement, frame) })[name]!;
        return tool.execute({ order: 7 } as never, { toolCallId: name, messages: [] } as never);
      }
      case "generate":
        return this.generate(statement.name, statement.tools, frame);
      case "call":
        return (await turn.call(statement.agent.name, { input: ORDER })).output;
      case "ask":
        return this.ask(statement, turn);
      case "signal": {
        const options = statement.hasDeadline && { deadline: "1h", otherwise: "late" };
        return turn.waitFor(statement.name, options);
      }
      case "catch":
        return this.runAll(statement.body, frame).catch((error: unknown) => {
          this.environment.observe("error", "caught", describeError(error));
          return "caught";
        });
      case "parallel":
        return Promise.all(statement.body.map((one) => this.runAll([one], frame)));
      case "twice":
        return this.runAll([...statement.body, ...statement.body], frame);
      case "uuid":
        return [turn.uuid(), turn.random()];
      case "sleep":
        return turn.sleep("10m");
      case "chunk":
        return turn.writer.write({ type: "data-progress", data: "Working." });
      case "patched":
        return this.environment.edit !== undefined && turn.patched("edit");
      case "attempt":
        return turn.attempt > 0;
      case "fail":
        if (this.environment.edit !== undefined) return "fixed";
        throw new NonRetryableError("Shop: the order can't be shipped");
    }
  }

  private async generate(
    name: string,
    given: readonly Tool[] | undefined,
    frame: Frame,
  ): Promise<string> {
    const { turn } = frame;
    const prompt = `Write ${name} about the delivery at 10:30.`;
    const tools = given && this.offerTools(name, given, frame);
    if (!frame.isChat) return (await turn.generate({ prompt, ...(tools && { tools }) })).text;
    const { text } = await generateText({
      model: (turn as unknown as ChatTurn).model(this.environment.model, { id: name }),
      prompt,
      tools: turn.tools(tools ?? {}) as ToolSet,
      stopWhen: isStepCount(4),
    });
    return text;
  }

  private ask({ name, style }: Question, turn: Turn): Promise<unknown> | undefined {
    const { edit, services } = this.environment;
    const code = style === "changing" ? ` with code ${services.confirmationCode}` : "";
    const options: AskOptions = {
      ...(style === "id" && { id: name }),
      ...(style === "choices" && { choices: ["yes", "no"] }),
      ...(style === "deadline" && { deadline: "1h", otherwise: "late" }),
    };
    const euros = edit === "questions" ? 250 : 200;
    const answer = turn.ask(`Confirm ${name} for ${euros} euros${code}.`, options);
    return style === "not awaited" ? undefined : answer;
  }

  private async send(call: Call, key: string, input: unknown): Promise<unknown> {
    const { name, service, options, returns } = call;
    const method = options.readOnly ? "GET" : "POST";
    const receipt = await this.environment.services.send(service, { name, method, key, input });
    if (returns === "Response") return new Response(receipt, { status: 201 });
    if (returns === "Map") return new Map([["receipt", receipt]]);
    return returns === "Date" ? new Date(0) : receipt;
  }

  private undoOf({ name, undo }: Call): { undo?: (result: unknown, key: string) => unknown } {
    if (undo === undefined) return {};
    const { services } = this.environment;
    return {
      undo: (input, key) =>
        services.send(undo, { name: `undo-${name}`, method: "POST", key, input }),
    };
  }
}
