/**
 * An AI SDK middleware for the attachments of a user's message that have only a URL. When Triad
 * builds a prompt, `createLinkLines` (the protocol's file-lines.ts) writes each of them as a line
 * of text. This middleware turns the line into a file part if the provider can fetch the URL
 * itself, and otherwise into a note for the model.
 *
 * The AI SDK would download a URL that the provider does not support. Triad never does, because the
 * URL comes from the browser, so that would allow server-side request forgery (SSRF).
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

/** Matches `<triad-file>{"url":…}</triad-file>`, and captures the JSON, in which `<` is escaped. */
const LINK_LINE = /<triad-file>(\{"url":[^<]*)<\/triad-file>\n/;

const hasLink = (part: Part): boolean => part.type === "text" && LINK_LINE.test(part.text);

export const linkedFiles: LanguageModelMiddleware = {
  specificationVersion: "v4",
  async transformParams({ params, model }) {
    // Only requests of Triad's own agent loop have the field `released`, so it serves as their
    // marker here. The loop escapes forged link lines (`escapeNoteTags`, `escapeForgedTags`). Any
    // other request may contain raw user text, and is left alone.
    if ((params as CallOptions).asked?.().released === undefined) return params;
    if (!params.prompt.some(({ role, content }) => role === "user" && content.some(hasLink)))
      return params;
    const supportedUrls = await model.supportedUrls;
    const prompt = params.prompt.map((message) =>
      message.role === "user"
        ? {
            ...message,
            content: message.content.flatMap((part) => splitAtLinks(part, supportedUrls)),
          }
        : message,
    );
    return { ...params, prompt };
  },
};

function splitAtLinks(part: Part, supported: SupportedUrls): readonly Part[] {
  if (part.type !== "text" || !hasLink(part)) return [part];
  // `split` puts the captured JSON at the odd indexes.
  return part.text.split(LINK_LINE).flatMap((text, index) => {
    if (index % 2 === 1) return toFilePart(text, supported);
    return text === "" ? [] : { ...part, text };
  });
}

function toFilePart(linkJson: string, supported: SupportedUrls): Part {
  const { url, mediaType = "", filename } = Object(parsedJson(linkJson));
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
