/**
 * Gives a model the files that a user's message has only as URLs. If the model does not support a
 * URL, the AI SDK would download the file. Triad never does that, because the URL comes from the
 * browser.
 */
import type {
  LanguageModelV4,
  LanguageModelV4FilePart,
  LanguageModelV4TextPart,
} from "@ai-sdk/provider";
import { parsedJson } from "@triad/protocol";
import type { LanguageModelMiddleware } from "ai";
import type { CallOptions } from "../../../model.ts";
import { shownFiles } from "../../../models/shown-files.ts";

type Part = LanguageModelV4TextPart | LanguageModelV4FilePart;
type SupportedUrls = Awaited<LanguageModelV4["supportedUrls"]>;

const LINK = /<triad-file>(\{"url":[^<]*)<\/triad-file>\n/;

const hasLink = (part: Part): boolean => part.type === "text" && LINK.test(part.text);

export const linkedFiles: LanguageModelMiddleware = {
  specificationVersion: "v4",
  async transformParams({ params, model }) {
    // Links are trusted only in a round's request, where no user can have written such a line.
    if ((params as CallOptions).asked?.().released === undefined) return params;
    if (!params.prompt.some(({ role, content }) => role === "user" && content.some(hasLink)))
      return params;
    const supported = await model.supportedUrls;
    const prompt = params.prompt.map((message) =>
      message.role === "user"
        ? { ...message, content: message.content.flatMap((part) => splitAtLinks(part, supported)) }
        : message,
    );
    return { ...params, prompt };
  },
};

function splitAtLinks(part: Part, supported: SupportedUrls): readonly Part[] {
  if (part.type !== "text" || !hasLink(part)) return [part];
  return part.text.split(LINK).flatMap((text, at) => {
    if (at % 2 === 1) return toFilePart(text, supported);
    return text === "" ? [] : { ...part, text };
  });
}

function toFilePart(link: string, supported: SupportedUrls): Part {
  const { url, mediaType = "", filename } = Object(parsedJson(link));
  const address = URL.parse(url);
  if (address !== null && isSupported(address, mediaType, supported))
    return { type: "file", mediaType, filename, data: { type: "url", url: address } };
  shownFiles
    .getStore()
    ?.warn(
      `the model does not see a file of the type ${mediaType}, because it does not take its address; send a data URL`,
    );
  return {
    type: "text",
    text: "<triad>You can't see a file of this message. Say so if the user needs its content.</triad>",
  };
}

/** The keys are media types, such as `image/*`. */
function isSupported({ href }: URL, mediaType: string, supported: SupportedUrls): boolean {
  return Object.entries(supported).some(
    ([type, patterns]) =>
      mediaType.toLowerCase().startsWith(type.toLowerCase().replace(/\*.*/, "")) &&
      patterns.some((pattern) => pattern.test(href.toLowerCase())),
  );
}
