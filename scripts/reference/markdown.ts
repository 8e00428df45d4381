/** Writes Markdown tables, and fills the generated parts of a page. Pure. */

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.map(cellOf).join(" | ")} |`;
  return [line(head), line(head.map(() => "---")), ...rows.map(line)].join("\n");
}

const cellOf = (text: string): string => text.replaceAll("|", "\\|").replaceAll(/\s*\n\s*/g, " ");

export const code = (text: string): string => `\`${text}\``;

const BLOCK = /<!-- from the code: ([\w-]+) -->\n[\s\S]*?<!-- end -->/g;

/**
 * Returns the page with each marked part written again.
 * @throws Error if no text exists for a part, or if the page has no part
 */
export function filled(page: string, blocks: Readonly<Record<string, string>>): string {
  if (page.search(BLOCK) < 0) throw new Error("this page has no generated part");
  return page.replaceAll(BLOCK, (_, name: string) => {
    const block = blocks[name];
    if (block === undefined) throw new Error(`no part of the reference is called "${name}"`);
    return `<!-- from the code: ${name} -->\n${block}\n<!-- end -->`;
  });
}
