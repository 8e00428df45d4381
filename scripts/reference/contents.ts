/** Reads the manual's contents, of which the site's sidebar and `llms.txt` are made. Pure. */

export interface Section {
  readonly title: string;
  readonly pages: readonly {
    readonly title: string;
    readonly path: string;
    readonly about: string;
  }[];
}

/** @param index the text of docs/README.md */
export function parseContents(index: string): readonly Section[] {
  const [, ...sections] = index.split(/^## /m);
  return sections.map((section) => {
    const rows = [...section.matchAll(/^\| \[(.+?)\]\(([\w/-]+\.md)\) \| (.+) \|$/gm)];
    return {
      title: section.slice(0, section.indexOf("\n")),
      pages: rows.map(([, title = "", path = "", about = ""]) => ({ title, path, about })),
    };
  });
}
