/**
 * Implements `turn.call` for a remote agent, over the A2A protocol. The call is made of ordinary
 * effects, so the cluster does not need to know A2A.
 *
 * - R1: The message is sent once. If its response is lost, it is sent again with the same id.
 * - R2: The remote agent does not report when its task has ended. So the step polls the task for a
 *   while, and then sleeps without a worker, for longer each time.
 * - R3: A person's answer is sent only if its question is still open. Otherwise a "yes" could
 *   approve the next question.
 * - R4: The undo that cancels the remote task belongs to an effect of its own. A retry repeats the
 *   effects that were undone, and it must not send the message again.
 */

import { approvalIn, type FactsDelta, type FileView, TriadError, textOf } from "@triad/protocol";
import type { AnsweredBy } from "../authoring/answered-by.ts";
import type { Called } from "../authoring/turn.ts";
import { CLOCK } from "../clock.ts";
import type { ServiceCall } from "../effects/call.ts";
import type { StepJournal } from "../effects/journal/ports.ts";
import type { RemoteAgent, RemoteTask } from "../ports.ts";
import { askPerson, fitQuestion } from "./ask-person.ts";
import { sleep } from "./sleep.ts";

export interface CallPorts {
  /**
   * Facts that the step has not committed yet, and that a called agent gets. They don't identify
   * the call.
   */
  facts?(): FactsDelta | undefined;
  readonly journal: StepJournal;
  /** How many calls to the team's agents this run of the step has made or planned. */
  readonly callCount: { planned: number };
  /** The effects that the step has reached, without calls of agents. */
  countOtherEffects(): number;
  /** Puts the files that a subagent has attached into the workspace. */
  receiveFiles(task: string, files: readonly FileView[]): Promise<void>;
  remote(address: URL, headers: Readonly<Record<string, string>>): Promise<RemoteAgent>;
  signal(): AbortSignal;
  /** Stops the step's clock until the returned function is called. */
  pauseClock(): () => void;
}

export interface RemoteRequest {
  readonly address: URL;
  readonly input: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly id: string | undefined;
  readonly deadlineMs: number | undefined;
  readonly approver: AnsweredBy;
}

/** The remote task as it was at the time `at`. */
type TaskSnapshot = RemoteTask & { readonly at: number };

const WATCH_MS = 30_000;
const POLL_MS_MIN = 25;
const POLL_MS_MAX = 2_000;
/** Each sleep lasts this share of the wait so far. A day of waiting then needs about 60 effects. */
const PAUSE_SHARE = 0.25;
const REASON_LENGTH_MAX = 2_000;

const INPUT_REQUIRED = "input-required";
const OPEN_STATES: ReadonlySet<string> = new Set(["submitted", "working", INPUT_REQUIRED]);

export class RemoteCall {
  private readonly request: RemoteRequest;
  private readonly ports: CallPorts;
  private connection: Promise<RemoteAgent> | undefined;
  /** The ids (`mark`) of the answered questions. A task may go on showing one for a moment. */
  private readonly answeredQuestions = new Set<string>();
  /** The idempotency key of the first message. The ids of all later effects are derived from it. */
  private key = "";
  private effectCount = 0;
  private deadlineAt: number = Number.POSITIVE_INFINITY;

  constructor(request: RemoteRequest, ports: CallPorts) {
    this.request = request;
    this.ports = ports;
  }

  async run(): Promise<Called> {
    const { address, input, id, deadlineMs = Number.POSITIVE_INFINITY } = this.request;
    const call = {
      kind: "message" as const,
      name: "a2a.send",
      input: { to: address.href, input },
      ...(id === undefined ? {} : { id }),
    };
    const initialSnapshot = await this.runEffect(call, async (agent, key) => ({
      key,
      at: CLOCK.wallMs(),
      ...(await agent.send(key, input)),
    })); // R1
    this.key = initialSnapshot.key;
    this.deadlineAt = initialSnapshot.at + deadlineMs;
    const undo = async (): Promise<void> => (await this.connect()).cancel(initialSnapshot.id);
    // This effect does nothing. It only carries the undo (R4).
    if (OPEN_STATES.has(initialSnapshot.state))
      await this.runEffect(
        { ...this.describeNextEffect("poll", "a2a.open", initialSnapshot), undo },
        async () => null,
      ); // R4
    let snapshot: TaskSnapshot = initialSnapshot;
    // The times come from recorded snapshots, so that a replay computes the same sleeps.
    for (let waitingSince = snapshot.at; snapshot.state !== "completed"; ) {
      const last = snapshot;
      if (this.hasNewQuestion(last)) {
        snapshot = await this.relayQuestion(last);
        waitingSince = snapshot.at;
        continue;
      }
      const sleepMs = Math.min(
        Math.max(WATCH_MS, (last.at - waitingSince) * PAUSE_SHARE),
        this.deadlineAt - last.at,
      );
      if (last.at > waitingSince) await sleep(Math.max(1, Math.ceil(sleepMs)), this.ports.journal); // R2
      snapshot = await this.runEffect(this.describeNextEffect("poll", "a2a.wait", last), (agent) =>
        this.watch(agent, last).finally(this.ports.pauseClock()),
      );
    }
    return { output: snapshot.text, facts: {}, agent: address.href, task: snapshot.id, costUsd: 0 };
  }

  private hasNewQuestion({ state, mark }: RemoteTask): boolean {
    return state === INPUT_REQUIRED && !this.answeredQuestions.has(mark);
  }

  /** Passes the remote agent's question on to a person, and sends the answer back. */
  private async relayQuestion(snapshot: TaskSnapshot): Promise<TaskSnapshot> {
    const { journal } = this.ports;
    const call = this.describeNextEffect("message", "a2a.answer", snapshot);
    const limit = Number.isFinite(this.deadlineAt)
      ? { deadline: Math.max(1, this.deadlineAt - snapshot.at), otherwise: null }
      : {};
    const question = fitQuestion(`${this.request.address.host} asks: ${snapshot.text}`);
    // A2A has no message type for approvals. A remote Triad is recognized by its usual wording.
    const isApproval = approvalIn(snapshot.text) !== undefined;
    const answer = await askPerson(
      question,
      { id: call.id, ...limit, ...(isApproval && { answeredBy: this.request.approver }) },
      journal,
      isApproval ? "approval" : "question",
    );
    this.answeredQuestions.add(snapshot.mark);
    return this.runEffect(call, async (agent, key) => {
      const current = await agent.get(snapshot.id);
      // Send the answer only if its question is still open (rule R3).
      const isOpen =
        current.state === INPUT_REQUIRED &&
        this.answeredQuestions.has(current.mark) &&
        CLOCK.wallMs() < this.deadlineAt;
      return {
        ...(isOpen ? await agent.send(key, textOf(answer as never), current) : current),
        at: CLOCK.wallMs(),
      };
    });
  }

  /**
   * Returns when the task has completed or asks, or after WATCH_MS.
   * @throws TriadError TRIAD_CALL_FAILED
   */
  private async watch(agent: RemoteAgent, { id }: RemoteTask): Promise<TaskSnapshot> {
    for (const startedAt = CLOCK.wallMs(); ; ) {
      const watchedMs = CLOCK.wallMs() - startedAt;
      const isLast = watchedMs >= WATCH_MS || CLOCK.wallMs() >= this.deadlineAt;
      // Only the last poll may fail the call, because the agent may be restarting.
      const task = await agent
        .get(id)
        .catch((error: unknown) => (isLast ? Promise.reject(error) : undefined));
      if (task !== undefined) await this.throwIfFailedOrLate(agent, task);
      if (task !== undefined && (isLast || task.state === "completed" || this.hasNewQuestion(task)))
        return { ...task, at: CLOCK.wallMs() };
      await CLOCK.sleep(Math.min(POLL_MS_MAX, POLL_MS_MIN + watchedMs * PAUSE_SHARE), {
        signal: this.ports.signal(),
      });
    }
  }

  private async throwIfFailedOrLate(
    agent: RemoteAgent,
    { id, state, text }: RemoteTask,
  ): Promise<void> {
    if (state === "completed" || (OPEN_STATES.has(state) && CLOCK.wallMs() < this.deadlineAt))
      return;
    if (OPEN_STATES.has(state)) await agent.cancel(id);
    const reason =
      CLOCK.wallMs() >= this.deadlineAt
        ? "has missed its deadline"
        : `has the state ${state}: ${text.slice(0, REASON_LENGTH_MAX)}`;
    const { href } = this.request.address;
    throw new TriadError("TRIAD_CALL_FAILED", `task ${id} of the agent at ${href} ${reason}`, {
      agent: href,
      task: id,
    });
  }

  private describeNextEffect(
    kind: "poll" | "message",
    name: string,
    { id: task }: RemoteTask,
  ): ServiceCall & { readonly id: string } {
    return {
      kind,
      name,
      input: { to: this.request.address.href, task },
      id: `${this.key} ${++this.effectCount}`,
    };
  }

  private runEffect<T>(
    call: ServiceCall,
    run: (agent: RemoteAgent, key: string) => Promise<T>,
  ): Promise<T> {
    const { address, deadlineMs = Number.POSITIVE_INFINITY } = this.request;
    const until = Math.min(this.deadlineAt, CLOCK.wallMs() + deadlineMs);
    const remote = { address: address.href, until };
    return this.ports.journal.run({ ...call, remote }, async (key) =>
      run(await this.connect(), key),
    ) as Promise<T>;
  }

  private connect(): Promise<RemoteAgent> {
    this.connection ??= this.ports.remote(this.request.address, this.request.headers);
    return this.connection;
  }
}
