/**
 * Publishes what the leader has committed: the end of the log and the routing decisions. Everything
 * from one iteration of the event loop leaves in one message of each kind, together with the
 * resulting dispatches, because each write to a socket wakes the bus.
 */
import type { Assignment, DecisionsPublished } from "@triad/protocol";
import type { Clock, Messenger } from "../../ports.ts";
import type { StateEvent } from "../../rules/state/store/application.ts";

/** Entries applied in this iteration and not yet published. */
interface UnpublishedEntries {
  readonly index: number;
  readonly term: number;
  readonly commands: number;
  readonly decisions: DecisionsPublished["decisions"];
}

export class CommitPublisher {
  private readonly clock: Clock;
  private readonly messenger: Messenger;
  private unpublished: UnpublishedEntries | undefined;

  constructor(clock: Clock, messenger: Messenger) {
    this.clock = clock;
    this.messenger = messenger;
  }

  /**
   * Notes an applied entry with this many commands. It is published at the end of the iteration, or
   * earlier by `flush`.
   */
  add(
    { index, term }: { readonly index: number; readonly term: number },
    commands: number,
    events: readonly StateEvent[],
  ): void {
    const before = this.unpublished;
    const decisions = events.flatMap((event) =>
      event.kind === "routed" ? [toDecision(event.pick, event.fence)] : [],
    );
    this.unpublished = {
      index,
      term,
      commands: (before?.commands ?? 0) + commands,
      decisions: [...(before?.decisions ?? []), ...decisions],
    };
    if (before === undefined) this.clock.soon(() => this.flush());
  }

  flush(): void {
    const { unpublished, messenger } = this;
    this.unpublished = undefined;
    if (unpublished === undefined || !messenger.connected) return;
    const { index, term, commands, decisions } = unpublished;
    messenger.publishCommit(index, term, commands);
    if (decisions.length > 0)
      messenger.publishDecisions({ kind: "decisions", index, term, decisions });
  }
}

function toDecision(pick: Assignment, fence: number) {
  const { task, step, member, agent, worker, routing } = pick;
  return {
    task,
    step,
    member,
    agent,
    worker,
    fence,
    score: routing.score,
    runnerUp: routing.runnerUp,
    reason: routing.reason,
    skills: Object.keys(pick.requires),
    ...(routing.rule && { rule: routing.rule }),
    ...(routing.replaces && { replaces: routing.replaces }),
  };
}
