/**
 * Builds the parts of the generated Dockerfile that depend on the project: which files are copied,
 * and how the dependencies are installed.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import {
  DOCUMENT_PACKAGES,
  OPTIONAL_VERSIONS,
  S3_PACKAGES,
  TRACE_PACKAGES,
} from "@triad/protocol/internal";
import { TriadError } from "@triad/protocol/words";
import { listDependencies, readManifest, type UserProject } from "../init/user-project.ts";
import type { DeploymentPlan } from "./deployment-plan.ts";

const BASE_IMAGE = "node:24-bookworm-slim";
const NEWEST_PNPM = "npx --yes pnpm@latest";

/** Where a path of the project lies in the image. */
export const toImagePath = ({ root, folder }: UserProject, path: string): string =>
  join("/triad", relative(root, resolve(folder, path)));

/**
 * Corepack runs the version that package.json names in `packageManager`. Without that field it would
 * run the newest one, so the image gets the version that has installed the project. pnpm writes that
 * version into `.modules.yaml`. If it is not there, the Dockerfile says how to pin one.
 */
function choosePnpm(root: string): string {
  // The root of a pnpm workspace needs no package.json.
  if (existsSync(join(root, "package.json")) && readManifest(root).packageManager !== undefined)
    return "corepack pnpm";
  const record = join(root, "node_modules/.modules.yaml");
  const text = existsSync(record) ? readFileSync(record, "utf8") : "";
  const [, installed] = /packageManager"?: "?(pnpm@[\w.-]+)/.exec(text) ?? [];
  return installed === undefined ? NEWEST_PNPM : `npx --yes ${installed}`;
}

function chooseInstallCommand({ manager, root }: UserProject): string {
  switch (manager) {
    case "npm":
      return "npm ci";
    case "pnpm":
      return `${choosePnpm(root)} install --frozen-lockfile`;
    case "yarn":
      return existsSync(join(root, ".yarnrc.yml"))
        ? "YARN_NODE_LINKER=node-modules corepack yarn install --immutable"
        : "yarn install --frozen-lockfile";
    case "bun":
      return "npx --yes bun install --frozen-lockfile";
    case undefined:
      return "npm install";
  }
}

/**
 * The dependencies on tarballs outside the project, which a build can't reach. They are copied
 * beside the Dockerfile.
 * @throws TriadError TRIAD_USAGE for other dependencies outside the project
 */
export function listOutsideTarballs(project: UserProject): readonly string[] {
  return Object.entries(listDependencies(project)).flatMap(([name, specifier]) => {
    const [, path] = /^(?:file:|link:|git\+file:|(?=\.*\/))(.*)/.exec(specifier) ?? [];
    if (path === undefined) return [];
    const file = resolve(project.folder, path);
    if (!relative(project.root, file).startsWith("..")) return [];
    if (file.endsWith(".tgz") && existsSync(file)) return [path];
    const message = `an image can't install ${name} from ${specifier}; pack it, and install the tarball`;
    throw new TriadError("TRIAD_USAGE", message);
  });
}

/**
 * Installs the optional packages into Triad's own folder `lib`. That works after every package
 * manager, and changes no version that the project uses.
 */
function renderOptionalInstall({ project, entry }: DeploymentPlan): string {
  const lib = toImagePath(project, join(entry, "../../.."));
  const packages = [...S3_PACKAGES, ...TRACE_PACKAGES, ...DOCUMENT_PACKAGES].map(
    (name) => `${name}@${OPTIONAL_VERSIONS[name]}`,
  );
  return [`RUN npm install --no-save --prefix "$(realpath ${lib})"`, ...packages].join(" \\\n  ");
}

/** The first stage, up to the `FROM` of the second. */
export function renderBuildStage(plan: DeploymentPlan): string {
  const { project, out } = plan;
  const copies = listOutsideTarballs(project).flatMap((path) => {
    const copy = relative(project.root, join(project.folder, out, "docker", basename(path)));
    // Lockfiles have a relative path, also if package.json has an absolute one.
    const locations = new Set([
      toImagePath(project, path),
      resolve(toImagePath(project, "."), path),
    ]);
    return [...locations].map((place) => `COPY ${JSON.stringify([copy, place])}`);
  });
  const install = chooseInstallCommand(project);
  return [
    `FROM ${BASE_IMAGE} AS build`,
    "WORKDIR /triad",
    "COPY . .",
    ...copies,
    "# With the development dependencies, because tsconfig.json and generators of code may need them. An .npmrc may have a token.",
    ...(install.startsWith(NEWEST_PNPM)
      ? ["# The project's version of pnpm is unknown. Replace `latest` with it (`pnpm --version`)."]
      : []),
    `RUN ${install} && rm -f .npmrc`,
    "# The optional packages for S3, traces and documents. Remove those that you don't need.",
    renderOptionalInstall(plan),
    "# If the team imports code that must be built or generated, add that command here.",
    "",
    `FROM ${BASE_IMAGE}`,
  ].join("\n");
}

export function renderDockerignore({ out }: DeploymentPlan): string {
  const everywhere = [
    "node_modules",
    ".next",
    ".turbo",
    ".triad",
    "*.log",
    ".env",
    ".env.*",
    `${out}/**/secrets`,
  ];
  const lines = [
    "# Secrets, data, and what the build installs itself.",
    ".git",
    ...everywhere.map((name) => `**/${name}`),
  ];
  return `${lines.join("\n")}\n`;
}
