/**
 * The requests of one `turn.generate`: what the model gets in each round, and by what the log
 * identifies the call.
 */
import type { Json } from "@triad/protocol";
import type { GenerateOptions } from "../authoring/turn.ts";
import { countTokens } from "../core/index.ts";
import type { EffectCall, InputPart } from "../effects/effect-call.ts";
import type { Model, ModelRequest, ToolRound, ToolSpec } from "../model.ts";
import type { GenerationPorts } from "./call-model.ts";
import { toolSpecs } from "./generate-options.ts";
import {
  type PlacedRound,
  type SaidPart,
  type ShownRound,
  saidWithin,
  shownRounds,
  tokensSaid,
} from "./round-budget.ts";
import { tokensOf } from "./told-output.ts";
import { identifyingRounds, toldIn, toldRounds, withResults } from "./tool-results.ts";
import { describe } from "./tool-size.ts";

export interface RoundRequest {
  readonly call: EffectCall;
  requestFor(model: Model): ModelRequest;
}

type Budget = Omit<PlacedRound, "round">;

export class RoundRequests {
  /** With their results in full. */
  readonly rounds: ToolRound[] = [];
  private readonly asked: ModelRequest;
  private readonly options: GenerateOptions;
  private readonly ports: GenerationPorts;
  private readonly specs: readonly ToolSpec[];
  private readonly tokensMax: number;
  /** The request without its rounds, and then each round. */
  private readonly parts: [InputPart, ...InputPart[]];
  private readonly placed: PlacedRound[] = [];
  private readonly told = new WeakMap<ShownRound, ToolRound>();
  /** Counted with the first round. Most calls have none. */
  private budget: Budget | undefined;
  private identifyingTokens: number | undefined;

  constructor(asked: ModelRequest, options: GenerateOptions, ports: GenerationPorts) {
    this.asked = asked;
    this.options = options;
    this.ports = ports;
    this.specs = toolSpecs(options.tools ?? {});
    this.tokensMax = options.promptTokens ?? ports.contextTokens;
    const value = this.inputOf([], false);
    this.parts = [{ value, lasting: this.lastingOf(value), words: this.words }];
  }

  async add(round: ToolRound): Promise<void> {
    const { tools = {} } = this.options;
    const isRecorded =
      round.reply === undefined && round.calls.every(({ name }) => tools[name]?.effect !== false);
    this.rounds.push(round);
    this.parts.push({ value: recorded(round), isExact: isRecorded });
    this.budget ??= await this.counted();
  }

  next(toolsOver: boolean): RoundRequest {
    const { asked, options, rounds } = this;
    const call = {
      kind: "model" as const,
      name: "generate",
      ...(this.ports.identifiesByParts ? this.byParts(toolsOver) : this.asWhole(toolsOver)),
      sent: () => this.inputOf(this.fitted(), toolsOver),
      // Each round is an effect of its own.
      ...(options.id === undefined ? {} : { id: `${options.id} ${rounds.length}` }),
      onDoubt: options.onDoubt ?? "sameKey",
    };
    const requestFor = ({ findsByResults }: Model): ModelRequest => {
      const told = findsByResults
        ? toldRounds(rounds, this.budget?.resultTokens ?? 0)
        : this.fitted();
      return { ...asked, ...this.moreOf(this.specs, told, toolsOver) };
    };
    return { call, requestFor };
  }

  private byParts(toolsOver: boolean): Pick<EffectCall, "input" | "parts" | "messages"> {
    const { system, prompt, messages = prompt } = this.asked;
    const parts = toolsOver ? [...this.parts, { value: { toolsOver } }] : [...this.parts];
    // The first round has checked the texts.
    return { input: null, parts, messages: this.rounds.length === 0 ? [system, messages] : [] };
  }

  /** As levels 0 to 2 identify a call. It must never change. */
  private asWhole(
    toolsOver: boolean,
  ): Pick<EffectCall, "input" | "lasting" | "words" | "messages"> {
    const { system, prompt, messages } = this.asked;
    this.identifyingTokens ??= Math.max(
      0,
      this.tokensMax - countTokens(messages === undefined ? prompt : JSON.stringify(messages)),
    );
    const input = this.inputOf(identifyingRounds(this.rounds, this.identifyingTokens), toolsOver);
    return {
      input,
      lasting: this.lastingOf(input),
      words: this.words,
      ...(messages === undefined ? {} : { messages: [system, messages] }),
    };
  }

  private get words(): string {
    return [this.options.key, this.asked.system, this.asked.prompt].join("\n");
  }

  /** Left out: schemas, which are code. A tool is identified by its name. */
  private inputOf(rounds: readonly ToolRound[], toolsOver: boolean): { readonly key: string } {
    const { schema: _, ...asked } = this.asked;
    const names = this.specs.map(({ name }) => name);
    const input = {
      model: this.ports.declared,
      ...asked,
      ...this.moreOf(names, rounds.map(recorded), toolsOver),
    };
    return input;
  }

  /** The default key is a hash of the prompt, and changes with every time or date in it. */
  private lastingOf({ key, ...lasting }: { readonly key: string }): object {
    return this.options.key === undefined ? lasting : { ...lasting, key };
  }

  private moreOf<T>(
    tools: readonly T[],
    rounds: readonly ToolRound[],
    toolsOver: boolean,
  ): { readonly tools?: readonly T[] } & Pick<ModelRequest, "rounds" | "toolsOver"> {
    if (tools.length === 0) return rounds.length === 0 ? {} : { rounds };
    return { tools, rounds, ...(toolsOver ? { toolsOver } : {}) };
  }

  /** A replay counts and cuts nothing until it makes a new call. */
  private fitted(): readonly ToolRound[] {
    const { rounds, placed, budget } = this;
    if (budget === undefined) return [];
    for (const round of rounds.slice(placed.length)) {
      const said = saidIn(round).reduce(
        (sum, part) => sum + tokensSaid(part),
        countTokens(round.reply ?? ""),
      );
      placed.push({ ...budget, round: { said, results: toldIn(round) } });
    }
    return shownRounds(placed, this.tokensMax).flatMap((shown, i) => {
      if (shown === undefined) return [];
      const told = this.told.get(shown) ?? asShown(rounds[i] as ToolRound, shown);
      this.told.set(shown, told);
      return [told];
    });
  }

  private async counted(): Promise<Budget> {
    const { system = "", prompt, messages } = this.asked;
    const own = messages === undefined ? countTokens(prompt) : tokensOf(messages);
    const tools = await Promise.all(this.specs.map(describe));
    const fixed = tools.reduce((sum, { tokens }) => sum + tokens, own + countTokens(system));
    return { fixed, resultTokens: Math.max(0, this.tokensMax - own) };
  }
}

/** Left out: whatever the provider returned, which follows from the recorded answers. */
const recorded = ({
  parts: _parts,
  outputs: _outputs,
  failed: _failed,
  ...round
}: ToolRound): ToolRound => round;

function plainParts({ text, calls }: ToolRound): readonly SaidPart[] {
  const called = calls.map(({ id, name, input, sent = input }) => ({
    type: "tool-call",
    toolCallId: id,
    toolName: name,
    input: sent,
  }));
  return [{ type: "text", text }, ...called];
}

const saidIn = (round: ToolRound): readonly SaidPart[] =>
  (round.parts as readonly SaidPart[] | undefined) ?? plainParts(round);

function asShown(round: ToolRound, { results, saidMax }: ShownRound): ToolRound {
  const told = withResults(round, results);
  if (saidMax === undefined) return told;
  const [said, ...called] = saidWithin(plainParts(round), saidMax);
  return {
    ...told,
    text: said?.text ?? "",
    calls: round.calls.map(({ sent: _, ...call }, i) => ({
      ...call,
      input: called[i]?.input as Json,
    })),
    ...(round.parts === undefined
      ? {}
      : { parts: saidWithin(saidIn(round), saidMax) as unknown as Json }),
  };
}
