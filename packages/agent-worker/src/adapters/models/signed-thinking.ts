/**
 * Leaves out signed reasoning that the provider would reject. Claude signs its thinking, and
 * rejects it if the instructions, the tools or the messages before it have changed. So each signed
 * thought is stamped with the digest of the request that it answers, and is left out once that
 * digest no longer matches. This finds every change, whatever made it: a summary, a fact in the
 * instructions, a new version, a shortened result, or a file that is no longer shown.
 *
 * - T1: Thoughts may be missing at the beginning of a history, but not between others. So all
 *   thoughts before one that does not match are left out too.
 * - T2: A thought that was made without the earlier ones is never sent after them.
 * - T3: Unsigned reasoning is not bound to its history, and always stays.
 */
import { createHash, type Hash } from "node:crypto";
import type {
  LanguageModelV4CallOptions,
  LanguageModelV4Message,
  LanguageModelV4StreamPart,
} from "@ai-sdk/provider";
import type { LanguageModelMiddleware } from "ai";
import { OWN_PROVIDER } from "../../models/answering-model.ts";

type ProviderData = Readonly<Record<string, Readonly<Record<string, unknown>>>> | undefined;
type Part = Exclude<LanguageModelV4Message["content"], string>[number];

const isSigned = (data: ProviderData): boolean =>
  Object.values(data ?? {}).some((own) => "signature" in own || "redactedData" in own);
const isThought = (part: Part): boolean =>
  part.type === "reasoning" && isSigned(part.providerOptions);

export const findThought = ({ role, content }: LanguageModelV4Message): Part | undefined =>
  role === "assistant" ? content.find(isThought) : undefined;

/** Without the signed thoughts of the messages before `end`. */
export function withoutThinking(
  params: LanguageModelV4CallOptions,
  end: number = params.prompt.length,
): LanguageModelV4CallOptions {
  const prompt = params.prompt.flatMap((message, i) => {
    if (i >= end || message.role !== "assistant" || findThought(message) === undefined)
      return [message];
    const content = message.content.filter((part) => !isThought(part));
    return content.length === 0 ? [] : [{ ...message, content }];
  });
  return { ...params, prompt };
}

/** Provider options are not compared, because the marks for the prompt cache may move. */
const toComparedText = (value: unknown): string =>
  JSON.stringify(value, (name, field: unknown) => {
    if (name === "providerOptions") return undefined;
    return field instanceof Uint8Array ? Buffer.from(field).toString("base64") : field;
  });

/** The loop sends the same lists of parts in each round. */
const digests = new WeakMap<object, string>();

function computeDigest({ role, content }: LanguageModelV4Message, mayUseCache: boolean): string {
  if (typeof content === "string") return toComparedText(content);
  const cachedDigest = mayUseCache ? digests.get(content) : undefined;
  if (cachedDigest !== undefined) return cachedDigest;
  const parts = (content as readonly Part[]).filter((part) => !isThought(part));
  // The order of fields differs between a message that the SDK has converted and one that it has
  // not.
  const fields = parts.map((part) =>
    Object.entries(part)
      .filter(([name, field]) => field !== undefined && name !== "providerOptions")
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  );
  const digest =
    parts.length === 0
      ? ""
      : createHash("sha256")
          .update(toComparedText([role, fields]))
          .digest("base64");
  digests.set(content, digest);
  return digest;
}

const identifyPrefix = (hash: Hash): string => hash.copy().digest("base64url").slice(0, 16);

/** Returns the digest of the whole request, and the first message whose thoughts may stay. */
function checkPrefixes(params: LanguageModelV4CallOptions): {
  readonly prefix: string;
  readonly first: number;
} {
  const { prompt, tools, toolChoice, responseFormat } = params;
  // With the tool choice "none", Anthropic gets no tools.
  const hash = createHash("sha256").update(
    toComparedText([toolChoice?.type === "none" ? [] : tools, responseFormat]),
  );
  let first = 0;
  for (const [i, message] of prompt.entries()) {
    // A thought of an earlier release has no digest. If it is rejected, history-remedies.ts leaves
    // it out.
    const { prefix, isFirst } = findThought(message)?.providerOptions?.[OWN_PROVIDER] ?? {};
    if (prefix !== undefined && prefix !== identifyPrefix(hash))
      first = i + 1; // T1
    else if (isFirst === true) first = i; // T2
    // Only Triad's own requests have the field `asked`.
    hash.update(computeDigest(message, "asked" in params));
  }
  return { prefix: identifyPrefix(hash), first };
}

/**
 * Returns the request without its stale thoughts, and a function that stamps the thoughts of the
 * response. Most models sign nothing, and their requests are never hashed.
 */
function prepareRequest(params: LanguageModelV4CallOptions): {
  readonly sent: LanguageModelV4CallOptions;
  stamp<T extends object>(part: T): T;
} {
  let prefixCheck = params.prompt.some(findThought) ? checkPrefixes(params) : undefined;
  const sent =
    prefixCheck === undefined || prefixCheck.first === 0
      ? params
      : withoutThinking(params, prefixCheck.first);
  return {
    sent,
    stamp(part) {
      const { type, providerMetadata } = part as {
        readonly type: string;
        readonly providerMetadata?: ProviderData;
      };
      if (!type.startsWith("reasoning") || !isSigned(providerMetadata)) return part;
      prefixCheck ??= checkPrefixes(params);
      const stampFields = {
        prefix: prefixCheck.prefix,
        ...(sent.prompt.some(findThought) ? {} : { isFirst: true }),
      };
      return { ...part, providerMetadata: { ...providerMetadata, [OWN_PROVIDER]: stampFields } };
    },
  };
}

export const signedThinking: LanguageModelMiddleware = {
  specificationVersion: "v4",
  wrapGenerate: async ({ model, params }) => {
    const { sent, stamp } = prepareRequest(params);
    const response = await model.doGenerate(sent);
    return { ...response, content: response.content.map(stamp) };
  },
  wrapStream: async ({ model, params }) => {
    const { sent, stamp } = prepareRequest(params);
    const { stream, ...rest } = await model.doStream(sent);
    const stamping = new TransformStream<LanguageModelV4StreamPart, LanguageModelV4StreamPart>({
      transform: (part, controller) => controller.enqueue(stamp(part)),
    });
    return { ...rest, stream: stream.pipeThrough(stamping) };
  },
};
