/**
 * One story while it is played: its world, its tasks, and what its people have done.
 *
 * No rule depends on the speed of the machine. A play waits for conditions, and gives up only if
 * nothing at all happens for a long time.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import type { TriadClient } from "triad/client";
import type { Message, Story } from "./script/story.ts";
import { type Question, TaskList } from "./task-list.ts";
import { type Moment, type Rule, Stuck, type Trace } from "./trace.ts";
import { AGENTS } from "./world/contract.ts";
import { World } from "./world/world.ts";

export const USER = "ada";
export const CHAT = "chat";
export const PATIENCE_MS = Number(process.env["PATIENCE"] ?? 120) * 1_000;
const TRACE_LINES_MAX = 800;
const PAUSE_MIN_MS = 40;
const PAUSE_MAX_MS = 1_500;

/** How the people of a story reach their space. */
export interface Access {
  readonly space: string;
  readonly urls: readonly string[];
  readonly token: string;
  readonly client: TriadClient;
}

export class Play {
  readonly story: Story;
  readonly access: Access;
  readonly client: TriadClient;
  readonly trace: Trace;
  readonly world: World;
  readonly tasks: TaskList;
  /** Each yes of a person. A typed one names no tool, and may answer any one question. */
  readonly consents: { readonly tool?: string; readonly at: Moment }[] = [];
  /** The price or the arguments that each yes was for. A typed one may be for any. */
  readonly agreedTerms: { readonly tool?: string; readonly terms?: string; readonly at: Moment }[] =
    [];
  /** The questions of the code that the staff has answered, in the order of the answers. */
  readonly staffAnswers: Question[] = [];
  /** By task, for those that were submitted through the API. */
  readonly messages = new Map<string, Message>();
  readonly retried = new Set<string>();
  /** The questions whether a call has happened. */
  readonly doubts: Question[] = [];
  /** The stops for changed code that an operator has read. */
  readonly stops: Question[] = [];
  /** At these moments, each task had ended or was waiting. */
  readonly quietMoments: Moment[] = [];
  /** The tasks that somebody has cancelled in time. */
  readonly cancelled = new Set<string>();
  /** The user has asked to delete the chat. */
  isDeleting = false;

  constructor(story: Story, access: Access, trace: Trace) {
    this.story = story;
    this.access = access;
    this.client = access.client;
    this.trace = trace;
    this.world = new World(story, trace);
    this.tasks = new TaskList(
      access.client,
      trace,
      access.urls.length > 1,
      story.isTemporary && USER,
    );
  }

  /** The agent that gets the messages. Undefined for the team's entry. */
  get agent(): string | undefined {
    return this.story.place && AGENTS[this.story.place];
  }

  /** A person says yes to this text. If it names several prices, that is for the last one. */
  notePrice(seen: string, at: Moment): void {
    const [, terms, tool] = [...seen.matchAll(/Pay (\d+ euros) for (pay\d+)/g)].at(-1) ?? [];
    if (terms && tool) this.agreedTerms.push({ tool, terms, at });
  }

  isInEnsemble(task: string): boolean {
    return this.messages.get(this.tasks.findRoot(task))?.ensemble !== undefined;
  }

  wasRetried(task: string): boolean {
    const root = this.tasks.findRoot(task);
    const owner = this.tasks.known.get(root)?.startedBy?.task;
    // The retry of an owner resumes its background tasks.
    if (owner !== undefined && this.wasRetried(owner)) return true;
    return [...this.retried].some((retried) => this.tasks.findRoot(retried) === root);
  }

  /** Lets the world respond until its `at`-th request from now arrives, or until all is quiet. */
  async advance(at: number = Number.POSITIVE_INFINITY): Promise<void> {
    const { tasks, trace } = this;
    const { gate } = this.world;
    gate.allow(at - 1);
    let seenAt: Moment | undefined;
    await this.waitUntil("progress/hangs", async () => {
      // While the world gets requests, a list of the tasks would only cost time.
      const isBusy = seenAt !== trace.now && !gate.isHolding;
      if (!isBusy) await tasks.refresh();
      seenAt = trace.now;
      return !isBusy && (gate.isHolding || tasks.isQuiet);
    });
    if (!gate.isHolding) this.quietMoments.push(trace.now);
    gate.allow(0);
  }

  /** Notes an error as a violation, so that the checks after it still run. */
  async catchFailure(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (error instanceof Stuck) this.trace.fail(error.rule, error.message);
      else this.trace.fail("progress/request-fails", inspect(error));
    }
  }

  /** @param rule is broken if the condition never holds */
  async waitUntil(rule: Rule, holds: () => boolean | Promise<boolean>): Promise<void> {
    const { trace, tasks } = this;
    // A sum of pauses, so that a stall of this process does not count.
    let idleMs = 0;
    let seenAt = trace.now;
    while (!(await holds())) {
      if (trace.now > seenAt) idleMs = 0;
      seenAt = trace.now;
      if (idleMs > PATIENCE_MS || trace.now > TRACE_LINES_MAX)
        throw new Stuck(rule, tasks.open.map((row) => tasks.describe(row)).join("; "));
      const pauseMs = Math.min(PAUSE_MAX_MS, PAUSE_MIN_MS + idleMs);
      await sleep(pauseMs);
      idleMs += pauseMs;
    }
  }
}
