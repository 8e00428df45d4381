/** Reads actors. No read joins an actor's queue, or depends on how many messages the actor has had. */
import {
  type ActorList,
  type ActorReply,
  type ActorRow,
  type ActorView,
  ASK_HANDLER,
  decodeActorResult,
  type Json,
  spaceOf,
  TriadError,
} from "@triad/protocol";
import { suggestAgent } from "@triad/protocol/internal";
import { findActor, readActorState } from "../../rules/state/features/actors/addresses.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { ConversationRecord, TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { readAgentManifest } from "../../rules/state/store/version-lookup.ts";
import { countBacklog, listBacklog } from "../../rules/state/tasks/lifecycle/actor-queue.ts";
import { Pace } from "../views/pace.ts";
import { showTimers } from "../views/tasks/actor-address.ts";
import type { ReadBody } from "../views/tasks/step-work.ts";
import { taskRow } from "../views/tasks/task-row.ts";

const ACTORS_LEVEL = 11;
const QUEUE_SHOWN = 10;
/** Cancelled messages leave gaps in a queue, and there may be thousands of them. */
const QUEUE_READ = 200;

export interface Address {
  readonly space: string;
  readonly name: string;
  readonly key: string;
}

export interface ActorQuery {
  /** Undefined for all tenants. */
  readonly space?: string | undefined;
  readonly name?: string;
  readonly user?: string;
  readonly limit: number;
  readonly after?: string;
}

export class ActorReads {
  private readonly state: StateReader;
  private readonly readBody: ReadBody;

  constructor(state: StateReader, readBody: ReadBody) {
    this.state = state;
    this.readBody = readBody;
  }

  /** Returns why no message can be sent to this handler, or undefined. */
  checkHandler(name: string, handler: string): TriadError | undefined {
    const unavailable = this.checkLevel();
    if (unavailable !== undefined) return unavailable;
    const handlers = this.listHandlers(name);
    if (handlers.length === 0) return this.createUnknownError(name);
    // The leader rejects each message to an internal actor, so its handlers need not be disclosed.
    if (handlers.includes(handler) || this.state.agent(name)?.manifest.internal) return undefined;
    const message = `actor "${name}" has no handler ${JSON.stringify(handler.slice(0, 100))}, but only ${handlers.join(", ")}`;
    return new TriadError("TRIAD_BAD_REQUEST", message, { handlers });
  }

  /**
   * Returns undefined for an actor that has no records. One that has them can be read and deleted
   * even after its declaration has left the team.
   * @throws TriadError TRIAD_NOT_AVAILABLE, TRIAD_AGENT_UNKNOWN
   */
  find(address: Address): ConversationRecord | undefined {
    const { space, name } = address;
    this.requireLevel();
    const actor = findActor(this.state, space, address);
    if (actor === undefined && this.listHandlers(name).length === 0)
      throw this.createUnknownError(name);
    return actor;
  }

  view(address: Address): ActorView {
    const { state } = this;
    const actor = this.find(address);
    const queue = actor === undefined ? [] : this.listQueued(actor);
    return {
      ...this.buildRow(address, actor),
      state: readActorState(state, actor),
      queue: queue.map((task) => taskRow(state, task)),
      timers: actor === undefined ? [] : showTimers(state, actor),
    };
  }

  async list({ space, name, user, limit, after = "" }: ActorQuery): Promise<ActorList> {
    this.requireLevel();
    const { state } = this;
    const cursor = keys.allActors + after;
    const ofUser = (user === undefined ? [] : (state.team()?.agents ?? [])).filter(
      (agent) => agent === (name ?? agent) && state.agent(agent)?.manifest.ofUser,
    );
    const listKeys = (tenant: string): readonly string[] => {
      if (user !== undefined) return ofUser.map((agent) => keys.actor(tenant, agent, user)).sort();
      const prefix = name === undefined ? keys.actorsOf(tenant) : keys.actor(tenant, name, "");
      return [...state.first(prefix, limit + 1, cursor > prefix ? cursor : undefined).keys()];
    };

    const actors: ActorRow[] = [];
    const pace = new Pace();
    let last = "";
    for (const tenant of space === undefined ? this.listTenants(after) : [space]) {
      for (const key of listKeys(tenant).filter((one) => one > cursor)) {
        const entry = state.get(key as ReturnType<typeof keys.actor>);
        const actor = entry && state.conversation(entry.conversation);
        if (actor?.actor === undefined) continue;
        if (actors.length === limit) return { actors, next: last.slice(keys.allActors.length) };
        actors.push(this.buildRow({ ...actor.actor, space: spaceOf(actor.id) }, actor));
        last = key;
      }
      if (pace.shouldYield()) await pace.yield();
    }
    return { actors };
  }

  /** The outcome of a message. It is far cheaper than the view of its task. */
  async reply(task: TaskRecord, handler: string): Promise<ActorReply> {
    const { id, conversation, status, output, error, refusal } = task;
    const reply = { task: id, conversation, status, ...(error && { error }) };
    if (status !== "completed" || output === null) return reply;
    const text = typeof output === "string" ? output : await this.readBody(output);
    if (refusal !== undefined) return { ...reply, result: text, refusal };
    const result = decodeActorResult(handler, text) as Json | undefined;
    return result === undefined ? reply : { ...reply, result };
  }

  private buildRow({ space, name, key }: Address, actor: ConversationRecord | undefined): ActorRow {
    const { state } = this;
    const address = { name, key, ...(space !== "" && { space }) };
    if (actor === undefined) return { ...address, queued: 0 };
    const running = actor.busy === null ? undefined : state.task(actor.busy);
    const [timer] = showTimers(state, actor);
    return {
      ...address,
      conversation: actor.id,
      ...(running && { running: taskRow(state, running) }),
      queued: actor.queue.length + countBacklog(actor),
      ...(timer && { nextTimerAt: timer.at }),
    };
  }

  private listQueued(actor: ConversationRecord): readonly TaskRecord[] {
    const { state } = this;
    const opened = Math.min(actor.opened, (actor.backlog ?? actor.opened) + QUEUE_READ);
    const tasks = actor.queue.slice(0, QUEUE_SHOWN).flatMap((id) => state.task(id) ?? []);
    for (const task of listBacklog(state, { ...actor, opened }))
      if (tasks.push(task) >= QUEUE_SHOWN) break;
    return tasks.slice(0, QUEUE_SHOWN);
  }

  /** The tenants that have actors, from that of the cursor on. Each costs one read. */
  private *listTenants(after: string): Generator<string> {
    for (let from = keys.allActors + after; ; ) {
      const [key] = this.state.first(keys.allActors, 1, from).keys();
      if (key === undefined) return;
      const [tenant = ""] = key.slice(keys.allActors.length).split("/", 1);
      yield tenant;
      // Sorts after all keys of the tenant, which are ASCII.
      from = `${keys.actorsOf(tenant)}\x7f`;
    }
  }

  /** During a rollout, a message may go to either version. */
  private listHandlers(name: string): readonly string[] {
    const { current, before } = this.state.rollout() ?? {};
    const handlers = [current, before ?? current].flatMap((version) => {
      const manifest = readAgentManifest(this.state, version, name);
      return manifest?.handlers ?? (manifest?.instructed === undefined ? [] : [ASK_HANDLER]);
    });
    return [...new Set(handlers)];
  }

  private createUnknownError(name: string): TriadError {
    const { state } = this;
    const team = state.team();
    if (team === undefined) return new TriadError("TRIAD_NO_TEAM", "no team is registered yet");
    const names = team.agents.filter((agent) => {
      const manifest = state.agent(agent)?.manifest;
      return manifest?.handlers !== undefined && !manifest.internal;
    });
    const shown = name.slice(0, 100);
    const message = `the team has no actor ${JSON.stringify(shown)}, and no such agent with instructions`;
    return new TriadError("TRIAD_AGENT_UNKNOWN", message + suggestAgent(shown, names));
  }

  private checkLevel(): TriadError | undefined {
    const level = this.state.level();
    if (level >= ACTORS_LEVEL) return undefined;
    const message = `Actors need feature level ${ACTORS_LEVEL}, but the cluster is at level ${level}. See \`triad level\`.`;
    return new TriadError("TRIAD_NOT_AVAILABLE", message);
  }

  private requireLevel(): void {
    const unavailable = this.checkLevel();
    if (unavailable !== undefined) throw unavailable;
  }
}
