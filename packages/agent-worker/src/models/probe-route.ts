/**
 * Builds a probe: the tiny request that tests whether a model works. A request's settings may
 * choose the provider behind a gateway, the service tier, or even the API key. So a probe keeps the
 * settings of the request that has failed, and differs from it only in its content.
 */
import { hash } from "node:crypto";
import type { TokenCounts } from "../authoring/models/price.ts";
import { MODEL_KEYS } from "../authoring/sdk-agent/sdk-hooks.ts";
import type { CallOptions, Model } from "../model.ts";
import { OWN_PROVIDER } from "./answering-model.ts";

export type SendProbe = (text: string, signal: AbortSignal) => Promise<TokenCounts>;

/** The model and the settings with which a request is sent. Its probe uses the same ones. */
export interface ProbeRoute {
  readonly model: Model;
  readonly settingsDigest?: string;
  readonly send: SendProbe;
  /** Sends the probe without the request's settings. Absent if the request has none. */
  readonly sendPlain?: SendProbe;
}

/** The provider options that a probe omits, because they name a stored item or hold a text. */
const CONTENT_OPTION =
  /^(?:conversation(?:_?id)?|previous\w+id|cached_?content|container|prompt|instructions|prediction|documents|mcp_?servers)$/i;
/** The provider options that need tools in the request. */
const TOOL_OPTION = /tool/i;

export function omitContent(
  providerOptions: object,
  hasTools: boolean = false,
): NonNullable<CallOptions["providerOptions"]> {
  const entries = Object.entries(providerOptions).map(([provider, options]) => [
    provider,
    Object.fromEntries(
      Object.entries(options ?? {}).filter(
        ([name]) => !CONTENT_OPTION.test(name) && (hasTools || !TOOL_OPTION.test(name)),
      ),
    ),
  ]);
  return Object.fromEntries(entries);
}

/**
 * Returns undefined for a script, recorded answers or a local model, because these are not
 * services.
 * @param request has its settings under the names of the AI SDK
 */
export function createTextRoute(
  model: Model,
  isStreamed: boolean,
  request: object,
): ProbeRoute | undefined {
  if (model.sdk.provider === OWN_PROVIDER) return undefined;
  const { headers = {} } = request as Partial<CallOptions>;
  const settings: Partial<CallOptions> = Object.fromEntries(
    Object.entries(request).filter(
      ([name, value]) => MODEL_KEYS.includes(name) && value !== undefined,
    ),
  );
  if (settings.providerOptions) settings.providerOptions = omitContent(settings.providerOptions);
  const createSender =
    (probeSettings: Partial<CallOptions>): SendProbe =>
    async (text, abortSignal) => {
      const onText = isStreamed ? () => undefined : undefined;
      const options: CallOptions = {
        ...probeSettings,
        prompt: [{ role: "user", content: [{ type: "text", text }] }],
        headers,
        abortSignal,
        asked: () => ({ request: { prompt: text, key: "" }, onText }),
      };
      const { inputTokens, outputTokens } = (await model.sdk.doGenerate(options)).usage;
      return { tokensIn: inputTokens.total ?? 0, tokensOut: outputTokens.total ?? 0 };
    };
  const { "user-agent": _, ...ownHeaders } = headers;
  return {
    model,
    settingsDigest: hash("sha256", JSON.stringify([settings, ownHeaders]), "base64"),
    send: createSender(settings),
    ...(Object.keys(settings).length > 0 && { sendPlain: createSender({}) }),
  };
}
