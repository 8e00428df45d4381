/** Serves or builds the manual's site. `scripts/docs` runs this. */
import { execFileSync } from "node:child_process";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  watch,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import { collectSiteFiles } from "./pages.ts";

const SITE = import.meta.dirname;
const ROOT = resolve(SITE, "../..");
const PAGES = join(SITE, ".pages");

/** What we use of VitePress, whose own types are not installed with the workspace. */
interface VitePress {
  build(root: string, options: { base: string }): Promise<void>;
  createServer(root: string, options: object): Promise<{ listen(): Promise<unknown> }>;
}

const hasContent = (file: string, content: string | Buffer): boolean =>
  existsSync(file) && readFileSync(file).equals(Buffer.from(content));

function loadVitePress(): Promise<VitePress> {
  const lock = join(SITE, "package-lock.json");
  const installed = join(SITE, "node_modules/.installed");
  if (!hasContent(installed, readFileSync(lock))) {
    console.error("Installing the site's packages (once per lockfile) …");
    const flags = ["--include=dev", "--ignore-scripts", "--no-audit", "--no-fund"];
    execFileSync("npm", ["ci", ...flags], { cwd: SITE, stdio: "inherit" });
    copyFileSync(lock, installed);
  }
  return import(import.meta.resolve("vitepress"));
}

function writeChangedPages(sourceUrl?: string): void {
  for (const [path, content] of collectSiteFiles(ROOT, sourceUrl)) {
    const file = join(PAGES, path);
    mkdirSync(dirname(file), { recursive: true });
    if (!hasContent(file, content)) writeFileSync(file, content);
  }
}

const report = (error: unknown): void =>
  console.error(`error: ${error instanceof Error ? error.message : error}`);

async function serve({ port }: { port: number }): Promise<void> {
  writeChangedPages();
  const { createServer } = await loadVitePress();
  const server = await createServer(SITE, {
    host: "127.0.0.1",
    port,
    strictPort: true,
    cors: false,
  });
  await server.listen();
  watch(join(ROOT, "docs"), { recursive: true }, () => {
    try {
      writeChangedPages();
    } catch (error) {
      report(error);
    }
  });
  console.log(`The manual is at http://127.0.0.1:${port}. Stop it with Ctrl+C.`);
}

async function build({ base, sourceUrl }: { base: string; sourceUrl?: string }): Promise<void> {
  writeChangedPages(sourceUrl);
  const vitePress = await loadVitePress();
  await vitePress.build(SITE, { base: join("/", base, "/") });
  console.log(`The site is in ${join(SITE, "dist")}.`);
}

function parsePort(text: string): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError("Use a number from 1 to 65535.");
}

const program = new Command("scripts/docs")
  .description("The manual as a site, with a sidebar and a search.")
  .hook("preAction", () => rmSync(PAGES, { recursive: true, force: true }));
program
  .command("serve", { isDefault: true })
  .description("serve the site, and follow changes of the pages (the default)")
  .option("--port <number>", "the port on 127.0.0.1", parsePort, 5170)
  .action(serve);
program
  .command("build")
  .description("write static files to scripts/site/dist")
  .option("--base <path>", "the path under which they are served", "/")
  .option("--source-url <url>", "where links to the repository's code lead")
  .action(build);

await program.parseAsync().catch((error: unknown) => {
  report(error);
  process.exit(1);
});
