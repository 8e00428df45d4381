/**
 * The write guard of an agent whose prompt, model and tools may be edited at any time. Such an edit
 * changes which calls the model chooses, so the guard protects the writes that the author's own
 * code has made, in a step or in a tool. A model's write stops the step only if an earlier response,
 * which is now replaced, has already made a write of that name.
 */
import type { RecordedEffect } from "../../core/effects/effect-matcher.ts";
import type { ModelChoices } from "./model-choices.ts";
import {
  describeChangedInput,
  describeOmittedWrite,
  type GuardParts,
  type NewCall,
  type Objection,
  WriteGuard,
} from "./write-guard.ts";

export class OwnWriteGuard extends WriteGuard {
  protected readonly choices: ModelChoices;

  constructor(parts: GuardParts, choices: ModelChoices) {
    super(parts);
    this.choices = choices;
  }

  override findUnreachedAtThrow(): RecordedEffect | undefined {
    return this.guardsEnd ? super.findUnreachedAtThrow() : undefined;
  }

  /** A round ends with a hand-off to its own agent, which its author does not see. */
  protected override describeHandoff({ name }: RecordedEffect): string {
    return `it continues without making the recorded "${name}"`;
  }

  protected override counts(write: RecordedEffect): boolean {
    return !this.choices.includesRecord(write);
  }

  protected override findEarlyEnd(): Objection | undefined {
    return this.guardsEnd ? super.findEarlyEnd() : undefined;
  }

  protected override findObjectionToNewWrite(current: NewCall): Objection | undefined {
    const { choices } = this;
    const isChosen = choices.includesNewCall(current.input.sought);
    if (!isChosen && this.guardsPosition) return super.findObjectionToNewWrite(current);

    // A model that is asked again may choose a finished write again, with other arguments.
    const withdrawn = isChosen ? this.findWithdrawn(current.call.name) : undefined;
    if (withdrawn !== undefined) return describeChangedInput(current.call, withdrawn);
    // A model that is asked again makes its calls before the code reaches the writes after it.
    const removed = this.findRemoved((one) => !(isChosen && choices.followsReplacedResponse(one)));
    return removed && describeOmittedWrite(current.call, removed);
  }

  private findWithdrawn(name: string): RecordedEffect | undefined {
    const { progress, answers } = this.parts;
    return progress.findUnclaimedWrite(
      (write) =>
        write.name === name && this.choices.isWithdrawn(write) && !answers.isDismissed(write),
    );
  }

  /**
   * Whether the code must reach the point where the task was waiting before it writes. After a new
   * response of a model, that point may no longer exist.
   */
  private get guardsPosition(): boolean {
    const { choices, parts } = this;
    return (
      !choices.hasNewResponse &&
      parts.progress.writes.some((write) => !choices.includesRecord(write))
    );
  }

  /** If a model has chosen calls, the task may have waited for a tool that is now removed. */
  private get guardsEnd(): boolean {
    return this.findUnclaimed() !== undefined || (this.guardsPosition && this.choices.isEmpty);
  }
}
