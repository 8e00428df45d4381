/**
 * Provides the system message and the history for an agent with `instructions`. Such an agent runs
 * either its own step code, or the built-in agent loop (`instructed: "rounds"`), in which each step
 * is one round: a model call and the tool calls that it requests.
 */
import { type Dispatch, type TranscriptEvent, TriadError } from "@triad/protocol";
import type { ModelMessage } from "ai";
import { z } from "zod";
import type { AgentDefinition } from "../../authoring/define.ts";
import { getModelLabel } from "../../authoring/models/model-label.ts";
import type { GenerateOptions, StepResult, Turn } from "../../authoring/turn.ts";
import { countTokens } from "../../core/index.ts";
import { runAgentStep } from "../../loop/agent-step.ts";
import { selectNewestMessages } from "../../loop/fit.ts";
import { createEntry, type History } from "../../loop/history.ts";
import { type MemberPorts, runMemberStep } from "../../loop/member-step.ts";
import { createOmittedCallsLoader } from "../../loop/omitted-calls.ts";
import type { RoundContext } from "../../loop/round-context.ts";
import { buildStepMessages, createReader } from "../../loop/step-messages.ts";
import type { GenerationPorts } from "../../models/call-model.ts";
import { rememberNotes } from "../../models/own-notes.ts";
import { withWorkspaceInstructions } from "../../workspace/workspace-tools.ts";
import { createChoiceSchema } from "../judge-choice.ts";
import { loadPassedInput } from "../load-request.ts";
import type { TurnInTeam } from "./turn-dependencies.ts";
import { checkMessageFits, getContextTokens } from "./turn-view.ts";

export interface TurnLoopPorts {
  readonly turn: Turn;
  readonly dispatch: Dispatch;
  readonly definition: AgentDefinition;
  readonly dependencies: TurnInTeam;
  generation(): GenerationPorts;
  readonly servers: RoundContext["getServers"];
  member(): MemberPorts;
  /** The step's own questions in the chat, and their answers. */
  answered(): readonly TranscriptEvent[];
}

/** How many tokens of unsummarized history the built-in loop reads, and then summarizes. */
const UNSUMMARIZED_TOKENS_MAX = 400_000;
const CHOICE = z.object({ answer: z.string(), why: z.string() });

export class TurnLoop {
  private readonly ports: TurnLoopPorts;
  /**
   * Set by `gather` for a step with its own code, and for a member of an ensemble. It stays
   * undefined in an ordinary step of the built-in loop, which loads both only when it calls the
   * model, and so never in a replay.
   */
  private preloaded: { readonly instructions: string; readonly history: History } | undefined;

  constructor(ports: TurnLoopPorts) {
    this.ports = ports;
  }

  get instructions(): string {
    return this.preloaded?.instructions ?? "";
  }

  /** Preloads the instructions and the history. Returns undefined if nothing has to be loaded. */
  gather(): Promise<void> | undefined {
    const { definition, dispatch, dependencies } = this.ports;
    if (definition.instructed === "rounds" && !dispatch.ensemble) return undefined;
    const loading = Promise.all([
      this.readInstructions(),
      dependencies.memory.histories.load(dispatch, getContextTokens(definition)),
    ]);
    return loading.then(([instructions, history]) => {
      this.preloaded = { instructions, history };
    });
  }

  /**
   * Returns the preloaded history as messages, or undefined if the step preloads none.
   * @param tools the tools that the model will be given
   */
  messages(
    tools: Readonly<Record<string, unknown>> = this.ports.definition.tools ?? {},
  ): ModelMessage[] | undefined {
    const { dispatch, definition, answered } = this.ports;
    if (this.preloaded === undefined) return undefined;
    checkMessageFits(dispatch, definition);
    const { instructions, history } = this.preloaded;
    const entries = [
      ...history.entries,
      ...answered().map((event) => createEntry(event, event.text)),
    ];
    // The rest is for the tools, and for their results in this step.
    const historyTokensMax = Math.floor(
      (getContextTokens(definition) - countTokens(instructions)) / 2,
    );
    // If the agent has fallbacks, it is not known yet which model will read the messages.
    const model =
      definition.fallbacks === undefined && definition.model !== undefined
        ? getModelLabel(definition.model)
        : undefined;
    // An agent of the built-in loop gets here only as a member of an ensemble. It uses the current
    // message format, unless an older release has begun this step, which shows in a recorded effect
    // without a `kind`. A replay must then send the same messages as that release.
    const usesCurrentFormat =
      definition.instructed === "rounds" &&
      [...(dispatch.effects ?? []), ...(dispatch.openEffects ?? [])].every(
        ({ kind }) => kind !== undefined,
      );
    if (usesCurrentFormat) {
      const messages = selectNewestMessages(
        { ...history, entries },
        dispatch,
        // No model is named, so every round is rendered as if another model had written it.
        undefined,
        Math.max(historyTokensMax, 1),
      );
      return rememberNotes(this.ports.turn, messages as ModelMessage[]);
    }
    // The legacy format. Steps with their own code always use it, because the messages identify
    // their recorded model calls.
    const reader = createReader(dispatch, model, tools, Math.max(historyTokensMax, 1));
    return rememberNotes(this.ports.turn, buildStepMessages({ ...history, entries }, reader));
  }

  /** The options of `turn.generate`, with the instructions and the history where they name none. */
  withDefaults(options: GenerateOptions): GenerateOptions {
    if (this.preloaded === undefined) return options;
    const hasPrompt = options.prompt !== undefined || options.messages !== undefined;
    return {
      system: this.instructions,
      ...(hasPrompt ? {} : { messages: this.messages(options.tools) ?? [] }),
      ...options,
    };
  }

  /** Runs one step of the built-in agent loop (`instructed: "rounds"`). */
  async round(): Promise<StepResult> {
    const { turn, dispatch, definition, dependencies, generation } = this.ports;
    const tokensMax = Math.max(UNSUMMARIZED_TOKENS_MAX, 4 * getContextTokens(definition));
    let history: Promise<History> | undefined;
    const context: RoundContext = {
      turn,
      dispatch,
      agent: definition,
      team: dependencies.team,
      generation: generation(),
      getServers: this.ports.servers,
      loadInstructions: () => this.readInstructions(),
      loadHandoffInput: () => loadPassedInput(dispatch, dependencies.memory),
      loadOmittedCalls: createOmittedCallsLoader(dispatch, dependencies.memory.reader),
      async loadHistory() {
        if (history === undefined) checkMessageFits(dispatch, definition);
        history ??= dependencies.memory.histories.load(dispatch, tokensMax);
        return history;
      },
    };
    const { preloaded: gathered } = this;
    if (!dispatch.ensemble || gathered === undefined) return runAgentStep(context);

    const { joins } = dispatch;
    const output =
      joins?.aggregate === "judge"
        ? createChoiceSchema(CHOICE, joins.agents, () => turn.answers())
        : undefined;
    const agent = output === undefined ? definition : { ...definition, output };
    return runMemberStep(
      { ...context, agent, loadHistory: async () => gathered.history },
      this.ports.member(),
    );
  }

  private async readInstructions(): Promise<string> {
    const { turn, definition, dispatch } = this.ports;
    // `staffTry` is an operator's trial run of an earlier step, possibly with other instructions.
    const instructions = dispatch.staffTry?.instructions ?? definition.instructions;
    const text =
      typeof instructions === "function"
        ? await instructions({ facts: turn.facts, user: turn.user })
        : instructions;
    if (typeof text === "string") return withWorkspaceInstructions(text, definition.workspace);
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `\`instructions\` of agent "${definition.name}" returned no text`,
    );
  }
}
