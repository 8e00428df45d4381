/** `llms.txt`, the index of the manual in the form that coding agents look for. Pure. */

/** @param index the text of docs/README.md */
export function llmsText(index: string): string {
  const [opening = "", ...chapters] = index.split(/^(?=## )/m);
  const [, about = ""] = opening.split("\n\n");
  const lists = chapters.map((chapter) => {
    const rows = [...chapter.matchAll(/^\| \[(.+?)\]\(([\w/-]+\.md)\) \| (.+) \|$/gm)];
    const links = rows.map(([, title, page, meaning]) => `- [${title}](docs/${page}): ${meaning}`);
    return links.length === 0 ? "" : `\n${chapter.split("\n")[0]}\n${links.join("\n")}\n`;
  });
  return `# Triad\n\n> ${about.replaceAll("\n", " ")}\n${lists.join("")}`;
}
