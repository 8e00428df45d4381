/**
 * `triad init`: creates a project with a team of two agents and a test that passes, or adds a team
 * to an existing project. It never overwrites a file.
 */
import { existsSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { messageOf, TriadError } from "@triad/protocol/words";
import { makeFolder } from "../../files/make-folder.ts";
import { addEntries, renderTeamFiles } from "../../init/add-to-project.ts";
import { packageManagerOf } from "../../init/package-manager.ts";
import { type Origin, originOf } from "../../init/packages-origin.ts";
import {
  PACKAGE_FOLDER,
  packageToPack,
  packCommand,
  packedPackage,
  projectFiles,
  publishedPackage,
  shellWord,
  TARBALLS_FOLDER,
  tarballIn,
} from "../../init/project-files.ts";
import { listDependencies, readUserProject } from "../../init/user-project.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json } from "../../terminal/output.ts";
import { packageVersion } from "../../version.ts";

export interface InitFlags {
  readonly from?: string;
  readonly json?: boolean;
}

export async function runInit(path: string | undefined, flags: InitFlags): Promise<number> {
  const folder = resolve(path ?? ".");
  const origin: Origin =
    flags.from === undefined
      ? originOf(PACKAGE_FOLDER)
      : { kind: "tarball", file: tarballIn(resolve(flags.from)) };
  const hasProject = existsSync(join(folder, "package.json"));
  const { files, next } = (hasProject ? extendProject : createProject)(folder, origin, flags);
  const extended = hasProject ? ["package.json", ".gitignore"] : [];
  if (flags.json === true) json({ folder, files, next, ...(hasProject ? { extended } : {}) });
  else {
    data(`${folder}: ${files.join(", ")}`);
    if (hasProject) data(`added entries to ${extended.join(" and ")}`);
    data(`\nNext:\n${next.map((line) => `  ${line}`).join("\n")}`);
  }
  return EXIT.done;
}

interface Outcome {
  readonly files: readonly string[];
  readonly next: readonly string[];
}

function createProject(folder: string, origin: Origin, flags: InitFlags): Outcome {
  const triad = chooseDependencySpec(origin, folder);
  const manager = packageManagerOf(process.env["npm_config_user_agent"] ?? "", triad);
  const files = new Map([...projectFiles(folder, triad), ...Object.entries(manager.files)]);
  refuseOverwriting(folder, [...files.keys()], flags.from);
  writeFiles(folder, files);
  const commands = [manager.install, manager.test, `${manager.run} triad dev team.ts`];
  return { files: [...files.keys()], next: [...listFirstCommands(folder, origin), ...commands] };
}

function extendProject(folder: string, origin: Origin, flags: InitFlags): Outcome {
  const project = readUserProject(folder);
  const hasTriad = "triad" in listDependencies(project);
  const triad = hasTriad ? undefined : chooseDependencySpec(origin, folder);
  const files = renderTeamFiles(project);
  refuseOverwriting(folder, ["team.ts", ...files.keys()], flags.from);
  writeFiles(folder, files);
  addEntries(project, triad);
  const { manager = "npm" } = project;
  const next = [
    ...listFirstCommands(folder, hasTriad ? undefined : origin),
    ...(hasTriad ? [] : [`${manager} install`]),
    `${manager} run triad:test`,
    `${manager} run triad:dev`,
  ];
  return { files: [...files.keys()], next };
}

function writeFiles(folder: string, files: ReadonlyMap<string, string>): void {
  try {
    for (const [name, text] of files) {
      makeFolder(dirname(join(folder, name)));
      // "wx" also protects a file that was created after the check.
      writeFileSync(join(folder, name), text, { flag: "wx" });
    }
  } catch (cause) {
    const message = `the project can't be written to ${folder}: ${messageOf(cause)}`;
    throw new TriadError("TRIAD_USAGE", message, undefined, { cause });
  }
}

/** By default, the package comes from where this command was installed from. */
function chooseDependencySpec(origin: Origin, folder: string): string {
  switch (origin.kind) {
    case "registry":
      return publishedPackage();
    case "tarball":
      return packedPackage(origin.file, folder);
    case "url":
      return origin.url;
    case "checkout":
      return packageToPack();
    case "unknown":
      throw new TriadError(
        "TRIAD_USAGE",
        "can't tell where this installation of Triad came from; give the folder with Triad's tarball: --from DIR",
      );
  }
}

function refuseOverwriting(
  folder: string,
  names: readonly string[],
  from: string | undefined,
): void {
  if (existsSync(folder) && !statSync(folder).isDirectory())
    throw new TriadError("TRIAD_USAGE", `${folder} is a file; name a folder for the project`);
  const conflicts = names.filter((name) => existsSync(join(folder, name)));
  if (conflicts.length === 0) return;
  // A user who names a tarball and an existing project probably wants to add Triad to that project.
  const instead =
    from !== undefined && existsSync(join(folder, "package.json"))
      ? `, or add Triad to this project: npm install ${shellWord(from)}/triad-${packageVersion()}.tgz`
      : "";
  const message = `${folder} already has ${conflicts.join(", ")}, which \`triad init\` does not overwrite; choose another folder${instead}`;
  throw new TriadError("TRIAD_USAGE", message);
}

/** @param origin undefined if the project has Triad already */
function listFirstCommands(folder: string, origin: Origin | undefined): readonly string[] {
  const relativePath = relative(process.cwd(), folder);
  return [
    ...(origin?.kind === "checkout"
      ? [`(cd ${shellWord(origin.root)} && ${packCommand(join(folder, TARBALLS_FOLDER))})`]
      : []),
    ...(relativePath === "" ? [] : [`cd ${shellWord(relativePath)}`]),
  ];
}
