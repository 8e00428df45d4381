/**
 * Reads a folder of Agent Skills: instructions for special jobs, with their scripts and files. They
 * have nothing to do with the skills of the router.
 */
import { hash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { limits, messageOf } from "@triad/protocol";
import { z } from "zod";
import { type KeptFile, keptFolder } from "./kept-folders.ts";

/** Their folder in a workspace. */
export const SKILLS_FOLDER = "skills";

export interface SkillFile {
  /** In the workspace. */
  readonly path: string;
  readonly content: Buffer;
  readonly sha256: string;
}

export interface AgentSkills {
  readonly list: readonly {
    readonly name: string;
    readonly description: string;
    readonly path: string;
  }[];
  readonly files: readonly SkillFile[];
}

export const FILES_MAX = 1_000;

const FRONT_MATTER = z.object({
  name: z.string().trim().min(1).max(64),
  // The specification allows 1,024 characters, but published skills have more.
  description: z.string().trim().min(1).max(4_096),
});

/** @throws why the folder can't be used */
export function readSkills(folder: string): AgentSkills {
  const files = keptFolder(pathToFileURL(join(folder, sep)).href, () => readFolder(folder)).map(
    ({ url, source }) => {
      const content = Buffer.from(source, "base64");
      return {
        path: [SKILLS_FOLDER, ...relative(folder, fileURLToPath(url)).split(sep)].join("/"),
        content,
        sha256: hash("sha256", content, "hex"),
      };
    },
  );
  const list = files
    .filter(({ path }) => path.endsWith("/SKILL.md"))
    .map((file) => ({ ...parseFrontMatter(file), path: file.path }));
  if (list.length === 0)
    throw new Error(`${folder} has no SKILL.md; give each skill a folder with that file`);
  const duplicate = list.find(({ name }, i) => list.findIndex((other) => other.name === name) < i);
  if (duplicate !== undefined) throw new Error(`two skills are named "${duplicate.name}"`);
  return { list, files };
}

/** Without hidden files and packages. */
function readFolder(folder: string): readonly KeptFile[] {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new Error(`there is no folder ${folder}`);
  const files: KeptFile[] = [];
  let bytes = 0;
  const add = (path: string): void => {
    const stats = statSync(path);
    if (stats.isDirectory())
      for (const name of readdirSync(path).sort())
        if (!name.startsWith(".") && name !== "node_modules") add(join(path, name));
    if (!stats.isFile()) return;
    bytes += stats.size;
    if (bytes > limits.AGENT_SKILLS_BYTES_MAX || files.length === FILES_MAX)
      throw new Error(
        `${folder} may have ${FILES_MAX} files and ${limits.AGENT_SKILLS_BYTES_MAX / 2 ** 20} MiB`,
      );
    files.push({ url: pathToFileURL(path).href, source: readFileSync(path, "base64") });
  };
  add(folder);
  return files;
}

function parseFrontMatter({ path, content }: SkillFile): z.infer<typeof FRONT_MATTER> {
  const [, yaml = ""] =
    /^---[ \t]*\r?\n(.*?)\r?\n---/s.exec(new TextDecoder().decode(content)) ?? [];
  // Loaded here, because most teams have no skills.
  const { parse } = createRequire(import.meta.url)("yaml") as typeof import("yaml");
  const requirement = `${path} must begin with \`name\` and \`description\` as YAML, between two lines \`---\``;
  try {
    return FRONT_MATTER.parse(parse(yaml));
  } catch (cause) {
    const [first] = cause instanceof z.ZodError ? cause.issues : [];
    const why =
      first === undefined
        ? messageOf(cause).split("\n")[0]
        : [...first.path, first.message].join(": ");
    throw new Error(`${requirement} (${why})`, { cause });
  }
}
