/**
 * Paces the tasks that wait for an unavailable service, so that they don't all retry at once. They
 * wait in one line for each service. Who waits follows from the state. The pace is in the leader's
 * memory, and a new leader begins with the slowest.
 *
 * - L1: While a service is unavailable, one task a second probes it, however many wait.
 * - L2: Each answer of the service lets a few more go on, as in the slow start of TCP. So a service
 *   that is only half back gets little, and a request that always fails holds up no others.
 */
import { isKeyService } from "@triad/protocol/internal";
import type { OutageWait } from "../../rules/state/records/outage-records.ts";

const PROBES_PER_SECOND = 1;
const STARTS_PER_ANSWER = 4;
/** A service that is back gets this many starts a second, or this share of its line if more. */
const RETURNS_PER_SECOND = 25;
const RETURNING_SHARE = 0.1;
/** Starts that a late pass of the leader has missed are made up for this long. */
const BURST_SECONDS = 0.25;

interface OutageLine {
  readonly tasks: Set<string>;
  latest: OutageWait;
  since: number;
  /** The starts that answers have earned (L2). */
  earned: number;
  /** A token bucket of starts, and when it was last filled. */
  allowance: number;
  filledAt: number;
  hasHeldBack: boolean;
}

export interface LineSummary
  extends Pick<OutageWait, "kind" | "services" | "reason" | "since" | "needsOperator"> {
  readonly tasks: number;
}

export class OutageLines {
  /** By the services that their tasks wait for. */
  private readonly lines = new Map<string, OutageLine>();
  /** Task → the key of its line. */
  private readonly lineNames = new Map<string, string>();

  get size(): number {
    return this.lineNames.size;
  }

  /** The tasks that only an operator can help. */
  get sizeForOperator(): number {
    return this.summaries.reduce((sum, line) => sum + (line.needsOperator ? line.tasks : 0), 0);
  }

  /** The tasks that wait for a service to come back. */
  get sizeForService(): number {
    return this.summaries.reduce((sum, line) => sum + (line.needsOperator ? 0 : line.tasks), 0);
  }

  /** The longest line first. The rate limit of a customer's key is no outage. */
  get summaries(): readonly LineSummary[] {
    return [...this.lines.values()]
      .filter(({ latest }) => !latest.services.every(isKeyService))
      .map(({ latest: { kind, services, reason, needsOperator }, since, tasks }) => ({
        kind,
        services,
        reason,
        ...(needsOperator && { needsOperator }),
        since,
        tasks: tasks.size,
      }))
      .sort((a, b) => b.tasks - a.tasks);
  }

  /** Whether tasks wait for the service, and it has not answered since. */
  isUnavailable(service: string): boolean {
    return [...this.lines.values()].some(
      ({ latest, earned }) => earned === 0 && latest.services.includes(service),
    );
  }

  has(task: string): boolean {
    return this.lineNames.has(task);
  }

  clear(): void {
    this.lines.clear();
    this.lineNames.clear();
  }

  /** @param wait undefined if the task waits for no service */
  set(task: string, wait: OutageWait | undefined): void {
    const name = wait?.services.join("\n");
    if (name !== this.lineNames.get(task)) this.remove(task);
    if (wait === undefined || name === undefined) return;
    const { since } = wait;
    const line = this.lines.get(name) ?? {
      tasks: new Set(),
      latest: wait,
      since,
      earned: 0,
      allowance: 0,
      filledAt: since,
      hasHeldBack: false,
    };
    line.tasks.add(task);
    line.latest = wait;
    line.since = Math.min(line.since, since);
    this.lines.set(name, line);
    this.lineNames.set(task, name);
  }

  /** The service has answered a call, so a few more of its waiting tasks may start (L2). */
  noteAnswer(service: string): void {
    for (const line of this.lines.values())
      if (line.latest.services.includes(service))
        line.earned = Math.min(line.tasks.size, line.earned + STARTS_PER_ANSWER);
  }

  /** Returns the name of the task's line if it may not start yet. */
  holdBack(task: string, at: number): string | undefined {
    const line = this.findLine(task);
    if (line === undefined || refillAllowance(line, at) >= 1) return undefined;
    line.hasHeldBack = true;
    return this.lineNames.get(task);
  }

  noteStart(task: string): void {
    const line = this.findLine(task);
    if (line === undefined) return;
    line.allowance = Math.max(0, line.allowance - 1);
    line.earned = Math.max(0, line.earned - 1);
  }

  /** Whether a line that has held a task back allows a start now. Reports each such change once. */
  hasOpened(at: number): boolean {
    const opened = [...this.lines.values()].filter(
      (line) => line.hasHeldBack && refillAllowance(line, at) >= 1,
    );
    for (const line of opened) line.hasHeldBack = false;
    return opened.length > 0;
  }

  private findLine(task: string): OutageLine | undefined {
    const name = this.lineNames.get(task);
    return name === undefined ? undefined : this.lines.get(name);
  }

  private remove(task: string): void {
    const line = this.findLine(task);
    line?.tasks.delete(task);
    if (line?.tasks.size === 0) this.lines.delete(this.lineNames.get(task) ?? "");
    this.lineNames.delete(task);
  }
}

/** Returns how many tasks of the line may start now. */
function refillAllowance(line: OutageLine, at: number): number {
  const returnsPerSecond = Math.max(RETURNS_PER_SECOND, line.tasks.size * RETURNING_SHARE);
  const perSecond = line.earned > 0 ? returnsPerSecond : PROBES_PER_SECOND;
  const allowanceMax = Math.max(1, Math.min(line.earned, perSecond * BURST_SECONDS));
  const seconds = Math.max(0, at - line.filledAt) / 1_000;
  line.allowance = Math.min(allowanceMax, line.allowance + seconds * perSecond);
  line.filledAt = at;
  return line.allowance;
}
