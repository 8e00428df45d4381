/** Reads the code blocks of the pages that users read. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

export interface Block {
  readonly page: string;
  readonly line: number;
  readonly language: string;
  /** What a reader sees. */
  readonly text: string;
  /** The code of a comment `<!-- check … -->` on the lines right after the block. */
  readonly check: string | undefined;
}

/** The second alternative is a check that stands alone. */
const BLOCK = /^ *```(\S*)\n(.*?)\n *```$(?:\n<!-- check\n(.*?)\n-->)?|^<!-- check\n(.*?)\n-->/gms;

export function readBlocks(root: string, page: string): readonly Block[] {
  const markdown = readFileSync(join(root, page), "utf8");
  return [...markdown.matchAll(BLOCK)].map((match) => {
    const [, language = "ts", text = "", attached, alone] = match;
    const line = markdown.slice(0, match.index).split("\n").length;
    return { page, line, language, text, check: attached ?? alone };
  });
}

/** The blocks of the README, and of the manual without Internals. */
export function readUserBlocks(root: string): readonly Block[] {
  const pages = globSync(["README.md", "docs/!(internals)/*.md"], { cwd: root });
  return pages.sort().flatMap((page) => readBlocks(root, page));
}
