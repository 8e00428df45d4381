/** The agent card: what the team can do, and where it is. */
import { isToken, TriadError } from "@triad/protocol";
import type { FastifyRequest } from "fastify";
import { allows, type Caller } from "../../api/access/guard.ts";
import type { AdapterCall } from "../../api/http/routes/protocol-routes.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import { getBaseAddress } from "../session/base-address.ts";
import { Session } from "../session/session.ts";

const STRANGER: Caller = { who: "", can: [], space: "" };
const CACHED = {
  "cache-control": "private, max-age=60",
  vary: "Authorization, A2A-Version, Origin",
};

const inPath = ({ params }: FastifyRequest): unknown =>
  (params as { readonly agent?: unknown }).agent;

/**
 * `/agents/NAME` before the path, or `?agent=NAME` after it, makes one agent of the team the
 * partner.
 */
export function agentOf(request: FastifyRequest): string | undefined {
  const agent = inPath(request) ?? (request.query as { readonly agent?: unknown }).agent;
  if (agent === undefined || (typeof agent === "string" && isToken(agent))) return agent;
  throw new TriadError("TRIAD_BAD_REQUEST", "agent: is not a valid agent name");
}

/**
 * Everybody may read the card. Where keys are needed, it names the agents only to whoever sends
 * one.
 */
export async function sendCard(
  ports: AdapterPorts,
  { request, reply }: AdapterCall,
  isOlder: boolean,
): Promise<unknown> {
  const caller = await ports.guard
    .callerOf(request.headers.authorization)
    .catch((error: unknown) => {
      if (error instanceof TriadError) return STRANGER;
      throw error;
    });
  const card = cardOf(request, new Session(ports, caller), isOlder);
  const etag = `"${ports.sha256(new TextEncoder().encode(JSON.stringify(card))).slice(0, 32)}"`;
  void reply.headers({ ...CACHED, etag });
  return request.headers["if-none-match"]?.includes(etag) === true ? reply.code(304).send() : card;
}

/**
 * Some clients of 1.0 name no version and get the older card. So that one lists both interfaces
 * too.
 */
export function cardOf(request: FastifyRequest, session: Session, isOlder: boolean): object {
  const { state } = session.ports;
  const agent = agentOf(request);
  const agents = session.agents(agent);
  if (agent !== undefined && agents.length === 0 && allows(session.caller, "read"))
    throw new TriadError(
      "TRIAD_AGENT_UNKNOWN",
      `The team has no agent "${agent}" that takes requests.`,
    );
  const byQuery = agent === undefined ? "/a2a" : `/a2a?agent=${agent}`;
  const url =
    getBaseAddress(request) +
    (inPath(request) === undefined ? byQuery : `/agents/${encodeURIComponent(agent ?? "")}/a2a`);
  const own = agent === undefined ? undefined : agents[0]?.description;
  const description =
    own ??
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
    ...securityOf(session.ports, isOlder),
  };
  if (!isOlder) return card;
  return {
    ...card,
    url,
    protocolVersion: "0.3.0",
    preferredTransport: "JSONRPC",
    supportsAuthenticatedExtendedCard: true,
  };
}

/** A key, or else signing in. */
function securityOf({ needsKey, signIn }: AdapterPorts, isOlder: boolean): object {
  if (!needsKey) return {};
  const key = { scheme: "Bearer" };
  const ways: [name: string, scheme: object, scopes: readonly string[]][] = [
    ["bearer", isOlder ? { type: "http", ...key } : { httpAuthSecurityScheme: key }, []],
  ];
  if (signIn !== undefined) {
    const provider = {
      openIdConnectUrl: `${signIn.issuer.replace(/\/$/, "")}/.well-known/openid-configuration`,
    };
    const scheme = isOlder
      ? { type: "openIdConnect", ...provider }
      : { openIdConnectSecurityScheme: provider };
    ways.push(["signIn", scheme, signIn.scope.split(" ")]);
  }
  const securitySchemes = Object.fromEntries(ways.map(([name, scheme]) => [name, scheme]));
  if (isOlder)
    return { securitySchemes, security: ways.map(([name, , scopes]) => ({ [name]: scopes })) };
  return {
    securitySchemes,
    securityRequirements: ways.map(([name, , list]) => ({ schemes: { [name]: { list } } })),
  };
}
