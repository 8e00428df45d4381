/** The text of a PDF or an Office document. Sheets come as CSV. */
import { DOCUMENT_PACKAGES, formatInstallCommand } from "@triad/protocol/internal";
import type { CellForm, Section } from "./section.ts";
import { describeMissingPackages, Unreadable } from "./unreadable.ts";

const CAUSE_LENGTH_MAX = 200;

/** Follows the word "because". */
export function whyUnreadable(error: unknown): string {
  if (error instanceof Unreadable) return error.message;
  if (error instanceof Error && error.name === "PasswordException") return "it has a password";
  if (Object(error).code === "ERR_MODULE_NOT_FOUND")
    return describeMissingPackages(formatInstallCommand(DOCUMENT_PACKAGES));
  const [cause = ""] = (error instanceof Error ? error.message : String(error)).split("\n");
  return `it is damaged (${cause.slice(0, CAUSE_LENGTH_MAX)})`;
}

/** @throws what {@link whyUnreadable} explains */
export async function readSections(
  of: "pdf" | "office",
  bytes: Uint8Array,
  form: CellForm,
): Promise<readonly Section[]> {
  const sections =
    of === "pdf"
      ? await (await import("./pdf/pdf.ts")).readPdf(bytes)
      : await (await import("./office/office.ts")).readOffice(bytes, form);
  if (sections.every(({ text }) => text.trim() === ""))
    throw new Unreadable("it has no text. It is empty, or has only pictures such as scans");
  return sections;
}

function writeSection({ kind, name, text, isHidden, notes = [] }: Section): string {
  const heading = kind && `# ${kind} ${name}${isHidden ? " (hidden)" : ""}`;
  // The notes of a long sheet would be cut off, and could be taken for rows.
  const body =
    kind === "Sheet" && notes.length > 0
      ? [`${notes.join("\n")}\n`, text.trimEnd()]
      : [text.trimEnd(), ...notes];
  return `${[heading, ...body].filter(Boolean).join("\n")}\n`;
}

export const joinSections = (sections: readonly Section[]): string =>
  sections.map(writeSection).join("\n");

export const documentText = async (of: "pdf" | "office", bytes: Uint8Array): Promise<string> =>
  joinSections(await readSections(of, bytes, "shown"));
