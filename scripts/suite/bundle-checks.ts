/** Checks, in an installed project, that the package's bundles behave as their sources do. */
import {
  cpSync,
  globSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { DOCUMENT_PACKAGES } from "@triad/protocol/internal";
import { build } from "esbuild";
import { assert, type Checks } from "./checks.ts";
import type { OutsideProject } from "./outside-project.ts";

const PROGRAM = `
import { openAsBlob } from "node:fs";
import { startTriad } from "triad";
const triad = await startTriad({ team: "team.ts", folder: ".triad", log: "warn" });
const ask = async (order) => (await (await triad.submit({ input: "Go", ...order })).result()).output;
const file = await triad.client.files.upload(await openAsBlob("costs.xlsx"), "costs.xlsx");
const [reader, shell] = await Promise.all([
  ask({ to: "reader", files: [file] }),
  ask({ to: "shell" }),
  ask({ to: "thrower" }).catch(String),
]);
console.log(JSON.stringify({ reader, shell }));
await triad.close();
`;

/** Prints the exported functions and classes whose names a bundler has changed. */
const RENAMED = `
for (const entry of ["triad", "triad/client", "triad/testing"])
  for (const value of Object.values(await import(entry)))
    if (typeof value === "function" && /^_|\\d$/.test(value.name)) console.log(value.name);
`;

export async function checkBundles(
  root: string,
  outside: OutsideProject,
  project: string,
  checks: Checks,
): Promise<void> {
  await checks.check("a document, the shell, and a stack with a source map", () =>
    runTeam(root, outside, join(project, "bundled")),
  );
  await checks.check("exported functions and classes keep their names", async () => {
    const args = ["--input-type=module", "--eval", RENAMED];
    const ran = await outside.run(process.execPath, args, project);
    assert(ran.code === 0 && ran.out === "", "renamed", ran);
  });
  await checks.check("a browser gets the client, without Node or NATS", async () => {
    const { metafile } = await build({
      stdin: { contents: 'export * from "triad";', resolveDir: project },
      bundle: true,
      platform: "browser",
      write: false,
      metafile: true,
    });
    const unwanted = Object.keys(metafile.inputs).filter((file) => /@nats-io|\/zod\//.test(file));
    assert(unwanted.length === 0, unwanted.join("\n"));
  });
  await checks.check("a bundle imports only files of its own build", async () =>
    checkImports(join(project, "node_modules", "triad", "lib")),
  );
}

async function runTeam(root: string, outside: OutsideProject, folder: string): Promise<void> {
  // Node can't run an enum, so Triad compiles the file.
  const source = readFileSync(join(import.meta.dirname, "teams", "bundled.ts"), "utf8");
  const team = `enum Compiled { Yes }\n${source}`;
  const sheet = join(root, "packages/agent-worker/test/fixtures/documents/costs.xlsx");
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  for (const name of ["just-bash", ...DOCUMENT_PACKAGES])
    symlinkSync(join(root, "node_modules", name), join(folder, "node_modules", name));
  cpSync(sheet, join(folder, "costs.xlsx"));
  writeFileSync(join(folder, "team.ts"), team);
  writeFileSync(join(folder, "run.mjs"), PROGRAM);
  const ran = await outside.run(process.execPath, ["run.mjs"], folder);
  rmSync(folder, { recursive: true });
  assert(ran.code === 0, "run.mjs", ran);
  const { reader, shell } = JSON.parse(ran.out) as { reader: string; shell: string };
  assert(reader === "2.5 kg" && shell === "42\n", "the answers", ran);
  const line = team.split("\n").findIndex((text) => text.includes("throw new")) + 1;
  const onlyFrame = String.raw`"Error: thrown on purpose\\n +at [^\\]*team\.ts:${line}:\d+\)?"`;
  assert(new RegExp(onlyFrame).test(ran.err), "the stack", ran);
}

function checkImports(lib: string): void {
  const bundles = globSync("*/dist-*/**/*.js", { cwd: lib });
  assert(bundles.length > 0, "the package has no bundles");
  const imported = /(?:^(?:import|\}).* from |^import |\bimport\()"(\.[^"]+)"/gm;
  for (const file of bundles)
    for (const [, path = ""] of readFileSync(join(lib, file), "utf8").matchAll(imported)) {
      const target = join(dirname(file), path);
      assert(bundles.includes(target), `${file} imports ${target}`);
    }
}
