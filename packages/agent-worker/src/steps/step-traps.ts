/**
 * Warns of steps that run without an error but probably don't do what their author meant, such as a
 * step whose model never gets the user's message. Each warning says how to fix the mistake, and
 * changes nothing about the step.
 */
import { type Dispatch, ROUTING_AGENT } from "@triad/protocol";
import { DROPPED_RESULT } from "../authoring/results/step-result.ts";
import type { Template } from "../core/index.ts";

const NEW_FORM = "or give the agent `instructions` in place of `prompt` and `step`";

export class StepTraps {
  private hasMessage = false;
  private hasHistory = false;
  private hasPrompt = false;
  private hasHandoff = false;

  /** The step's code has read the user's message, the earlier messages, or both. */
  read(what: "message" | "history" | "both"): void {
    this.hasMessage ||= what !== "history";
    this.hasHistory ||= what !== "message";
  }

  rendered({ parts }: Template): void {
    const slots = parts.map((part) => (typeof part === "string" ? "" : part.name));
    this.hasPrompt = true;
    this.hasMessage ||= slots.includes("input");
    this.hasHistory ||= slots.includes("transcript");
  }

  madeHandoff(): void {
    this.hasHandoff = true;
  }

  /** For a step that has returned. */
  warnings(
    { step, task, agent, events }: Dispatch,
    end: { readonly askedModel: boolean; readonly handsOff: boolean },
  ): readonly string[] {
    const warnings = this.hasHandoff && !end.handsOff ? [DROPPED_RESULT] : [];
    // Don't warn about a later agent of the task, which may work only from what was handed to it.
    if (
      !end.askedModel ||
      agent === ROUTING_AGENT ||
      (step > 1 && events.at(-1)?.by !== ROUTING_AGENT)
    )
      return warnings;
    if (!this.hasMessage)
      warnings.push(
        `the model never got the user's message; put {{input:text}} into the template, ${NEW_FORM}`,
      );
    else if (
      this.hasPrompt &&
      !this.hasHistory &&
      events.some((event) => event.type === "opened" && event.task !== task)
    )
      warnings.push(
        `the model does not see the earlier messages of its conversation; put {{transcript:text}} into the template, ${NEW_FORM}`,
      );
    return warnings;
  }
}
