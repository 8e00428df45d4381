/**
 * Names a model as OpenTelemetry's conventions want it: the provider by its well-known name, and
 * the exact name of the model. Agents name both in one text, such as `openai:gpt-5`,
 * `openai-compatible:http://HOST/v1#NAME` or `anthropic.messages:claude-sonnet-4-5`.
 */

type Attributes = Readonly<Record<string, string | number>>;

/**
 * By the beginning of the name that the AI SDK uses. A longer beginning comes before a shorter one.
 */
const PROVIDERS: readonly (readonly [string, string])[] = [
  ["openai-compatible", "openai"],
  ["openai", "openai"],
  ["azure", "azure.ai.openai"],
  ["anthropic", "anthropic"],
  ["amazon-bedrock", "aws.bedrock"],
  ["bedrock", "aws.bedrock"],
  ["google.vertex", "gcp.vertex_ai"],
  ["vertex", "gcp.vertex_ai"],
  ["google", "gcp.gemini"],
  ["moonshot", "moonshot_ai"],
  ["xai", "x_ai"],
];
/** An agent without a model. */
export const NO_PROVIDER = "triad";

/** @param declared the model as the agent names it */
export function modelAttributes(declared: string): Attributes {
  const colon = declared.indexOf(":");
  const kind = declared.slice(0, Math.max(0, colon));
  const named = declared.slice(colon + 1);
  const provider =
    PROVIDERS.find(([beginning]) => kind.startsWith(beginning))?.[1] ??
    (kind.split(".")[0] || NO_PROVIDER);
  const hash = kind === "openai-compatible" ? named.lastIndexOf("#") : -1;
  const model = named.slice(hash + 1);
  return {
    "gen_ai.provider.name": provider,
    "gen_ai.request.model": model,
    ...serverOf(named.slice(0, Math.max(0, hash))),
  };
}

function serverOf(url: string): Attributes {
  if (!URL.canParse(url)) return {};
  const { hostname, port, protocol } = new URL(url);
  return {
    "server.address": hostname,
    "server.port": port === "" ? (protocol === "https:" ? 443 : 80) : Number(port),
  };
}
