/**
 * Makes a dry run of a waiting step for `triad deploy --check`: replays it with the new code on the
 * worker's real runner and journal, and observes how far it gets.
 *
 * A call runs only after the cluster has acknowledged its intent. The dry run acknowledges no
 * intent, so no effect runs and no model is called. The only exception is a model call that a
 * made-up sample answers (sample-answers.ts). The step's own code does run, but can't use the
 * network or change files (replay/seal.ts).
 */

import {
  type CommandResult,
  type Dispatch,
  type EffectIntended,
  messageOf,
  type RuntimeContext,
} from "@triad/protocol";
import pino from "pino";
import type { TeamDefinition } from "../authoring/define.ts";
import { CLOCK } from "../clock.ts";
import { EffectJournal } from "../effects/journal/effect-journal.ts";
import type { JournalPorts } from "../effects/journal/ports.ts";
import { isStop } from "../effects/match/stop-question.ts";
import { never } from "../effects/order/phase.ts";
import type { EffectCommand, StepOutcome, TranscriptReader } from "../ports.ts";
import { sealed, unsealed } from "../replay/seal.ts";
import { sha256 } from "../sha256.ts";
import { ConversationMemory } from "../steps/conversation-memory.ts";
import type { TurnDependencies } from "../steps/turn/turn-dependencies.ts";
import { type StartDependencies, startStep } from "../testing/step-start.ts";
import { OperatorTrialJournal } from "../tools/operator-trial-journal.ts";
import type { SampleAnswer } from "./sample-answers.ts";

/** After a new call, parallel branches get this long to make theirs. */
const BRANCHES_MS = 50;
/** A replay that gets no result for this long awaits something that the check can't give it. */
export const SILENCE_MS = 10_000;
const SILENT_LOG = pino({ level: "silent" });

export interface DryStartPorts extends Pick<TurnDependencies, "model" | "sdk"> {
  readonly team: TeamDefinition;
  readonly version: string;
  readonly reader: TranscriptReader;
  openContext(sealed: string): RuntimeContext;
}

/** What kept the check from replaying a step as a worker would. */
export interface Obstacle {
  readonly kind: "seal" | "contextKey" | "read" | "model" | "silence";
  readonly detail: string;
}

export type DryEnd =
  | { readonly kind: "obstacle"; readonly obstacle: Obstacle }
  /** The code wants to make these calls, or to ask an operator because it has stopped. */
  | { readonly kind: "calls"; readonly intents: readonly EffectIntended[] }
  | { readonly kind: "outcome"; readonly outcome: StepOutcome };

export interface DryResult {
  readonly end: DryEnd;
  /** Undefined if the code has made no call. */
  readonly position:
    | { readonly isInPast: boolean; readonly blockingWrite: string | undefined }
    | undefined;
}

export class DryStart {
  private readonly dispatch: Dispatch;
  private readonly ports: DryStartPorts;
  private readonly sample: SampleAnswer | undefined;
  private readonly intents = new Map<number, EffectIntended>();
  private readonly end: PromiseWithResolvers<DryEnd> = Promise.withResolvers();
  /** The journal of the code's latest run. */
  private journal: EffectJournal | undefined;
  private cancelIdleTimer: (() => void) | undefined;

  /** @param sample answers the first new model call */
  constructor(dispatch: Dispatch, ports: DryStartPorts, sample?: SampleAnswer) {
    this.sample = sample;
    this.dispatch = holdWaits(dispatch);
    this.ports = ports;
  }

  async run(): Promise<DryResult> {
    this.startIdleTimer();
    const seal = {
      breach: (what: string) => this.endWithObstacle("seal", what),
      nowMs: () => unsealed(() => CLOCK.wallMs()),
    };
    const start = sealed(seal, () =>
      startStep(this.ports.team, this.dispatch, this.createDependencies()),
    );
    void start.outcome.then((outcome) => this.end.resolve({ kind: "outcome", outcome }));

    const end = await this.end.promise;
    const { progress, guard } = this.journal?.stepRun.replay ?? {};
    const position = this.journal && {
      isInPast: progress?.isInPast === true,
      blockingWrite: guard?.blockingWrite?.name,
    };
    this.cancelIdleTimer?.();
    this.cancelIdleTimer = undefined;
    // The unanswered calls reject, so that they free a limiter that other steps share.
    sealed(seal, () => start.abort());
    start.leave();
    return { end, position };
  }

  private startIdleTimer(): void {
    this.cancelIdleTimer = CLOCK.schedule(SILENCE_MS, () =>
      this.endWithObstacle("silence", `${SILENCE_MS / 1_000} s`),
    );
  }

  private restartIdleTimer(): void {
    if (this.cancelIdleTimer === undefined) return;
    this.cancelIdleTimer();
    this.startIdleTimer();
  }

  private endWithObstacle(kind: Obstacle["kind"], detail: string): void {
    this.end.resolve({ kind: "obstacle", obstacle: { kind, detail } });
  }

  private createDependencies(): StartDependencies {
    const { reader, model, sdk, version } = this.ports;
    const guardedReader: TranscriptReader = {
      read: (...range) => this.guard("read", () => reader.read(...range)),
      readBody: (body) => this.guard("read", () => reader.readBody(body)),
      ask: (request) => this.guard("read", () => reader.ask(request)),
    };
    return {
      version,
      sdk,
      log: SILENT_LOG,
      memory: new ConversationMemory(guardedReader, sha256),
      effects: { record: (command) => this.record(command) },
      // A replay loads a model only to pass a recorded answer through it.
      model: async (agent, other) => {
        const loaded = await this.guard("model", () => model(agent, other));
        return this.sample?.replace(loaded) ?? loaded;
      },
      hasModelScript: this.sample !== undefined,
      openContext: (context) => this.openContext(context),
      journalOf: (ports) => this.createJournal(ports),
    };
  }

  /**
   * Ends the check if `load` fails. The step's code must not get a failure that only the check has,
   * because it would look as if the new code did not fit the records.
   */
  private async guard<T>(kind: Obstacle["kind"], load: () => Promise<T>): Promise<T> {
    try {
      const loaded = await unsealed(load);
      this.restartIdleTimer();
      return loaded;
    } catch (error) {
      this.endWithObstacle(kind, messageOf(error));
      return never();
    }
  }

  private openContext(context: string): RuntimeContext {
    try {
      return this.ports.openContext(context);
    } catch (error) {
      this.endWithObstacle("contextKey", messageOf(error));
      throw error;
    }
  }

  private createJournal(ports: JournalPorts): EffectJournal {
    const Journal = this.dispatch.staffTry === undefined ? EffectJournal : OperatorTrialJournal;
    const onResult = (): void => {
      this.restartIdleTimer();
      ports.onResult?.();
    };
    this.journal = new Journal(this.dispatch, { ...ports, onResult });
    return this.journal;
  }

  private async record(command: EffectCommand): Promise<CommandResult> {
    // A note, such as the value of `turn.now()`, sends its result right after its intent.
    if (command.type === "EffectDone") this.intents.delete(command.n);
    if (command.type !== "EffectIntended") return { outcome: "ok" };

    if (this.sample?.accepts(command) === true) return { outcome: "ok" };

    this.intents.set(command.n, command);
    CLOCK.schedule(BRANCHES_MS, () => {
      if (this.intents.has(command.n))
        this.end.resolve({ kind: "calls", intents: [...this.intents.values()] });
    });
    return never();
  }
}

/**
 * Keeps every sleep from ending during the check, because the code after a wait must not run early.
 * A task that has stopped for an operator is replayed as after a deployment, which closes its
 * question.
 */
function holdWaits(dispatch: Dispatch): Dispatch {
  const openEffects = (dispatch.openEffects ?? []).map((record) => {
    const { isOpen: _, ...closed } = record;
    if (isStop(record)) return closed;
    return record.until === undefined ? record : { ...record, until: Number.MAX_SAFE_INTEGER };
  });
  return { ...dispatch, openEffects };
}
