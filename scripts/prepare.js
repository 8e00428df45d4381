/**
 * Builds the package when npm, pnpm or yarn installs Triad from its git repository. They clone it,
 * install the dependencies, run this script, and pack what package.json names. Plain JavaScript,
 * because the user's Node may be too old for TypeScript.
 *
 * A checkout that scripts/bootstrap has set up stays as it is, because it runs from its sources.
 */
import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { findNode } from "../packages/cli/bin/find-node.js";

const root = resolve(import.meta.dirname, "..");
const packages = join(root, "packages");
const manifestOf = (/** @type {string} */ folder) =>
  JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));

/** The packages import each other by name, but only pnpm links the packages of a workspace. */
function linkPackages() {
  for (const name of readdirSync(packages)) {
    const folder = join(packages, name);
    if (!existsSync(join(folder, "package.json"))) continue;
    const link = join(root, "node_modules", manifestOf(folder).name);
    mkdirSync(dirname(link), { recursive: true });
    rmSync(link, { recursive: true, force: true });
    symlinkSync(folder, link, "dir");
  }
}

/**
 * `exports` names the sources in a checkout and the built files in the package. pnpm makes this
 * change whenever it packs; npm and yarn 1 never do. `gitHead` is for `triad init`; yarn 1 runs
 * this in a copy without `.git`.
 */
function completeManifest() {
  const { publishConfig, ...manifest } = manifestOf(root);
  const isClone = existsSync(join(root, ".git"));
  const gitHead = isClone
    ? execFileSync("git", ["rev-parse", "HEAD"], { cwd: root, encoding: "utf8" }).trim()
    : undefined;
  writeFileSync(
    join(root, "package.json"),
    `${JSON.stringify({ ...manifest, ...publishConfig, gitHead }, undefined, 2)}\n`,
  );
}

const isSetUp = existsSync(join(root, "node_modules", ".triad-bootstrap"));
const isBuilt = existsSync(join(root, "lib")); // npm runs this script twice
if (!isSetUp && !isBuilt) {
  linkPackages();
  execFileSync(await findNode(), [join(packages, "triad", "build", "assemble.ts")], {
    stdio: ["ignore", 2, 2],
  });
  completeManifest();
  process.stderr.write(
    "triad: this clone is now the package. To work on Triad itself, run: git checkout package.json && scripts/bootstrap\n",
  );
}
