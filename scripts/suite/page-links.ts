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

/** Whether the target file exists and has this heading, in the form that GitHub gives to links. */
function leadsSomewhere(page: string, target: string): boolean {
  const [path = "", part] = target.split("#");
  const file = path === "" ? page : join(dirname(page), path);
  if (!existsSync(file) || part === undefined) return existsSync(file);
  const headings = [...readProse(file).matchAll(/^#+ (.+)$/gm)].map(([, text = ""]) =>
    text.toLowerCase(),
  );
  return headings.some(
    (text) => text.replaceAll(/[^\p{L}\p{N} _-]/gu, "").replaceAll(" ", "-") === part,
  );
}

export function findDeadLinks(page: string): readonly string[] {
  return listLinks(page).filter((target) => !leadsSomewhere(page, target));
}
