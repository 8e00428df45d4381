/** Reads the comment of a public declaration. Pure. */

export interface Comment {
  /** Markdown on one line. */
  readonly prose: string;
  readonly examples: readonly string[];
}

const EXAMPLE = /@example\s+(.*?)(?=\n@|$)|```\w*\n(.*?)\n```/gs;

export function parseComment(comment: string): Comment {
  const examples = [...comment.matchAll(EXAMPLE)].map(
    ([, tagged, fenced = ""]) => tagged ?? fenced,
  );
  const prose = comment
    .replaceAll(EXAMPLE, "")
    .replaceAll(/\{@link ([^}]+)\}/g, "`$1`")
    .replaceAll(/@(?:param|throws|returns)[^@]*/g, (tag) => `${tag.trim().replace(/\.$/, "")}. `)
    .replaceAll(/@param (\w+)/g, "`$1`:")
    .replaceAll(/@throws(?: TriadError(?= TRIAD_))?/g, "Throws")
    .replaceAll("@returns", "Returns")
    .replaceAll(/\bdocs\/([\w/-]+\.md)/g, "[guide](../$1)")
    .replaceAll(/\s+/g, " ")
    .trim();
  return { prose, examples };
}
