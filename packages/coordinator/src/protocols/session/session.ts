/**
 * A session is how a protocol adapter opens, reads, answers and cancels tasks for one caller. The
 * caller's permissions (`Right`), tenant (`space`) and ownership are checked here, so that no
 * adapter needs access rules of its own.
 */
import {
  type AnyPart,
  type ClientProtocol,
  encodeCanonical,
  isId,
  type Json,
  type RequestSender,
  type Right,
  type TeamManifest,
  TriadError,
} from "@triad/protocol";
import { type Answerer, refuseAnswerer } from "../../api/access/answer-rights.ts";
import { authorizeRequest, mayAsk } from "../../api/access/chat-rules.ts";
import { allows, type Caller } from "../../api/access/guard.ts";
import { idOf, reached, reaches } from "../../api/access/owners.ts";
import { scopeConversation } from "../../api/http/access-check.ts";
import { contextOfCaller } from "../../api/http/context-header.ts";
import { quoted } from "../../api/http/problems.ts";
import { wordOf } from "../../api/http/routes/effect-routes.ts";
import type { AdapterCall } from "../../api/http/routes/protocol-routes.ts";
import { effectBodySchema } from "../../api/http/shapes/requests.ts";
import { submitRefusal } from "../../api/http/submit-check.ts";
import type { SubmitRequest } from "../../api/requests/api.ts";
import type { SubmitOptions } from "../../api/requests/commands.ts";
import { loadQuestion } from "../../leader/questions/whole-question.ts";
import { listCapableAgents } from "../../rules/state/learning/candidates.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import { chooseVersion } from "../../rules/state/store/version-choice.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import { identifyOwner } from "../chats/chat-request.ts";
import { listOpenQuestions, type Question, toQuestion } from "../parts/questions.ts";
import { followTaskParts } from "../parts/task-parts.ts";

/** A snapshot of a task. */
export interface TaskProgress {
  readonly task: TaskRecord;
  /** The first open question. */
  readonly question: Question | undefined;
  /** Set only if the task has completed. */
  readonly output: string | undefined;
}

/** What a chat adds to the request of a task. */
interface ChatExtras
  extends Pick<SubmitOptions, "history" | "isChat" | "hasPage" | "imported" | "chatAgent"> {
  /** Facts from the application's server. Unlike a request's, the permission `chat` allows them. */
  readonly serverFacts?: SubmitRequest["facts"];
}

export interface ShownAgent {
  readonly name: string;
  readonly description: string | undefined;
  readonly skills: readonly string[];
  readonly examples: readonly string[];
}

/** Models read these lists, so they stay short. */
export const AGENTS_SHOWN = 50;
const EXAMPLES_SHOWN = 3;

/** For work after a client has left. Somebody may have deleted its task by then. */
async function unlessDeleted(work: Promise<unknown>): Promise<void> {
  try {
    await work;
  } catch (error) {
    if (!(error instanceof TriadError && error.code === "TRIAD_TASK_NOT_FOUND")) throw error;
  }
}

export class Session {
  readonly ports: AdapterPorts;
  readonly caller: Caller;

  constructor(ports: AdapterPorts, caller: Caller) {
    this.ports = ports;
    this.caller = caller;
  }

  /** A digest of the content and the caller, so two API keys never get the same one. */
  digest(...content: readonly unknown[]): string {
    return this.ports.sha256(
      encodeCanonical([
        this.caller.who,
        this.caller.space,
        ...this.person(),
        JSON.stringify(content),
      ]),
    );
  }

  /**
   * A digest that stays the same with another API key. Use it for content that names a task or a
   * conversation, and so can't collide with another caller's.
   */
  sharedDigest(...content: readonly unknown[]): string {
    return this.ports.sha256(
      encodeCanonical([identifyOwner(this.caller), ...this.person(), JSON.stringify(content)]),
    );
  }

  private person(): readonly string[] {
    return this.caller.user === undefined ? [] : [this.caller.user];
  }

  /** Whether the caller has the permission. An end user may always read what they own. */
  may(right: Right): boolean {
    return allows(this.caller, right) || (right === "read" && this.caller.user !== undefined);
  }

  needs(right: Right, what: string): void {
    if (!this.may(right))
      throw new TriadError(
        "TRIAD_FORBIDDEN",
        `${what} needs the permission "${right}", which ${this.caller.who} lacks.`,
        { right },
      );
  }

  /** The settings of the team's version that runs this task, or else of the current version. */
  team(task?: TaskRecord): Pick<TeamManifest, "description" | "cancelOnDisconnect"> {
    const { state } = this.ports;
    const taskVersion =
      task === undefined ? undefined : state.version(chooseVersion(state, task) ?? "");
    return (taskVersion ?? state.version(state.rollout()?.current ?? ""))?.team ?? {};
  }

  /**
   * The agents to list. A tenant's callers and end users see only names and descriptions.
   * @param only the one agent that is wanted
   */
  agents(only?: string): readonly ShownAgent[] {
    const { state } = this.ports;
    if (!this.may("read")) return [];
    const names = listCapableAgents(state, [], "user").filter(
      (name) => name === (only ?? name) && mayAsk(this.caller, name),
    );
    const seesAll = this.caller.space === "" && this.caller.user === undefined;
    return names.slice(0, AGENTS_SHOWN).map((name) => {
      const manifest = state.agent(name)?.manifest;
      const { capabilities = {}, examples = [] } = (seesAll ? manifest : undefined) ?? {};
      return {
        name,
        description: manifest?.description,
        skills: Object.keys(capabilities),
        examples: examples.slice(0, EXAMPLES_SHOWN),
      };
    });
  }

  /**
   * Opens a task, with the checks of POST /v1/tasks. Returns its id once this coordinator has it
   * too.
   * @param request the adapter makes its `observations`, so it must check their speakers
   *   (`checkSpeakers`)
   */
  async open(
    request: SubmitRequest,
    sender?: RequestSender,
    { serverFacts, ...fromChat }: ChatExtras = {},
  ): Promise<string> {
    const { commands, reads, state } = this.ports;
    const facts = serverFacts === undefined ? {} : { facts: serverFacts };
    const refusal = submitRefusal({ ...request, ...facts });
    if (refusal !== undefined) throw refusal;
    this.requireLoadedTeam();
    const { caller } = this;
    const { observations, ...callerFields } = request;
    const authorized = {
      ...authorizeRequest(caller, callerFields),
      ...facts,
      ...(observations === undefined ? {} : { observations }),
    };
    // A chat that began with another API key continues in its conversation, although no user owns
    // that conversation.
    const followed =
      caller.user === undefined || sender?.follows === undefined
        ? undefined
        : state.task(sender.follows);
    const continuesConversation =
      followed !== undefined &&
      followed.conversation === request.conversation &&
      reaches(caller, { task: followed, state });
    const submitOptions = {
      space: caller.space,
      chat: caller.chat,
      ...fromChat,
      traceparent: caller.traceparent,
      ...(sender === undefined ? {} : { sender }),
    };
    const { task, commitIndex } = await commands.submit(
      {
        ...(continuesConversation ? authorized : scopeConversation(caller, authorized)),
        ...contextOfCaller(caller),
      },
      submitOptions,
    );
    await reads.applied(commitIndex);
    return task;
  }

  /**
   * Throws if the team fails to load, because a waiting chat could not show why no answer comes.
   */
  private requireLoadedTeam(): void {
    const loadError = this.ports.readLoadError?.();
    if (loadError === undefined) return;
    const message = `The team does not load. Fix this, save the file, and send the message again: ${loadError}`;
    throw new TriadError("TRIAD_TEAM_NOT_LOADED", message);
  }

  /** Records the task under the digest, so that every coordinator can find it. */
  async note(digest: string, task: string): Promise<void> {
    await this.ports.commands.write({ type: "NoteRequest", digest, task, isLeft: false });
  }

  /**
   * Records that the connection broke before the answer was complete, so that the next equal
   * request gets the same task.
   */
  async left(digest: string, task: string): Promise<void> {
    await unlessDeleted(
      this.ports.commands.write({ type: "NoteRequest", digest, task, isLeft: true }),
    );
  }

  /**
   * Cancels the task of a client that has closed its connection, if the team wants that. A
   * coordinator that stops cancels nothing.
   */
  async cancelIfLeft(
    { hasLeft }: Pick<AdapterCall, "hasLeft">,
    protocol: ClientProtocol,
    task: string,
  ): Promise<void> {
    if (
      hasLeft() &&
      this.team(this.ports.state.task(task)).cancelOnDisconnect?.includes(protocol) === true
    )
      await unlessDeleted(this.cancel(task));
  }

  /** The task that a request names. @throws TriadError TRIAD_TASK_NOT_FOUND */
  async find(name: string): Promise<TaskRecord> {
    this.needs("read", "Following a task");
    if (!isId(name)) throw new TriadError("TRIAD_TASK_NOT_FOUND", `no task ${quoted(name)}`);
    const { state, reads } = this.ports;
    return reached(state, this.caller, (await reads.current()).found(idOf(this.caller, name)));
  }

  async standing(id: string): Promise<TaskProgress> {
    const { reads, state, readBody } = this.ports;
    const task = reads.found(id);
    const [first] = listOpenQuestions(state, task);
    const effect = first && state.effect(first.task, first.asked, first.member, first.n);
    const question =
      first &&
      effect &&
      toQuestion({ ...first, step: first.asked }, await loadQuestion(effect, readBody));
    const output = task.status === "completed" ? (task.output ?? "") : undefined;
    return { task, question, output: typeof output === "object" ? await readBody(output) : output };
  }

  /** The parts until the task ends or waits for a person. */
  async *follow(id: string, signal: AbortSignal): AsyncGenerator<AnyPart, void> {
    for await (const part of followTaskParts(id, this.ports, signal)) {
      if (part.type === "waits" || part.type === "end") return;
      yield part;
    }
  }

  /** @param by the user whom the request names */
  mayAnswer({ task, asked: step, member, n }: Question, by: string | undefined): boolean {
    const { state } = this.ports;
    const rules = state.effect(task, step, member, n)?.answer ?? {};
    return refuseAnswerer(rules, state.task(task)?.user, this.describeAnswerer(by)) === undefined;
  }

  private describeAnswerer(by: string | undefined = this.caller.name): Answerer {
    return { by, fromChat: true, onlyInChat: !allows(this.caller, "answer") };
  }

  /**
   * @param request identifies this answer, so that repeating it changes nothing
   * @returns a complaint, if the answer does not fit. The question then stays open
   */
  async answer(
    question: Question,
    value: Json,
    request: string,
    by?: string,
    expectsMessage = false,
  ): Promise<string | undefined> {
    this.requireLoadedTeam();
    const { task, n, asked: step, member, questionId } = question;
    const target = {
      n,
      step,
      member,
      questionId,
      expectsMessage,
      ...this.describeAnswerer(by),
      ...(by === undefined ? {} : { isUser: true as const }),
    };
    const parsed = effectBodySchema.safeParse(
      typeof value === "string" ? { answer: value } : { done: value },
    );
    if (!parsed.success) return `the answer does not fit: ${parsed.error.issues[0]?.message}`;
    try {
      await this.ports.commands.resolveEffect(
        task,
        target,
        wordOf(parsed.data),
        request,
        this.caller.who,
        contextOfCaller(this.caller).runtimeContext,
      );
    } catch (error) {
      if (error instanceof TriadError && error.code === "TRIAD_ANSWER_INVALID")
        return error.message;
      // Somebody else has answered first. That is no error: the caller sees how the task went on.
      if (!(error instanceof TriadError && error.code === "TRIAD_EFFECT_NOT_WAITING")) throw error;
    }
    return undefined;
  }

  async cancel(id: string): Promise<void> {
    await this.ports.commands.cancel(id, this.caller.who);
  }
}
