/**
 * Makes a checkout run its assembled package in place of its sources: the command, and each import
 * of `triad` or `@triad/…`. The image of deploy/docker does this to its copy of the checkout.
 */
import { globSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";

const root = resolve(import.meta.dirname, "..", "..", "..");
const manifests = globSync("lib/*/package.json", { cwd: root });
if (manifests.length === 0) throw new Error("there is no lib/: run assemble.ts first");

for (const file of manifests) {
  const { name } = JSON.parse(readFileSync(join(root, file), "utf8")) as { name?: string };
  if (name === undefined) continue;
  const link = join(root, "node_modules", name);
  mkdirSync(dirname(link), { recursive: true });
  rmSync(link, { force: true });
  symlinkSync(relative(dirname(link), join(root, dirname(file))), link);
}

const file = join(root, "package.json");
const { publishConfig, ...manifest } = JSON.parse(readFileSync(file, "utf8"));
writeFileSync(file, `${JSON.stringify({ ...manifest, ...publishConfig }, undefined, 2)}\n`);
