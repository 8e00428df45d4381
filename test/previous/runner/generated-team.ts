/** Defines the agents of a generated team. */
import { convertToModelMessages, isStepCount, streamText, type ToolSet } from "ai";
import {
  defineAgent,
  defineChatAgent,
  type StepResult,
  type TeamDefinition,
  type Turn,
} from "triad";
import { z } from "zod";
import { defineTeam } from "@triad/agent-worker";
import { type Agent, type InputKind, isAgent, listNodes, type TeamCode } from "../program.ts";
import { describeError, type Environment, type Frame, Interpreter } from "./interpreter.ts";

export const ENSEMBLE_SKILL = "vote";

export function defineGeneratedTeam(
  code: TeamCode,
  defaults: object,
  environment: Environment,
): TeamDefinition {
  const interpreter = new Interpreter(environment);
  const { edit, model, observe } = environment;
  const instructionsOf = ({ name }: Agent): string =>
    `You are ${name}.${edit === "instructions" ? " Be brief." : ""}`;

  const defineChat = (agent: Agent) =>
    defineChatAgent({
      name: agent.name,
      async chat({ messages, turn }) {
        // The generator gives a chat agent only statements that its `turn` offers.
        const frame: Frame = { turn: turn as unknown as Turn, isChat: true, input: {} };
        await interpreter.runBody(agent.body, frame);
        return streamText({
          model: turn.model(model),
          instructions: instructionsOf(agent),
          messages: await convertToModelMessages(messages),
          tools: turn.tools(interpreter.offerTools(agent.name, agent.tools, frame)) as ToolSet,
          stopWhen: isStepCount(6),
          abortSignal: turn.signal,
          onError: ({ error }) => observe("error", "onError", describeError(error)),
          onFinish: ({ text }) => observe("result", "onFinish", text),
        }).toUIMessageStream();
      },
    });

  const stepOf =
    ({ name, body, handoff }: Agent) =>
    async (turn: Turn, input: unknown = turn.input): Promise<StepResult> => {
      observe("result", name, { input, key: turn.idempotencyKey, facts: turn.facts });
      const output = JSON.stringify(
        await interpreter.runBody(body, { turn, isChat: false, input }),
      );
      return handoff ? turn.handoff({ to: handoff.name }) : turn.finish({ output, quality: 1 });
    };

  const agents = listNodes(code.agents)
    .filter(isAgent)
    .map((agent) => {
      if (agent.kind === "chat") return defineChat(agent);
      const { name, attempts, input, handoff, subagent } = agent;
      const isMember = code.agents.length > 1 && code.agents.includes(agent);
      const common = {
        name,
        description: `Does the work of ${name}.`,
        ...(attempts !== undefined && { retry: { attempts } }),
        ...(isMember && { capabilities: { [ENSEMBLE_SKILL]: 0.9 } }),
      };
      const [step, instructions] = [stepOf(agent), instructionsOf(agent)];
      if (input !== undefined) {
        const schema = createSchema(input, edit === "input transform" ? 10 : 100);
        return defineAgent({ ...common, input: schema, step });
      }
      if (agent.kind === "step") return defineAgent({ ...common, step });
      if (agent.kind === "step with instructions")
        return defineAgent({ ...common, instructions, step });

      const calls = subagent ? [subagent.name] : [];
      const handoffs = handoff ? [handoff.name] : [];
      const tools = interpreter.offerTools(name, agent.tools, undefined, [
        ...calls.map((to) => `ask_${to}`),
        ...handoffs.map((to) => `transfer_to_${to}`),
      ]);
      return defineAgent({ ...common, instructions, tools, calls, handoffs });
    });
  const skills = code.agents.length > 1 && { skills: [ENSEMBLE_SKILL] };
  return defineTeam({ ...defaults, ...skills, name: "shop", model, memory: true, agents });
}

function createSchema(kind: InputKind, divisor: number): z.ZodType {
  const fields: Readonly<Record<InputKind, z.ZodRawShape>> = {
    required: { percent: z.number() },
    default: { percent: z.number().default(100) },
    "random default": {
      request: z.string().default(() => `random-${Math.random().toString(36).slice(2)}`),
    },
    transform: { percent: z.number().transform((percent) => percent / divisor) },
  };
  return z.object({ order: z.number(), ...fields[kind] });
}
