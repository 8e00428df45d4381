/** /v1/agents and /v1/routing/explain: the team's agents, and how the router chooses among them. */

import { isToken, TriadError } from "@triad/protocol";
import type { FastifyInstance } from "fastify";
import type { ZodTypeProvider } from "fastify-type-provider-zod";
import type { ReadApi } from "../../reads/reads.ts";
import { BODY_ERRORS, errorAnswers, jsonAnswer } from "../error-schema.ts";
import { agentsQuerySchema, explainBodySchema, idParamsSchema } from "../shapes/requests.ts";
import { agentList, agentView, explainView } from "../shapes/team.ts";

export function registerAgentRoutes(server: FastifyInstance, reads: ReadApi): void {
  const routes = server.withTypeProvider<ZodTypeProvider>();
  const tags = ["agents"];

  routes.get("/v1/agents", {
    config: { right: "read" },
    schema: {
      tags,
      operationId: "listAgents",
      summary: "The agents of the team, with their prompts, skills and results.",
      querystring: agentsQuerySchema,
      response: { 200: jsonAnswer("The agents.", agentList), ...errorAnswers("TRIAD_NO_TEAM") },
    },
    handler: async (request) => (await reads.current()).agents(request.query),
  });

  routes.get("/v1/agents/:id", {
    config: { right: "read" },
    schema: {
      tags,
      operationId: "getAgent",
      summary: "One agent. Its id is its name.",
      params: idParamsSchema,
      response: {
        200: jsonAnswer("The agent.", agentView),
        ...errorAnswers("TRIAD_AGENT_UNKNOWN", "TRIAD_NO_TEAM"),
      },
    },
    handler: async (request) => {
      if (!isToken(request.params.id)) throw new TriadError("TRIAD_AGENT_UNKNOWN");
      return (await reads.current()).agent(request.params.id);
    },
  });

  routes.post("/v1/routing/explain", {
    config: { right: "read" },
    schema: {
      tags,
      operationId: "explainRouting",
      summary: "Which agent would get a task, and why. Changes nothing.",
      body: explainBodySchema,
      response: {
        200: jsonAnswer("The decision, with the parts of each candidate's score.", explainView),
        ...errorAnswers(
          ...BODY_ERRORS,
          "TRIAD_SKILL_UNKNOWN",
          "TRIAD_NO_CANDIDATE",
          "TRIAD_NO_TEAM",
        ),
      },
    },
    handler: async (request) => {
      const { requires, ...rest } = request.body;
      return (await reads.current()).explain(
        requires && Object.keys(requires).length > 0 ? { ...rest, requires } : rest,
      );
    },
  });
}
