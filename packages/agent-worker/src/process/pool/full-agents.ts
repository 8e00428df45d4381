/**
 * Warns once for each agent whose default `concurrency` is used up by steps that only wait for a
 * model.
 */
import { effectKind, limits, type TeamManifest } from "@triad/protocol";
import type { EffectCommand } from "../../ports.ts";
import type { HeldStep } from "./held-step.ts";

const SLOTS = limits.CONCURRENCY_DEFAULT;

export class FullAgents {
  /** The agents with the default `concurrency` that no warning has been given for yet. */
  private readonly watched: Set<string>;
  private readonly warn: (agent: string, message: string) => void;
  /** The number of a step's latest call of a model, while it has no answer. */
  private readonly pendingModelCalls = new WeakMap<HeldStep, number>();

  constructor(
    { agents }: Pick<TeamManifest, "agents">,
    warn: (agent: string, message: string) => void,
  ) {
    const withDefault = agents.filter(
      ({ concurrency, instructed }) => concurrency === SLOTS && instructed !== "rounds",
    );
    this.watched = new Set(withDefault.map(({ name }) => name));
    this.warn = warn;
  }

  /** Call this for each command that records an effect of a step. */
  recorded(
    command: EffectCommand,
    step: HeldStep,
    workerSteps: ReadonlyMap<number, HeldStep>,
  ): void {
    const { agent } = step.dispatch;
    if (!this.watched.has(agent)) return;
    if (command.type === "EffectDone") {
      if (this.pendingModelCalls.get(step) === command.n) this.pendingModelCalls.delete(step);
      return;
    }
    if (command.type !== "EffectIntended" || effectKind(command).operation !== "chat") return;
    this.pendingModelCalls.set(step, command.n);
    const agentSteps = [...workerSteps.values()].filter(({ dispatch }) => dispatch.agent === agent);
    const waiting = agentSteps.filter((other) => this.pendingModelCalls.has(other)).length;
    if (agentSteps.length < SLOTS || waiting <= SLOTS / 2) return;
    this.watched.delete(agent);
    this.warn(
      agent,
      `the agent "${agent}" runs ${SLOTS} steps on this worker, which is its \`concurrency\`, and most of them only wait for a model. Further tasks wait for ` +
        `a slot. Raise \`concurrency\`, or give the agent \`instructions\` instead of a \`step\`: it then serves ${limits.CONCURRENCY_MAX} conversations at once (docs/steps/hand-written-steps.md)`,
    );
  }
}
