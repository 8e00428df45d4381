/** Turns each kind of program into a team and the messages that it gets. */
import type { TeamDefinition } from "triad";
import type { ConversationGiven, MessageOptions } from "triad/testing";
import { Outside } from "../../steps/outside.ts";
import { answerOf, teamOf } from "../../steps/random-jobs.ts";
import { stepOf } from "../../steps/random-program.ts";
import { defineTeam } from "@triad/agent-worker";
import type { Edit, Program } from "../program.ts";
import type { Observe } from "../trace.ts";
import { defineGeneratedTeam, ENSEMBLE_SKILL } from "./generated-team.ts";
import { ORDER } from "./interpreter.ts";
import { createModel, type Plans } from "./model.ts";
import type { Services } from "./services.ts";

export interface Application {
  readonly team: TeamDefinition;
  readonly editedTeam?: TeamDefinition;
  readonly given?: ConversationGiven;
  readonly messages: readonly string[];
  readonly options?: MessageOptions;
}

export function createApplication(
  program: Program,
  services: Services,
  observe: Observe,
): Application {
  const defaults: object = { defaults: program.defaults === "none" ? undefined : program.defaults };
  switch (program.kind) {
    case "step": {
      const step = stepOf(program.part, new ObservedOutside(observe));
      const agents = ["alice", "bob"].map((name) => ({ name, step }));
      const team = defineTeam({ ...defaults, name: "test", agents });
      return { team, messages: ["p"], options: { to: "alice", facts: { order: "lamp" } } };
    }
    case "jobs":
      return {
        team: teamOf(defaults, program.jobs, new ObservedOutside(observe)),
        messages: program.jobs.map((_, i) => `This is message ${i}.`),
        given: {
          model(request, { agent }) {
            const { system, messages, idempotencyKey } = request;
            observe("model", agent, { system, messages, idempotencyKey });
            return answerOf(agent, request, program.jobs);
          },
        },
      };
    case "team": {
      const define = (edit?: Edit): TeamDefinition => {
        const plans: Plans = new Map();
        const model = createModel(plans, observe);
        return defineGeneratedTeam(program, defaults, { services, observe, model, plans, edit });
      };
      const { agents, edit } = program;
      const ensemble: MessageOptions = {
        requires: { [ENSEMBLE_SKILL]: 1 },
        strategy: { kind: "ensemble", agents: agents.length, aggregate: "best" },
      };
      return {
        team: define(),
        ...(edit && { editedTeam: define(edit) }),
        given: { user: "ada" },
        messages: Array.from({ length: program.messages }, () => JSON.stringify(ORDER)),
        options: agents.length > 1 ? ensemble : { to: agents[0]!.name },
      };
    }
  }
}

class ObservedOutside extends Outside {
  private readonly observe: Observe;

  constructor(observe: Observe) {
    super();
    this.observe = observe;
  }

  override does(...[label, key, faults]: Parameters<Outside["does"]>): Promise<string> {
    this.observe("request", label, { key });
    return super.does(label, key, faults);
  }

  override undoes(label: string, key?: string): void {
    this.observe("request", `undo-${label}`, { key });
    super.undoes(label, key);
  }
}
