/** Runs the hooks and callbacks of an agent of the AI SDK in the rounds of Triad's loop. */
import { messageOf, TriadError } from "@triad/protocol";
import type { LoopStep, PrepareStepFunction, StepChanges } from "../loop-controls.ts";
import type { Turn } from "../turn.ts";
import { applyToolSettings, checkSetting, listApprovalProblems, type Tools } from "./sdk-tools.ts";
import type { OfSdk, RoundEvent, SdkSettings, SystemMessage } from "./sdk-types.ts";

/** The agent as its author has written it. */
export type SdkAgent = SdkSettings &
  Readonly<Record<string, unknown>> & {
    readonly tools?: Tools | ((turn: Turn) => Tools | Promise<Tools>);
    readonly prepareStep?: PrepareStepFunction;
  };

export interface RoundReport {
  readonly earlier: readonly LoopStep[];
  readonly step: LoopStep;
  readonly response: RoundEvent["response"];
  readonly isLast: boolean;
}
export type AfterRound = (turn: Turn, report: RoundReport) => Promise<void>;

/** Under this key, the situation of `prepareStep` has the turn. */
export const TURN: unique symbol = Symbol.for("triad.turn") as never;

export const MODEL_KEYS: readonly string[] = [
  "maxOutputTokens",
  "temperature",
  "topP",
  "topK",
  "presencePenalty",
  "frequencyPenalty",
  "stopSequences",
  "seed",
  "reasoning",
  "providerOptions",
];
/** What `prepareCall` may change. */
const REQUEST_KEYS = [
  ...MODEL_KEYS,
  "model",
  "instructions",
  "price",
  "limits",
  "keyOwner",
  "fallbacks",
];
const CHANGEABLE_KEYS = [
  ...REQUEST_KEYS,
  "tools",
  "toolChoice",
  "activeTools",
  "toolApproval",
  "toolsContext",
  "runtimeContext",
  "prepareStep",
  "telemetry",
];

/** Returns the value of an SDK's key in Triad's form. */
export function convertValue(key: string, value: unknown): unknown {
  // The SDK allows `undefined` within them.
  if (key === "providerOptions" && typeof value === "object")
    return JSON.parse(JSON.stringify(value));
  const messages = [value].flat() as readonly (SystemMessage | undefined)[];
  const isSystem =
    key === "instructions" && messages.every((message) => message?.role === "system");
  return isSystem ? messages.map((message) => message?.content).join("\n\n") : value;
}

export class SdkHooks {
  private readonly agent: SdkAgent;
  private readonly settingsByTurn = new WeakMap<Turn, Promise<SdkAgent>>();

  constructor(agent: SdkAgent) {
    this.agent = agent;
  }

  readonly loadTools = async (turn: Turn): Promise<Tools> => {
    const settings = await this.getSettings(turn);
    const { tools = {} } = settings;
    return applyToolSettings(typeof tools === "function" ? await tools(turn) : tools, settings);
  };

  readonly prepareStep: PrepareStepFunction = async (situation): Promise<StepChanges> => {
    const turn: Turn = (situation as OfSdk)[TURN];
    const settings = await this.getSettings(turn);
    const { toolChoice, activeTools, runtimeContext, toolsContext = {} } = settings;
    const changed = REQUEST_KEYS.filter((key) => settings[key] !== this.agent[key]);
    const callOverrides = Object.fromEntries(
      changed.map((key) => [key, convertValue(key, settings[key])]),
    );
    const event = Object.assign(situation, callOverrides, { runtimeContext, toolsContext });
    const stepOverrides = Object.entries((await settings.prepareStep?.(event)) ?? {}).filter(
      ([, value]) => value !== undefined,
    );
    await notify(turn, "onStepStart", this.agent.onStepStart, event);
    return { toolChoice, activeTools, ...callOverrides, ...Object.fromEntries(stepOverrides) };
  };

  readonly afterRound: AfterRound = async (turn, { earlier, step, response, isLast }) => {
    const { onStepFinish, onStepEnd = onStepFinish, onFinish, onEnd = onFinish } = this.agent;
    const { runtimeContext } = await this.getSettings(turn);
    const { facts, user } = turn;
    const event = {
      ...step,
      stepNumber: earlier.length,
      request: {},
      response,
      runtimeContext,
      facts,
      user,
    };
    await notify(turn, "onStepEnd", onStepEnd, event);
    if (!isLast) return;
    const steps = [...earlier, step];
    const sum = (name: keyof NonNullable<LoopStep["usage"]>): number =>
      steps.reduce((all, { usage }) => all + (usage?.[name] ?? 0), 0);
    const usage = {
      inputTokens: sum("inputTokens"),
      outputTokens: sum("outputTokens"),
      totalTokens: sum("totalTokens"),
    };
    await notify(turn, "onEnd", onEnd, {
      ...event,
      content: steps.flatMap(({ content }) => content),
      toolCalls: steps.flatMap(({ toolCalls }) => toolCalls),
      toolResults: steps.flatMap(({ toolResults }) => toolResults),
      steps,
      usage,
      totalUsage: usage,
    });
  };

  private getSettings(turn: Turn): Promise<SdkAgent> {
    const settings = this.settingsByTurn.get(turn) ?? this.prepareCall(turn);
    this.settingsByTurn.set(turn, settings);
    return settings;
  }

  private async prepareCall(turn: Turn): Promise<SdkAgent> {
    const { prepareCall, callOptionsSchema, runtimeContext } = this.agent;
    const settings = {
      ...this.agent,
      runtimeContext: { ...runtimeContext, ...turn.runtimeContext },
    };
    if (prepareCall === undefined) return settings;
    const { options: rawOptions } = turn.facts as Readonly<Record<string, unknown>>;
    const options =
      rawOptions === undefined
        ? rawOptions
        : await checkSetting("the fact `options`", rawOptions, callOptionsSchema);
    const call: SdkAgent = { ...settings, options, prompt: turn.input };
    const returned: SdkAgent = { ...call, ...((await prepareCall({ ...call })) as object) };
    const forbiddenKey = Object.keys(returned).find(
      (key) => returned[key] !== call[key] && !CHANGEABLE_KEYS.includes(key),
    );
    const [problem] =
      forbiddenKey === undefined
        ? listApprovalProblems(returned.toolApproval, undefined)
        : [`it can't change \`${forbiddenKey}\`; \`prepareStep\` can change the messages`];
    if (problem === undefined) return returned;
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `\`prepareCall\` of agent "${turn.agent}": ${problem}`,
    );
  }
}

/** As in the SDK, the error of a callback does not end the answer. */
async function notify<Event>(
  turn: Turn,
  name: string,
  callback: ((event: Event) => unknown) | undefined,
  event: Event,
): Promise<void> {
  try {
    await callback?.(event);
  } catch (error) {
    turn.log.warn(`\`${name}\` has failed: ${messageOf(error)}`);
  }
}
