/** Checks a project that has installed only Triad: its size, and what needs an optional package. */
import { mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "@triad/testkit";
import { build } from "esbuild";
import { assert, type Checks } from "./checks.ts";
import type { OutsideProject } from "./outside-project.ts";

const INSTALL_BYTES_MAX = 145_000_000;

export async function checkOptionalPackages(
  root: string,
  outside: OutsideProject,
  project: string,
  checks: Checks,
): Promise<void> {
  await checks.check("Triad and its dependencies have at most 145 MB", async () => {
    const ran = await outside.run("npm", ["ls", "--all", "--parseable", "--omit=dev"], project);
    // The first line is the project. A package's folder also contains its nested packages.
    const files = new Set(ran.out.trim().split("\n").slice(1).flatMap(listFiles));
    const bytes = [...files].reduce((sum, file) => sum + statSync(file).size, 0);
    assert(bytes > 0 && bytes <= INSTALL_BYTES_MAX, `${bytes} bytes`, ran);
  });

  const folder = join(project, "optional");
  mkdirSync(folder);
  writeFileSync(join(folder, "team.ts"), 'export { default } from "../team.ts";');
  const triad = join(project, "node_modules", ".bin", "triad");
  const sheet = join(root, "packages/agent-worker/test/fixtures/documents/costs.xlsx");
  const port = await freePorts(2);
  const start = [triad, "start", "team.ts", "--http", String(port), "--data-dir", "data"];
  for (const [what, args, name] of [
    ["S3", ["TRIAD_FILES=s3://files", ...start], "@aws-sdk/client-s3@3"],
    [
      "traces",
      [`OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:${port + 1}`, ...start],
      "sdk-trace@3",
    ],
    ["a workbook", [triad, "run", sheet], "yauzl@3"],
  ] as const)
    await checks.check(`the error for ${what} has the install command`, async () => {
      const ran = await outside.run("/usr/bin/env", args, folder);
      assert(ran.code === 2 && new RegExp(`npm install .*${name}`).test(ran.err), what, ran);
    });
  rmSync(folder, { recursive: true });

  await checks.check("a server's bundler needs no optional package", async () => {
    const stdin = { contents: 'export * from "triad";', resolveDir: project };
    await build({ stdin, bundle: true, platform: "node", format: "esm", write: false });
  });
}

const listFiles = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
