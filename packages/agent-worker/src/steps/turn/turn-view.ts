/**
 * Builds what an agent's model sees of the conversation, as a prompt or as messages with roles,
 * within the agent's token budget. The code refers to these rules by their labels:
 *
 * - W1: For an agent that has set `textTokens`, messages are chosen by their facts and by the
 *   query. The text that the previous agent handed on is added if it would be missing.
 * - W2: What others said while the step waited is left out, so that a replay sends the model the
 *   same request.
 * - W3: No line within a message can pass for a line of another speaker. Steps that began under an
 *   earlier release keep their old prompts.
 */

import {
  CLUSTER_VOICE,
  type Dispatch,
  type Json,
  spoken,
  type TranscriptEvent,
  TriadError,
  utf8Length,
  type ViewReport,
  withFileLines,
} from "@triad/protocol";
import { omitHiddenEvents } from "@triad/protocol/internal";
import type { ModelMessage } from "ai";
import type { AgentDefinition } from "../../authoring/define.ts";
import type { PromptOptions } from "../../authoring/turn.ts";
import {
  afterName,
  buildView,
  chooseNewest,
  countTokens,
  type HandedOn,
  PROMPT_TOKENS_DEFAULT,
  renderPrompt,
  type Template,
  VIEW_EVENTS_MAX,
  type View,
  type ViewEvent,
  type ViewFact,
  withoutName,
} from "../../core/index.ts";
import { type Budget, fillBudget } from "../../core/view/budget.ts";
import { isPinned } from "../../stored/unpinned-steps.ts";
import type { ConversationMemory } from "../conversation-memory.ts";
import { isJoined } from "../joined-answers.ts";
import { scoreByBuiltInVectors } from "../text-meaning.ts";

type Values = Readonly<Record<string, Json | undefined>>;

/** A local model's context window is 4,096 tokens, including its answer. */
const LOCAL_CONTEXT_TOKENS = 3_000;
/** Replaces the transcript in a prompt that follows the conversation as separate messages. */
const ABOVE = "(the messages above)";

export function getContextTokens({ contextTokens, model }: AgentDefinition): number {
  return (
    contextTokens ??
    (model?.startsWith("local:") === true ? LOCAL_CONTEXT_TOKENS : PROMPT_TOKENS_DEFAULT)
  );
}

/**
 * A task's own message is never shortened. So a model that can't take it is not asked.
 * @throws TriadError TRIAD_MESSAGE_TOO_LARGE
 */
export function checkMessageFits(
  { input }: Dispatch,
  definition: AgentDefinition,
  room: number = getContextTokens(definition),
): void {
  if (input.length <= room) return;
  const tokens = countTokens(input);
  if (tokens <= room) return;
  const message = `the message has about ${tokens} tokens, and the agent "${definition.name}" reads ${room}. Raise its \`contextTokens\` if its model has room, or send the text as a file, which it reads in pages`;
  throw new TriadError("TRIAD_MESSAGE_TOO_LARGE", message, { tokens, room });
}

/**
 * Bounds for estimates: a message with its speaker's name rarely has fewer tokens, and a token
 * rarely has more bytes.
 */
const MESSAGE_TOKENS_MIN = 8;
const TOKEN_BYTES_MAX = 8;

export interface TurnViewPorts {
  readonly dispatch: Dispatch;
  readonly definition: AgentDefinition;
  readonly template: Template;
  readonly memory: ConversationMemory;
  /** The step's own questions in the chat, and their answers. */
  answered(): readonly TranscriptEvent[];
  isAgent(name: string): boolean;
  warn(message: string): void;
}

export class TurnView {
  report: ViewReport | undefined;
  private readonly ports: TurnViewPorts;
  /** Full texts of events whose text in the transcript is cut, by event number. */
  private readonly fullTexts = new Map<number, string>();

  private speakers: ReadonlySet<string> | undefined;

  constructor(ports: TurnViewPorts) {
    this.ports = ports;
  }

  /**
   * Loads what a step with a model needs: older events, and the full text that was handed on.
   * Returns undefined if nothing has to be loaded.
   */
  gather(): Promise<void> | undefined {
    const { dispatch, definition, memory } = this.ports;
    if (definition.model === undefined) return undefined;
    const needsOlderEvents =
      this.unloadedEventCount > 0 && spoken(memory.atHand(dispatch)).length < this.eventsMax;
    if (!needsOlderEvents && this.listEventsToShowInFull().every(({ body }) => body === undefined))
      return undefined;
    const warnOfLoadError = (error: unknown): void =>
      this.ports.warn(
        `a part of the conversation could not be loaded, so the model does not see it: ${String(error)}`,
      );
    const loadFullTexts = async (): Promise<void> => {
      for (const { seq, body } of this.listEventsToShowInFull())
        if (body !== undefined) this.fullTexts.set(seq, await memory.readBody(body));
    };
    const loaded = needsOlderEvents
      ? memory.load(dispatch, this.eventsMax).then(() => undefined, warnOfLoadError)
      : Promise.resolve();
    return loaded.then(() => loadFullTexts().catch(warnOfLoadError));
  }

  private get eventsMax(): number {
    const fitting = Math.ceil(getContextTokens(this.ports.definition) / MESSAGE_TOKENS_MIN);
    return this.hasExplicitTextBudget({}) ? VIEW_EVENTS_MAX : Math.max(VIEW_EVENTS_MAX, fitting);
  }

  /** What was handed on, and the newest messages as far as a prompt could show them. */
  private listEventsToShowInFull(): readonly TranscriptEvent[] {
    const wanted = new Set(this.handoffEvents);
    let bytesLeft = getContextTokens(this.ports.definition) * TOKEN_BYTES_MAX;
    for (const event of this.visibleEvents.toReversed()) {
      if (bytesLeft <= 0) break;
      wanted.add(event);
      bytesLeft -= event.body?.bytes ?? event.text.length;
    }
    return [...wanted];
  }

  prompt(values: Values, options: PromptOptions): string {
    const { dispatch, definition, template } = this.ports;
    if (!Object.hasOwn(values, "input") && template.slots.some(({ name }) => name === "input"))
      checkMessageFits(
        dispatch,
        definition,
        Math.max(getContextTokens(definition), this.promptTokens(options)),
      );
    const hasTranscript =
      Object.hasOwn(values, "transcript") ||
      template.parts.some((part) => typeof part !== "string" && part.name === "transcript");
    const input = withFileLines(
      hasTranscript ? this.escapeUserText(dispatch.input) : dispatch.input,
      dispatch.files,
    );
    const slots = { input, agent: dispatch.agent, ...values };
    const prompt = renderPrompt(
      template,
      this.createView(options, this.computeBudget(values, options)),
      slots,
      this.promptTokens(options),
    );
    this.report = prompt.report;
    return prompt.text;
  }

  /** @param upTo the latest event to show (W2) */
  messages(values: Values, options: PromptOptions, upTo: number): ModelMessage[] {
    const { dispatch } = this.ports;
    const prompt = this.prompt({ transcript: ABOVE, ...values }, options);
    const events = this.visibleEvents.filter(({ seq }) => seq <= upTo);
    const budget = this.computeBudget(values, options);
    const remainingTokens = Math.min(
      budget.textTokens,
      this.promptTokens(options) - countTokens(prompt),
    );
    const handedOn = this.budgetHandoff(options, budget);
    const { shown, leftOut, note } = chooseNewest(
      events.map(toViewEvent),
      this.unloadedEventCount,
      Math.max(0, remainingTokens),
      handedOn,
      this.isSteady,
      this.eventsMax,
    );
    const eventsBySeq = new Map(events.map((event) => [event.seq, event]));
    const conversation = shown.flatMap(({ event: { seq, by }, text }): ModelMessage[] => {
      const { type, task, step = 0 } = eventsBySeq.get(seq) ?? {};
      if (text === "") return [];
      // An agent's question in the chat.
      if (type === "observed" && step > 0 && by !== "user" && by !== CLUSTER_VOICE)
        return [{ role: "assistant", content: text }];
      // An answer in the history that a chat client has sent. Steps that began under an earlier
      // release keep their prompts.
      if (type === "observed" && by === "assistant" && isPinned(dispatch))
        return [{ role: "assistant", content: text }];
      if (type !== "step" && by !== CLUSTER_VOICE)
        return [{ role: "user", content: this.escapeUserText(text) }];
      // In this task, a step's text is one agent talking to others. In earlier tasks, it is what
      // the user was answered.
      const needsSpeakerName = task === dispatch.task || by === CLUSTER_VOICE;
      return needsSpeakerName
        ? [{ role: "user", content: `${by}: ${this.escapeSpeakerText(text)}` }]
        : [{ role: "assistant", content: text }];
    });
    const omissionNote: ModelMessage[] =
      note === undefined ? [] : [{ role: "user", content: note }];
    const { report } = this;
    if (report !== undefined) {
      const textTokens = shown.reduce((sum, { text }) => sum + countTokens(text), 0);
      this.report = { ...report, textTokens, eventsShown: shown.length, eventsLeftOut: leftOut };
    }
    return mergeMessages([...omissionNote, ...conversation, { role: "user", content: prompt }]);
  }

  private createView(options: PromptOptions, budget: Budget): View {
    const { dispatch } = this.ports;
    const input = {
      facts: this.facts,
      events: this.visibleEvents
        .map(toViewEvent)
        .map((event) => ({ ...event, text: this.escapeSpeakerText(event.text) })),
      eventsElsewhere: this.unloadedEventCount,
      query: dispatch.input,
      isSteady: this.isSteady,
      eventsMax: this.eventsMax,
      meaningOf: scoreByBuiltInVectors,
      ...budget,
    };
    const handedOn = this.budgetHandoff(options, budget);
    return buildView({
      ...input,
      isNewestFirst: !this.hasExplicitTextBudget(options),
      ...(handedOn === undefined ? {} : { handedOn }),
    });
  }

  /** Keeps a text that follows its speaker's name from imitating another speaker (rule W3). */
  private escapeSpeakerText(text: string): string {
    return isPinned(this.ports.dispatch) ? afterName(text, (name) => this.isSpeaker(name)) : text;
  }

  /** Keeps a user's text that is shown without a name from imitating another speaker (rule W3). */
  private escapeUserText(text: string): string {
    return isPinned(this.ports.dispatch) ? withoutName(text, (name) => this.isSpeaker(name)) : text;
  }

  private isSpeaker(name: string): boolean {
    const { dispatch, memory, isAgent } = this.ports;
    this.speakers ??= new Set([
      "user",
      CLUSTER_VOICE,
      ...memory.atHand(dispatch).map(({ by }) => by.toLowerCase()),
    ]);
    return (
      name !== "" &&
      (this.speakers.has(name.toLowerCase()) || isAgent(name) || isAgent(name.toLowerCase()))
    );
  }

  /**
   * Whether old messages are dropped in rare, large cuts, which suits prompt caching. False for a
   * step with results of an older feature level. It keeps its old prompts, so that it finds their
   * recorded responses.
   */
  private get isSteady(): boolean {
    const { effects = [] } = this.ports.dispatch;
    return effects.every(({ seq }) => seq !== undefined);
  }

  /** Whether the author has set a budget for text. */
  private hasExplicitTextBudget({ textTokens }: PromptOptions): boolean {
    return (textTokens ?? this.ports.definition.viewAsked?.textTokens) !== undefined;
  }

  private promptTokens({ promptTokens }: PromptOptions): number {
    return promptTokens ?? getContextTokens(this.ports.definition);
  }

  /** The tokens of the prompt without its facts and its transcript, and those of all facts. */
  private countNeeded(values: Values): { readonly rest: number; readonly facts: number } {
    const { dispatch, template } = this.ports;
    const slots: Values = { input: dispatch.input, ...values };
    const texts = template.parts.map((part) =>
      typeof part === "string" ? part : (JSON.stringify(slots[part.name]) ?? ""),
    );
    return {
      rest: countTokens(texts.join("")),
      facts: countTokens(JSON.stringify(dispatch.facts)),
    };
  }

  private computeBudget(values: Values, options: PromptOptions): Budget {
    const { viewAsked = {} } = this.ports.definition;
    const tokens = this.promptTokens(options);
    const { factTokens, textTokens, handedOnTokens } = fillBudget(tokens, this.countNeeded(values));
    return {
      handedOnTokens,
      factTokens: options.factTokens ?? viewAsked.factTokens ?? factTokens,
      textTokens: options.textTokens ?? viewAsked.textTokens ?? textTokens,
    };
  }

  /**
   * The text that the previous agent of this task handed on, or the answers that this step judges
   * or merges.
   */
  private get handoffEvents(): readonly TranscriptEvent[] {
    const { dispatch, memory } = this.ports;
    const events = memory.atHand(dispatch);
    if (dispatch.joins !== undefined) return events.filter((event) => isJoined(event, dispatch));
    const last = events.findLast(
      ({ type, task, text }) => type === "step" && task === dispatch.task && text !== "",
    );
    return last === undefined ? [] : [last];
  }

  private budgetHandoff(options: PromptOptions, budget: Budget): HandedOn | undefined {
    const { handoffEvents: handedOn } = this;
    if (handedOn.length === 0) return undefined;
    const tokensMax = this.hasExplicitTextBudget(options)
      ? budget.textTokens
      : budget.handedOnTokens;
    return { seqs: handedOn.map(({ seq }) => seq), tokensMax };
  }

  private get unloadedEventCount(): number {
    const { dispatch, memory } = this.ports;
    return Math.max(0, (memory.atHand(dispatch)[0]?.seq ?? dispatch.eventsTotal + 1) - 1);
  }

  /**
   * The events to show. The task's own input has its own slot in the template, and `ended` events
   * have no message, so both are left out.
   */
  private get visibleEvents(): readonly TranscriptEvent[] {
    const { dispatch, memory } = this.ports;
    const shown = omitHiddenEvents(memory.atHand(dispatch), dispatch);
    const all = [...spoken(shown), ...this.ports.answered()];
    const events = all.filter(
      ({ type, task }) => type !== "ended" && !(type === "opened" && task === dispatch.task),
    );
    const fullTexts = this.fullTexts;
    if (fullTexts.size === 0) return events;
    return events.map((event) => {
      const fullText = fullTexts.get(event.seq);
      return fullText === undefined ? event : withText(event, fullText);
    });
  }

  /**
   * Sorted by name, so that the same facts give the same bytes. The coordinator sends them oldest
   * first.
   */
  private get facts(): readonly ViewFact[] {
    const { dispatch, memory } = this.ports;
    const names = Object.keys(dispatch.facts);
    // `setBy` ranks facts by age: the number of the event that set the fact, or a negative number
    // if that event is not loaded.
    const setBy = new Map(names.map((name, i) => [name, i - names.length]));
    for (const event of memory.atHand(dispatch))
      for (const name of Object.keys(event.facts)) setBy.set(name, event.seq);
    return names
      .sort()
      .map((name) => ({ name, value: dispatch.facts[name] ?? null, setBy: setBy.get(name) ?? 0 }));
  }
}

function withText({ body: _, ...event }: TranscriptEvent, text: string): TranscriptEvent {
  return { ...event, text };
}

function toViewEvent({ seq, by, text, body, facts, files }: TranscriptEvent): ViewEvent {
  const more = body === undefined ? 0 : body.bytes - utf8Length(text);
  return { seq, by, text: withFileLines(text, files), facts, ...(more <= 0 ? {} : { more }) };
}

/** Some providers reject two consecutive messages of the same role. */
function mergeMessages(messages: readonly ModelMessage[]): ModelMessage[] {
  const merged: ModelMessage[] = [];
  for (const message of messages) {
    const last = merged.at(-1);
    if (last?.role === message.role)
      merged[merged.length - 1] = {
        role: last.role,
        content: `${last.content}\n\n${message.content}`,
      } as ModelMessage;
    else merged.push(message);
  }
  return merged;
}
