/** The agent card: what the team can do, and where it is. */
import { isToken, TriadError } from "@triad/protocol";
import type { FastifyRequest } from "fastify";
import { baseOf } from "../session/base-address.ts";
import type { Session } from "../session/session.ts";

/** `?agent=NAME` makes one agent of the team the partner, in the address of the card and in that of the requests. */
export function agentOf({ query }: FastifyRequest): string | undefined {
  const { agent } = query as { readonly agent?: unknown };
  if (agent === undefined || (typeof agent === "string" && isToken(agent))) return agent;
  throw new TriadError("TRIAD_BAD_REQUEST", "agent: is not a valid agent name");
}

/** Some clients of 1.0 name no version and get the older card. So that one lists both interfaces too. */
export function cardOf(request: FastifyRequest, session: Session, isOlder: boolean): object {
  const { needsKey, state } = session.ports;
  const agent = agentOf(request);
  const url = `${baseOf(request)}/a2a${agent === undefined ? "" : `?agent=${agent}`}`;
  const description = "A team of agents that runs in Triad. It takes requests as text.";
  const skills = session
    .agents()
    .filter(({ name }) => (agent ?? name) === name)
    .map(({ name, skills: tags, examples }) => ({ id: name, name, description: `The agent ${name}.`, tags: [name, ...tags], examples }));
  const card = {
    ...{ name: agent ?? (skills.length === 0 ? "triad" : state.team()?.name), description, version: "1.0.0" },
    supportedInterfaces: ["1.0", "0.3"].map((protocolVersion) => ({ url, protocolBinding: "JSONRPC", protocolVersion })),
    capabilities: { streaming: true, pushNotifications: false, extendedAgentCard: needsKey },
    ...{ defaultInputModes: ["text/plain", "application/json"], defaultOutputModes: ["text/plain"] },
    skills: skills.length === 0 ? [{ id: "team", name: "team", description, tags: ["team"] }] : skills,
  };
  if (!isOlder) return needsKey ? { ...card, ...KEY } : card;
  return { ...card, url, protocolVersion: "0.3.0", preferredTransport: "JSONRPC", ...(needsKey ? OLDER_KEY : {}) };
}

const KEY = {
  securitySchemes: { bearer: { httpAuthSecurityScheme: { scheme: "Bearer" } } },
  securityRequirements: [{ schemes: { bearer: { list: [] } } }],
};
const OLDER_KEY = {
  securitySchemes: { bearer: { type: "http", scheme: "Bearer" } },
  security: [{ bearer: [] }],
  supportsAuthenticatedExtendedCard: true,
};
