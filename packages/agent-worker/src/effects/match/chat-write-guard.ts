/**
 * The write guard of a chat agent, and of the calls inside each of its tools. A user is waiting for
 * the answer, so the code fails where a step would stop for an operator.
 */

import { pause, TriadError } from "@triad/protocol";
import { CLOCK } from "../../clock.ts";
import { isReverted, type RecordedEffect } from "../../core/effects/effect-matcher.ts";
import { createChangedToolError } from "../errors/unknown-outcome.ts";
import type { CallTraits } from "./call-traits.ts";
import type { Match } from "./decide-call.ts";
import type { ModelChoices } from "./model-choices.ts";
import { OwnWriteGuard } from "./own-write-guard.ts";
import {
  describeChangedInput,
  type GuardParts,
  type NewCall,
  type Objection,
} from "./write-guard.ts";

/** Which code the guard checks: the function `chat`, or the first or a later try of a tool. */
export type ChatScope = "answer" | "tool" | "retriedTool";

/**
 * Another branch may still be on its way to a recorded write, for example in a database query.
 * Nobody can take back a failure, so the guard first waits until no call has come for this long.
 */
const LATE_BRANCH_MS = 3_000;
const POLL_MS = 25;

export class ChatWriteGuard extends OwnWriteGuard {
  private readonly scope: ChatScope;
  private readonly calledNames = new Set<string>();
  private callCount = 0;
  private failure: Error | undefined;

  constructor(parts: GuardParts, choices: ModelChoices, scope: ChatScope) {
    super(parts, choices);
    this.scope = scope;
  }

  noteCall({ name }: CallTraits): void {
    this.calledNames.add(name);
    this.callCount++;
  }

  /** Call this before `decide`. */
  async awaitOtherBranches(current: NewCall): Promise<void> {
    let quietMs = 0;
    while (quietMs < LATE_BRANCH_MS && this.failure === undefined && this.mustHold(current)) {
      const { callCount } = this;
      await pause(CLOCK, POLL_MS);
      quietMs = this.callCount === callCount ? quietMs + POLL_MS : 0;
    }
  }

  /** The code may catch the failure, but it gets no new call after it. */
  override mustHold(current: NewCall): boolean {
    return this.failure !== undefined || super.mustHold(current);
  }

  override decide(current: NewCall): Match {
    this.throwIfFailed(this.findObjection(current));
    return current.found;
  }

  /** Call this when the code has returned or thrown. @throws if it does not match its records */
  assertComplete(): void {
    const omitted = this.findUnclaimed();
    if (omitted !== undefined)
      this.throwIfFailed({ reason: `it no longer makes the recorded "${omitted.name}"` });
    this.throwIfFailed(this.scope === "retriedTool" ? undefined : this.findEarlyEnd());
  }

  /**
   * The AI SDK runs the model's calls, so nothing keeps the result of a tool that was renamed. That
   * is why those calls count too. A retry of a tool makes all its inner calls again under new
   * records, so only their names can be compared.
   */
  protected override counts(write: RecordedEffect): boolean {
    const isRepeated = this.scope === "retriedTool" && this.calledNames.has(write.name);
    return !isRepeated && !this.choices.isWithdrawn(write);
  }

  protected override findObjectionToNewWrite(current: NewCall): Objection | undefined {
    if (this.scope === "retriedTool") {
      const isRepeat = this.parts.progress.writes.some(({ name }) => name === current.call.name);
      if (isRepeat || this.findUnclaimed() === undefined) return undefined;
    }
    return this.findChangedInput(current) ?? super.findObjectionToNewWrite(current);
  }

  /**
   * A step asks a person whether a write with another input is the recorded one, also without an
   * edit. Inside a tool, nobody can be asked.
   */
  private findChangedInput({ call, input }: NewCall): Objection | undefined {
    if (this.scope !== "tool" || call.id === "own") return undefined;
    const { choices } = this;
    // A model may call a tool twice. But one that is asked again does not know its earlier write.
    const mayBeSame = choices.includesNewCall(input.sought)
      ? (one: RecordedEffect) => choices.isWithdrawn(one) && !isReverted(one)
      : (one: RecordedEffect) => !choices.includesRecord(one);
    const recorded = this.parts.matcher.listUnclaimed(call.name).find(mayBeSame);
    return recorded && describeChangedInput(call, recorded);
  }

  private throwIfFailed(objection: Objection | undefined): void {
    if (objection !== undefined) this.failure ??= this.createError(objection.reason);
    if (this.failure !== undefined) throw this.failure;
  }

  private createError(reason: string): Error {
    if (this.scope !== "answer") return createChangedToolError(reason);
    const message = `The code of this chat agent has changed during the answer, and ${reason}. The answer was ended, so that no write is repeated. Its recorded calls stay done.`;
    return new TriadError("TRIAD_EFFECT_MISMATCH", message);
  }
}
