/**
 * Works out what the model should read for the messages that a route has passed: a list of recorded
 * events and of pieces to import (pieces.ts). A route is the application's HTTP handler that calls
 * `client.streamChat`. It owns the chat's history, and may trim or rewrite it. But the messages
 * originally come from a browser and can't be fully trusted, so Triad's record has the last word on
 * tool calls.
 *
 * - H1: An unchanged message or answer is replaced by its recorded events, which have the signed
 *   reasoning and the unmasked errors.
 * - H2: In a changed answer, the unchanged rounds stay. Other texts and calls are imported one by
 *   one.
 * - H3: A recorded call can be dropped, but not changed. No call can be added to an answer that
 *   Triad has given.
 * - H4: A text that Triad has not recorded is checked by the guardrails. A message that they have
 *   rejected stays out.
 */
import { findParts, joinTextParts, type MessagePart, nameIn, textOf } from "@triad/protocol";
import type { HistoryShape } from "@triad/protocol/internal";
import { Pace } from "../../../api/views/pace.ts";
import { readChatMessage } from "../../../rules/state/features/chats/chat-store.ts";
import type { EventRecord } from "../../../rules/state/records/event-record.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import { hasInputGuardrails } from "../../../rules/state/store/guardrail-state.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import { removeNotices } from "../../chats/regenerated.ts";
import type { StoredChat } from "../stored/stored-chat.ts";
import { readUiMessage, type SentMessage } from "../ui-messages.ts";
import { type ChatEvents, readMessages } from "./chat-events.ts";
import { compareOnce } from "./compared-answers.ts";
import type { KnownMessage, RoutePosition } from "./known-messages.ts";
import { createPiece, type Piece, type Wanted } from "./pieces.ts";
import {
  condense,
  getCallId,
  hasAllThoughts,
  hasEnded,
  isCall,
  isSameAnswer,
  isSameCall,
  isUnmade,
  type Part,
  type RecordedAnswer,
  readRecordedAnswer,
  readText,
  readThoughts,
} from "./recorded-answer.ts";

/**
 * A user's message and the messages that follow it. The first exchange may have no user message.
 */
interface Exchange {
  readonly message?: SentMessage;
  /** Set if `message` has opened a task: that task, and whether the message is unchanged. */
  readonly known?: KnownMessage | undefined;
  /** The assistant's messages, and the answers that the user has typed between them. */
  readonly rest: SentMessage[];
  /** How many of `rest` are unchanged typed answers to the task's questions. */
  replies: number;
}

/** One recorded model response with its tool calls and their results. */
interface Round {
  readonly event: EventRecord;
  readonly text: string;
  readonly calls: readonly Extract<MessagePart, { type: "tool-call" }>[];
  readonly results: readonly Extract<MessagePart, { type: "tool-result" }>[];
}

export class WantedHistory {
  readonly warnings: string[] = [];
  private readonly items: Wanted[] = [];
  /**
   * The events of consecutive unchanged exchanges. They are sorted by `seq` before they are added,
   * because the events of a task that has waited lie between those of later tasks.
   */
  private pendingEvents: EventRecord[] = [];
  private pendingPosition = 0;
  /** The tasks whose user message, and those whose answer, the route's history still has. */
  private readonly includedTasks = { message: new Set<string>(), answer: new Set<string>() };
  private readonly answers = new Map<string, Promise<RecordedAnswer>>();
  private allCalls: Map<string, Part> | undefined;
  private readonly addedCallIds = new Set<string>();
  /** The calls in the answers that belong to no known message. */
  private readonly otherCallIds = new Set<string>();
  private readonly ports: AdapterPorts;
  private readonly chat: StoredChat;
  private readonly events: ChatEvents;
  private readonly pace = new Pace();

  constructor(ports: AdapterPorts, chat: StoredChat, events: ChatEvents) {
    this.ports = ports;
    this.chat = chat;
    this.events = events;
  }

  /** @param messages the route's messages, without the new one */
  async collect(
    messages: readonly SentMessage[],
    { known, after }: RoutePosition,
  ): Promise<readonly Wanted[]> {
    const exchanges = groupExchanges(messages, known);
    for (const [index, exchange] of exchanges.entries()) {
      const next = exchanges[index + 1];
      const taskBeforeNextExchange =
        next === undefined ? after : next.known && this.chat.parentOf(next.known.task);
      await this.addExchange(exchange, taskBeforeNextExchange, after);
      if (this.pace.shouldYield()) await this.pace.yield();
    }
    this.flushEvents();
    return this.items;
  }

  /**
   * Which of the task's user message and answer the route has dropped or changed. Call `collect`
   * first.
   */
  listRemoved(task: string): HistoryShape["tasks"][number]["removed"] {
    return (["message", "answer"] as const).filter((what) => !this.includedTasks[what].has(task));
  }

  /**
   * Finds the oldest note about a task that has not completed, and whose calls the route has passed
   * without its message. That note may say that they were undone. Call `collect` first.
   */
  async findCorrectingNote(): Promise<EventRecord | undefined> {
    if (this.otherCallIds.size === 0) return undefined;
    for (const note of this.events.notes) {
      const task = this.ports.state.task(note.task);
      if (task === undefined || task.status === "completed") continue;
      const { calls } = await this.readAnswer(task.id);
      if ([...calls.keys()].some((id) => this.otherCallIds.has(id))) return note;
      if (this.pace.shouldYield()) await this.pace.yield();
    }
    return undefined;
  }

  /**
   * Adds the user's message, then its task's answer, then any further assistant messages.
   * @param taskBeforeNextExchange the route may have dropped this task's user message and kept its
   * answer, which then appears at the end of this exchange
   * @param lastTask the task that the request's new message will follow
   */
  private async addExchange(
    { message, known, rest, replies }: Exchange,
    taskBeforeNextExchange: TaskRecord | undefined,
    lastTask: TaskRecord | undefined,
  ): Promise<void> {
    const remainingMessages = [...rest];
    if (known === undefined) {
      if (message !== undefined) this.addUserMessage(message);
    } else {
      const { task, isSame } = known;
      const answer = await this.dropChangedDenials(task, takeAnswer(remainingMessages, replies));
      const taskEvents = this.events.byTask.get(task.id);
      const isPending = task.phase !== "ended" && task.conversation === lastTask?.conversation;
      // An unchanged message is replaced by its events. If it has none, it is imported, unless its
      // task is still open and will write them, or a guardrail has rejected it (rule H4).
      if (isSame) this.includedTasks.message.add(task.id);
      if (isSame && isPending && taskEvents === undefined) this.includedTasks.answer.add(task.id);
      if (isSame && taskEvents?.message[0]?.type === "opened")
        this.addEvents(task, taskEvents.message);
      else if (!isSame || !(isPending || task.refusal === "input"))
        this.addUserMessage(message as SentMessage, taskEvents?.message[0]);

      const hasAllReplies =
        replies === (readChatMessage(this.ports.state, task.id).replies?.length ?? 0);
      const isAdded = hasAllReplies && (await this.addUnchanged(task, answer));
      if (!isAdded && task.refusal !== "input") await this.addChangedAnswer(task, answer);
    }
    for (const other of remainingMessages) {
      const mayBeAnswer =
        other === remainingMessages.at(-1) &&
        taskBeforeNextExchange !== undefined &&
        !this.includedTasks.answer.has(taskBeforeNextExchange.id) &&
        taskBeforeNextExchange.status === "completed";
      if (!(mayBeAnswer && (await this.addUnchanged(taskBeforeNextExchange, [other]))))
        await this.addOtherAnswer(other);
    }
  }

  /**
   * Drops the denied calls whose reason was changed, because the reason is part of the result (rule
   * H3). With guardrails, nothing is dropped: their verdict on the reason stands, whatever is sent.
   */
  private async dropChangedDenials(
    task: TaskRecord,
    answer: readonly SentMessage[],
  ): Promise<readonly SentMessage[]> {
    const denials = answer
      .flatMap(({ parts }) => parts)
      .filter(({ state, approval }) => state === "output-denied" && approval?.reason);
    if (denials.length === 0 || hasInputGuardrails(this.ports.state)) return answer;
    const rounds = await this.readRounds(this.events.byTask.get(task.id)?.answer ?? []);
    const results = rounds.flatMap((round) => round.results);
    const changed = denials.filter((call) => {
      const result = results.find(({ toolCallId }) => toolCallId === getCallId(call));
      const reason = normalizeForSearch(call.approval?.reason);
      return result !== undefined && !normalizeForSearch(result.output).includes(reason);
    });
    for (const call of changed) this.checkCall(call, undefined);
    return answer.map((message) => ({
      ...message,
      parts: message.parts.filter((part) => !changed.includes(part)),
    }));
  }

  /**
   * Adds the recorded events of an unchanged answer (rule H1). Returns false, and adds nothing, if
   * the answer was changed.
   */
  private async addUnchanged(task: TaskRecord, answer: readonly SentMessage[]): Promise<boolean> {
    const events = this.events.byTask.get(task.id)?.answer;
    if (events === undefined) return false;
    const parts = answer.flatMap(({ role, parts }) => (role === "assistant" ? parts : []));
    const sent = { parts, lastEvent: events.at(-1)?.id };
    const unchanged = await compareOnce(this.ports, task, sent, async () => {
      const recorded = await this.readAnswer(task.id);
      if (!isSameAnswer(parts, recorded, task)) return undefined;
      // If the agent stopped at a tool call, the task's output only repeats that call's result, and
      // the chat UI has not shown it as text.
      const isHiddenStep = (event: EventRecord): boolean =>
        event.type === "step" &&
        event.step === task.steps &&
        task.status === "completed" &&
        !recorded.text.includes(condense(event.text));
      const hiddenEventIndexes = events.flatMap((event, at) => (isHiddenStep(event) ? at : []));
      return { calls: [...recorded.calls.keys()], unsaid: hiddenEventIndexes };
    });
    if (unchanged === undefined) return false;
    for (const id of unchanged.calls) this.addedCallIds.add(id);
    this.includedTasks.answer.add(task.id);
    this.addEvents(
      task,
      events.filter((_, at) => !unchanged.unsaid.includes(at)),
    );
    return true;
  }

  /** Adds the unchanged rounds of a changed answer, and imports the rest (rules H2 and H3). */
  private async addChangedAnswer(task: TaskRecord, answer: readonly SentMessage[]): Promise<void> {
    if (answer.length === 0) return;
    const recorded = await this.readAnswer(task.id);
    const { answer: events = [] } = this.events.byTask.get(task.id) ?? {};
    const parts = answer.flatMap((message) => message.parts);
    const unchangedCallIds = new Set(
      parts
        .filter((part) => isCall(part) && this.checkCall(part, recorded.calls.get(getCallId(part))))
        .map(getCallId),
    );
    const rounds = unchangedCallIds.size === 0 ? [] : await this.readRounds(events);
    const texts = new Set(parts.map((part) => readText([part])));
    // The recorded events would bring back the reasoning that the route has removed.
    const keepsEvents = hasAllThoughts(parts, recorded.thoughts);
    if (!keepsEvents && readThoughts(parts) !== "")
      this.warnings.push(
        `the reasoning of the answer ${JSON.stringify(answer[0]?.id)} was changed, so the model does not get it`,
      );
    const intactRounds = rounds.filter(
      ({ calls, text }) =>
        keepsEvents &&
        calls.every(({ toolCallId }) => unchangedCallIds.has(toolCallId)) &&
        texts.has(text),
    );
    const finalEvents = task.status === "completed" ? events.slice(-2) : [];
    const output =
      finalEvents[0]?.type === "step"
        ? condense(joinTextParts(await readMessages(this.ports, finalEvents[0])))
        : undefined;
    if (output !== undefined && readText(parts).includes(output))
      this.includedTasks.answer.add(task.id);

    // Each part is taken from the record if possible. A call brings its whole round if that is
    // intact, so the round's text is skipped. The task's output brings its final events. Any other
    // text or file is imported.
    const roundTexts = intactRounds.map(({ text }) => text);
    for (const message of answer) {
      if (message.role === "user") this.addUserMessage(message);
      else
        for (const part of this.splitAnswer(message)) {
          const text = readText([part]);
          if (isCall(part)) {
            const id = getCallId(part);
            const round = rounds.find(({ calls }) =>
              calls.some(({ toolCallId }) => toolCallId === id),
            );
            if (unchangedCallIds.has(id))
              this.addRecordedCall(message, recorded.calls.get(id) as Part, round, intactRounds);
          } else if (roundTexts.includes(text)) roundTexts.splice(roundTexts.indexOf(text), 1);
          else if (keepsEvents && text === output && finalEvents.length > 0)
            this.add(...finalEvents.splice(0));
          else
            this.add(createPiece(message, [part], { needsCheck: !recorded.text.includes(text) }));
        }
    }
  }

  private addRecordedCall(
    message: SentMessage,
    call: Part,
    round?: Round,
    intactRounds: readonly Round[] = [],
  ): void {
    const id = getCallId(call);
    // Skips a call that is still open, because the conversation gets a separate note about it.
    if (this.addedCallIds.has(id) || !hasEnded(call)) return;
    this.addedCallIds.add(id);
    if (round !== undefined && intactRounds.includes(round)) {
      for (const { toolCallId } of round.calls) this.addedCallIds.add(toolCallId);
      this.add(round.event);
      return;
    }
    // The model gets the result that it has read before: the error's message, or the output of
    // `toModelOutput`.
    const { type, value = null } =
      round?.results.find(({ toolCallId }) => toolCallId === id)?.output ?? {};
    const resultFields = type?.startsWith("error")
      ? { state: "output-error", errorText: textOf(value) }
      : { state: "output-available", output: value };
    this.add(createPiece(message, [type === undefined ? call : { ...call, ...resultFields }]));
  }

  /**
   * Adds an assistant message that belongs to no known task. It may be from before the application
   * used Triad, the route may have written it, or its user message may be missing.
   */
  private async addOtherAnswer(message: SentMessage): Promise<void> {
    for (const part of this.splitAnswer(message)) {
      if (isCall(part)) this.otherCallIds.add(getCallId(part));
      const piece = createPiece(message, [part], { needsCheck: !isCall(part) });
      const isNewCall = isCall(part) && !this.events.byKey.has(piece.key);
      const recorded = isNewCall ? (await this.readAllCalls()).get(getCallId(part)) : undefined;
      if (recorded === undefined) this.add(piece);
      else if (this.checkCall(part, recorded)) this.addRecordedCall(message, recorded);
    }
  }

  /** @param first the event of the message as it first arrived, whose files are stored */
  private addUserMessage(message: SentMessage, first?: EventRecord): void {
    const findStored = (part: Part): Piece["files"] => {
      const [sent] = readUiMessage({ ...message, parts: [part] }).files ?? [];
      return first?.files?.filter(({ id }) => nameIn(id) === sent?.hash) ?? [];
    };
    const files = message.parts.flatMap(findStored);
    const parts = message.parts.filter((part) =>
      part.type === "file" ? findStored(part).length === 0 : readText([part]) !== "",
    );
    if (parts.length + files.length > 0)
      this.add(createPiece(message, parts, { needsCheck: true, files }));
  }

  /** Splits an answer into its calls, files and texts. Neighbouring texts are joined. */
  private splitAnswer({ parts }: SentMessage): readonly Part[] {
    const split: Part[] = [];
    for (const part of parts) {
      if (isCall(part) || part.type === "file") split.push(part);
      if (readText([part]) === "") continue;
      const before = split.at(-1)?.type === "text" ? `${split.pop()?.text}\n\n` : "";
      split.push({ type: "text", text: before + removeNotices(part.text ?? "") });
    }
    return split;
  }

  /** Whether a call is as Triad has recorded it. If it was changed, adds a warning (rule H3). */
  private checkCall(sent: Part, recorded: Part | undefined): boolean {
    if (isSameCall(sent, recorded)) return true;
    if (isUnmade(sent)) return false;
    this.warnings.push(
      `the call ${JSON.stringify(sent.toolCallId)} is not as Triad has recorded it, so the model does not get it`,
    );
    return false;
  }

  private addEvents({ place }: TaskRecord, events: readonly EventRecord[]): void {
    if (place < this.pendingPosition) this.flushEvents();
    this.pendingPosition = place;
    for (const event of events) this.pendingEvents.push(event);
  }

  private add(...items: readonly Wanted[]): void {
    this.flushEvents();
    this.items.push(...items);
  }

  private flushEvents(): void {
    for (const event of this.pendingEvents.sort((a, b) => a.seq - b.seq)) this.items.push(event);
    this.pendingEvents = [];
  }

  private readAnswer(task: string): Promise<RecordedAnswer> {
    const answer = this.answers.get(task) ?? readRecordedAnswer(this.ports, task);
    this.answers.set(task, answer);
    return answer;
  }

  private async readAllCalls(): Promise<ReadonlyMap<string, Part>> {
    if (this.allCalls !== undefined) return this.allCalls;
    this.allCalls = new Map();
    for (const task of this.chat.tasks()) {
      if (!this.chat.shows(task)) continue;
      for (const [id, call] of (await this.readAnswer(task.id)).calls) this.allCalls.set(id, call);
      if (this.pace.shouldYield()) await this.pace.yield();
    }
    return this.allCalls;
  }

  /** Returns the rounds in which the agent's tools have run. */
  private async readRounds(events: readonly EventRecord[]): Promise<readonly Round[]> {
    const rounds: Round[] = [];
    for (const event of events.filter(({ type }) => type === "round")) {
      const messages = await readMessages(this.ports, event);
      if (!messages.some(({ role }) => role === "tool")) continue;
      rounds.push({
        event,
        text: condense(joinTextParts(messages)),
        calls: findParts(messages, "tool-call"),
        results: findParts(messages, "tool-result"),
      });
    }
    return rounds;
  }
}

/** Without white space and quotes, because a result may quote a text. */
const normalizeForSearch = (value: unknown): string =>
  JSON.stringify(value).replaceAll(/\\[nrt]?|["\s]/g, "");

function groupExchanges(
  messages: readonly SentMessage[],
  known: RoutePosition["known"],
): readonly Exchange[] {
  const exchanges: Exchange[] = [{ rest: [], replies: 0 }];
  for (const [at, message] of messages.entries()) {
    const [last, match] = [exchanges.at(-1) as Exchange, known[at]];
    const isReply = match?.isReply && match.isSame && match.task.id === last.known?.task.id;
    if (isReply) last.replies++;
    if (isReply || message.role === "assistant") last.rest.push(message);
    else if (message.role === "user")
      exchanges.push({ message, known: match?.isReply ? undefined : match, rest: [], replies: 0 });
  }
  return exchanges;
}

/**
 * Takes the messages of the task's answer out of the list. A page that has resumed an answer under
 * a new id has it twice, and the later one counts.
 */
function takeAnswer(rest: SentMessage[], replies: number): readonly SentMessage[] {
  if (replies > 0) return rest.splice(0);
  const isResumed = ([first, next]: readonly SentMessage[]): boolean => {
    if (first === undefined || next === undefined) return false;
    const ids = new Set(next.parts.map(getCallId));
    return (
      readText(next.parts).startsWith(readText(first.parts)) &&
      first.parts.filter(isCall).every((call) => ids.has(getCallId(call)))
    );
  };
  while (isResumed(rest)) rest.shift();
  return rest.splice(0, 1);
}
