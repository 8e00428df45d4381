/** Checks the links of a Markdown page, in the checkout or in the installed package. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const readProse = (page: string): string =>
  readFileSync(page, "utf8").replace(/```[\s\S]*?```/g, "");

/** Targets of links to other files: `../x.md#part`, or `#part` for the same page. */
export function listLinks(page: string): readonly string[] {
  return [...readProse(page).matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, target]) => target ?? "")
    .filter((target) => !/^https?:/.test(target));
}

/** The anchor that GitHub gives to a heading. The site uses the same. */
export const toAnchor = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
    .replaceAll(" ", "-");

/** The anchors of a page's headings. */
export function listAnchors(page: string): readonly string[] {
  return [...readProse(page).matchAll(/^#+ (.+)$/gm)].map(([, heading = ""]) => toAnchor(heading));
}

/** Whether the target file exists and has this anchor. */
function leadsSomewhere(page: string, target: string): boolean {
  const [path = "", part] = target.split("#");
  const file = path === "" ? page : join(dirname(page), path);
  if (!existsSync(file) || part === undefined) return existsSync(file);
  return listAnchors(file).includes(part);
}

export function findDeadLinks(page: string): readonly string[] {
  return listLinks(page).filter((target) => !leadsSomewhere(page, target));
}
