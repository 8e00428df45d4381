/** A project with the bundles of this checkout. It takes seconds, because it has no declarations. */
import { cpSync, globSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { writePackageCode } from "../../packages/triad/build/package-code.ts";

const ROOT = resolve(import.meta.dirname, "..", "..");
const BESIDE_CODE = [
  "{agent-worker,cli}/package.json",
  "dashboard/dist/page",
  "migrations/frozen",
  "protocol/data",
];

export async function writeBundledProject(project: string): Promise<void> {
  const own = join(project, "node_modules", "triad");
  await writePackageCode(ROOT, join(own, "lib"));
  for (const path of globSync(BESIDE_CODE, { cwd: join(ROOT, "packages") }))
    cpSync(join(ROOT, "packages", path), join(own, "lib", path), { recursive: true });
  const manifest = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  writeFileSync(
    join(own, "package.json"),
    JSON.stringify({ ...manifest, ...manifest.publishConfig }),
  );
  for (const name of readdirSync(join(ROOT, "node_modules")))
    if (!/^(?:\.|@?triad$)/.test(name))
      symlinkSync(join(ROOT, "node_modules", name), join(project, "node_modules", name));
}
