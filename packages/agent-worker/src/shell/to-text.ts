/** The command `to-text` of the simulated shell, whose other tools know only UTF-8. */

import type { CommandOutput } from "../authoring/workspace-types.ts";
import { joinSections, readSections, whyUnreadable } from "../documents/document-text.ts";
import type { Section } from "../documents/section.ts";
import { Unreadable } from "../documents/unreadable.ts";
import { decodeText } from "../files/decode-text.ts";
import { type Correction, fail, resolvePath } from "./tool-run.ts";

/** Programs read the text, so the notes about it go to standard error. */
type Output = Pick<CommandOutput, "stdout" | "stderr">;

const omitNotes = (section: Section): Section => ({ ...section, isHidden: false, notes: [] });

function listNotes(sections: readonly Section[]): string {
  const lines = sections.flatMap(({ kind, name, isHidden, notes = [] }) =>
    [...(isHidden ? ["[hidden]"] : []), ...notes].map(
      (note) => `to-text: ${kind} ${name}: ${note}\n`,
    ),
  );
  return lines.join("");
}

/**
 * @param name of a sheet, or the number of a page or a slide
 * @throws what `whyUnreadable` explains
 */
export async function toText(bytes: Uint8Array, name: string | undefined): Promise<Output> {
  const start = Buffer.from(bytes.subarray(0, 4)).toString("latin1");
  if (start !== "%PDF" && start !== "PK\x03\x04") {
    const decoded = decodeText(bytes);
    if (decoded === undefined)
      throw new Unreadable("it is no text, no PDF and no document of Office since 2007");
    const { text, encoding, isGuess } = decoded;
    return {
      stdout: text,
      stderr: isGuess ? `to-text: the encoding is a guess: ${encoding}\n` : "",
    };
  }
  const sections = await readSections(start === "%PDF" ? "pdf" : "office", bytes, "plain");
  const filled = sections.filter(({ text }) => text.trim() !== "");
  if (name === undefined && filled.length > 1)
    return { stdout: joinSections(sections.map(omitNotes)), stderr: listNotes(sections) };
  const section = name === undefined ? filled[0] : sections.find((one) => one.name === name);
  if (section === undefined)
    throw new Unreadable(
      `it has no part ${name}, only: ${sections.flatMap((one) => one.name ?? []).join(", ")}`,
    );
  return {
    stdout: joinSections([{ text: section.text }]),
    stderr: listNotes(name === undefined ? sections : [section]),
  };
}

export const runToText: Correction = async ([path, name], run) => {
  if (path === undefined || path === "--help") return fail(run, "usage: to-text FILE [SHEET]");
  const { fs } = run.context;
  if (!(await fs.exists(resolvePath(run, path))))
    return fail(run, `${path}: No such file or directory`);
  return toText(await fs.readFileBuffer(resolvePath(run, path)), name).then(
    (output) => ({ ...output, exitCode: 0 }),
    (error: unknown) => fail(run, `${path} can't be read, because ${whyUnreadable(error)}`),
  );
};
