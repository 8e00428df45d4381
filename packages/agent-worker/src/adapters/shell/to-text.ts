/** The command `to-text` of the simulated shell, whose other tools read only UTF-8. */
import { encodingOf } from "../../files/text-encoding.ts";
import { joined, sectionsOf } from "../converters/document-text.ts";
import { Unreadable } from "../converters/unreadable.ts";

/**
 * @param name of a sheet, or the number of a page or a slide
 * @throws what `whyUnreadable` explains
 */
export async function toText(bytes: Uint8Array, name: string | undefined): Promise<string> {
  const start = Buffer.from(bytes.subarray(0, 4)).toString("latin1");
  if (start !== "%PDF" && start !== "PK\x03\x04") {
    const encoding = await encodingOf(bytes);
    if (encoding === undefined)
      throw new Unreadable("it is no text, no PDF and no document of Office since 2007");
    return new TextDecoder(encoding).decode(bytes);
  }
  const sections = await sectionsOf(start === "%PDF" ? "pdf" : "office", bytes);
  const filled = sections.filter(({ text }) => text.trim() !== "");
  if (name === undefined && filled.length > 1) return joined(sections);
  const section = name === undefined ? filled[0] : sections.find((one) => one.name === name);
  if (section === undefined)
    throw new Unreadable(
      `it has no part ${name}, only: ${sections.flatMap((one) => one.name ?? []).join(", ")}`,
    );
  return joined([{ text: section.text }]);
}
