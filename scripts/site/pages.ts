/**
 * Turns the manual into the site's sources. Pages are written for the repository and the package, so
 * their links may leave `docs`. The site also gets each page and picture that they lead to.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { findDeadLinks } from "../suite/page-links.ts";

const ON_SITE = /\.(?:md|png|svg)$/;
const EXAMPLE_CODE = /^examples\/.*\.tsx?$/;
/** Code comes first, so that nothing in it is taken for a comment or a link. */
const CODE_OR_COMMENT = /(```.*?```|`[^`\n]*`)|<!--.*?-->/gs;
const CODE_OR_LINK = /```.*?```|\[((?:`[^`\n]*`|[^[\]`])*)\]\((?!https?:)([^)\s#]+)(#[^)\s]*)?\)/gs;

function toSitePath(file: string): string {
  const path = file.startsWith("docs/") ? relative("docs", file) : join("project", file);
  return EXAMPLE_CODE.test(file) ? `${path}.md` : path.replace(/README\.md$/, "index.md");
}

/** Puts the README's picture and team where a page of `docs` asks for them. */
function addSample(root: string, page: string): string {
  return page.replace("<!-- the README's sample -->", () => {
    const readme = readFileSync(join(root, "README.md"), "utf8");
    const [picture] = /^!\[.*\)$/m.exec(readme) ?? [];
    const [team] = /^```ts$.*?^```$/ms.exec(readme) ?? [];
    if (picture === undefined || team === undefined) {
      throw new Error("README.md lacks the picture or the team for the site's first page");
    }
    return `${picture.replace("(docs/", "(")}\n\nA team is one file:\n\n${team}`;
  });
}

/**
 * Returns the contents of the site's files, by their paths.
 * @param sourceUrl where the repository's files can be read. Without it, the code of an example
 * becomes a page, and a link to other code becomes text
 * @throws Error if a link is dead
 */
export function collectSiteFiles(
  root: string,
  sourceUrl?: string,
): ReadonlyMap<string, string | Buffer> {
  const reached = new Set(["docs/README.md"]);

  function convertPage(page: string): string {
    const dead = findDeadLinks(join(root, page));
    if (dead.length > 0) throw new Error(`${page} has dead links: ${dead.join(", ")}`);
    const visible = addSample(root, readFileSync(join(root, page), "utf8")).replaceAll(
      CODE_OR_COMMENT,
      "$1",
    );
    return visible.replaceAll(
      CODE_OR_LINK,
      (all, text: string, path: string | undefined, anchor = "") => {
        if (path === undefined) return all;
        const linked = join(dirname(page), path);
        const readme = join(linked, "README.md");
        const target = existsSync(join(root, readme)) ? readme : linked;
        if (!ON_SITE.test(target)) {
          if (sourceUrl) return `[${text}](${sourceUrl}/${target})`;
          if (!EXAMPLE_CODE.test(target)) return text;
        }
        reached.add(target);
        return `[${text}](./${relative(dirname(toSitePath(page)), toSitePath(target))}${anchor})`;
      },
    );
  }

  function convertFile(file: string): string | Buffer {
    if (file.endsWith(".md")) return convertPage(file);
    const content = readFileSync(join(root, file));
    return EXAMPLE_CODE.test(file) ? `# ${file}\n\n~~~tsx\n${content}~~~\n` : content;
  }

  const files = new Map<string, string | Buffer>();
  for (const file of reached) files.set(toSitePath(file), convertFile(file));
  return files;
}
