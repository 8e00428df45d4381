/** The text of a PDF or an Office document. Sheets come as CSV. */
import type { Section } from "./section.ts";
import { Unreadable } from "./unreadable.ts";

const CAUSE_LENGTH_MAX = 200;

/** Follows the word "because". */
export function whyUnreadable(error: unknown): string {
  if (error instanceof Unreadable) return error.message;
  if (error instanceof Error && error.name === "PasswordException") return "it has a password";
  const [cause = ""] = (error instanceof Error ? error.message : String(error)).split("\n");
  return `it is damaged (${cause.slice(0, CAUSE_LENGTH_MAX)})`;
}

async function pagesOf(bytes: Uint8Array): Promise<readonly Section[]> {
  const { extractText } = await import("unpdf");
  const { text } = await extractText(new Uint8Array(bytes));
  return text.map((page, i) => ({ kind: "Page", name: String(i + 1), text: page }));
}

/** @throws what {@link whyUnreadable} explains */
export async function sectionsOf(
  of: "pdf" | "office",
  bytes: Uint8Array,
): Promise<readonly Section[]> {
  const sections =
    of === "pdf" ? await pagesOf(bytes) : await (await import("./office.ts")).officeSections(bytes);
  if (sections.every(({ text }) => text.trim() === ""))
    throw new Unreadable("it has no text. It is empty, or has only pictures such as scans");
  return sections;
}

export const joined = (sections: readonly Section[]): string =>
  sections
    .map(
      ({ kind, name, text }) =>
        `${kind === undefined ? "" : `# ${kind} ${name}\n`}${text.trimEnd()}\n`,
    )
    .join("\n");

export const documentText = async (of: "pdf" | "office", bytes: Uint8Array): Promise<string> =>
  joined(await sectionsOf(of, bytes));
