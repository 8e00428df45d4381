/**
 * Builds the A2A agent card, from which a client learns what the team can do, where to reach it and
 * how to authenticate.
 */
import { isToken, TriadError } from "@triad/protocol";
import type { FastifyRequest } from "fastify";
import { allows, type Caller } from "../../api/access/guard.ts";
import type { AdapterCall } from "../../api/http/routes/protocol-routes.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import { getBaseAddress } from "../session/base-address.ts";
import { Session } from "../session/session.ts";

const ANONYMOUS_CALLER: Caller = { who: "", can: [], space: "" };
const CACHE_HEADERS = {
  "cache-control": "private, max-age=60",
  vary: "Authorization, A2A-Version, Origin",
};

const readAgentParam = ({ params }: FastifyRequest): unknown =>
  (params as { readonly agent?: unknown }).agent;

/**
 * Returns the agent that the request addresses, or undefined for the whole team. A client names an
 * agent with the path prefix `/agents/NAME` or the query `?agent=NAME`.
 */
export function agentOf(request: FastifyRequest): string | undefined {
  const agent = readAgentParam(request) ?? (request.query as { readonly agent?: unknown }).agent;
  if (agent === undefined || (typeof agent === "string" && isToken(agent))) return agent;
  throw new TriadError("TRIAD_BAD_REQUEST", "agent: is not a valid agent name");
}

/**
 * Anybody may read the card. If the cluster requires API keys, the card lists the agents only for a
 * caller with a valid key.
 */
export async function sendCard(
  ports: AdapterPorts,
  { request, reply }: AdapterCall,
  isV03: boolean,
): Promise<unknown> {
  const caller = await ports.guard
    .callerOf(request.headers.authorization)
    .catch((error: unknown) => {
      if (error instanceof TriadError) return ANONYMOUS_CALLER;
      throw error;
    });
  const card = buildAgentCard(request, new Session(ports, caller), isV03);
  const etag = `"${ports.sha256(new TextEncoder().encode(JSON.stringify(card))).slice(0, 32)}"`;
  void reply.headers({ ...CACHE_HEADERS, etag });
  return request.headers["if-none-match"]?.includes(etag) === true ? reply.code(304).send() : card;
}

/**
 * Builds the card, in the format of 0.3 if `isV03` is set. Some 1.0 clients send no version and
 * therefore get the 0.3 card, so that card also lists the interfaces of both versions.
 */
export function buildAgentCard(request: FastifyRequest, session: Session, isV03: boolean): object {
  const { state } = session.ports;
  const agent = agentOf(request);
  const agents = session.agents(agent);
  if (agent !== undefined && agents.length === 0 && allows(session.caller, "read"))
    throw new TriadError(
      "TRIAD_AGENT_UNKNOWN",
      `The team has no agent "${agent}" that takes requests.`,
    );
  const pathWithQuery = agent === undefined ? "/a2a" : `/a2a?agent=${agent}`;
  const url =
    getBaseAddress(request) +
    (readAgentParam(request) === undefined
      ? pathWithQuery
      : `/agents/${encodeURIComponent(agent ?? "")}/a2a`);
  const agentDescription = agent === undefined ? undefined : agents[0]?.description;
  const description =
    agentDescription ??
    session.team().description ??
    "A team of agents that runs in Triad. It takes requests as text.";
  const skills = agents.map(
    ({ name, description = `The agent ${name}.`, skills: tags, examples }) => ({
      id: name,
      name,
      description,
      tags: [name, ...tags],
      examples,
    }),
  );
  const card = {
    name: agent ?? (skills.length === 0 ? "triad" : state.team()?.name),
    description,
    version: "1.0.0",
    supportedInterfaces: ["1.0", "0.3"].map((protocolVersion) => ({
      url,
      protocolBinding: "JSONRPC",
      protocolVersion,
    })),
    capabilities: { streaming: true, pushNotifications: false, extendedAgentCard: true },
    defaultInputModes: ["text/plain", "application/json"],
    defaultOutputModes: ["text/plain"],
    skills:
      skills.length === 0 ? [{ id: "team", name: "team", description, tags: ["team"] }] : skills,
    ...buildSecurity(session.ports, isV03),
  };
  if (!isV03) return card;
  return {
    ...card,
    url,
    protocolVersion: "0.3.0",
    preferredTransport: "JSONRPC",
    supportsAuthenticatedExtendedCard: true,
  };
}

/** The card's security schemes: a bearer key, and OpenID Connect if sign-in is configured. */
function buildSecurity({ needsKey, signIn }: AdapterPorts, isV03: boolean): object {
  if (!needsKey) return {};
  const key = { scheme: "Bearer" };
  const authMethods: [name: string, scheme: object, scopes: readonly string[]][] = [
    ["bearer", isV03 ? { type: "http", ...key } : { httpAuthSecurityScheme: key }, []],
  ];
  if (signIn !== undefined) {
    const provider = {
      openIdConnectUrl: `${signIn.issuer.replace(/\/$/, "")}/.well-known/openid-configuration`,
    };
    const scheme = isV03
      ? { type: "openIdConnect", ...provider }
      : { openIdConnectSecurityScheme: provider };
    authMethods.push(["signIn", scheme, signIn.scope.split(" ")]);
  }
  const securitySchemes = Object.fromEntries(authMethods.map(([name, scheme]) => [name, scheme]));
  if (isV03)
    return {
      securitySchemes,
      security: authMethods.map(([name, , scopes]) => ({ [name]: scopes })),
    };
  return {
    securitySchemes,
    securityRequirements: authMethods.map(([name, , list]) => ({ schemes: { [name]: { list } } })),
  };
}
