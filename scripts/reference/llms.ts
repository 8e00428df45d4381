/** `llms.txt`, the index of the manual in the form that coding agents look for. Pure. */
import { parseContents } from "./contents.ts";

/** @param index the text of docs/README.md */
export function llmsText(index: string): string {
  const [, summary = ""] = index.split("\n\n");
  const lists = parseContents(index).map((section) => {
    const links = section.pages.map(
      ({ title, path, about }) => `- [${title}](docs/${path}): ${about}`,
    );
    return `\n## ${section.title}\n${links.join("\n")}\n`;
  });
  return `# Triad\n\n> ${summary.replaceAll("\n", " ")}\n${lists.join("")}`;
}
