/**
 * Uses Triad as the developer of a web application would: installs it with npm from the checkout's
 * git repository, builds a Next.js app with it, and asks its agents from a page in a real browser
 * and from a route on the server.
 */
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { freePorts } from "@triad/testkit";
import { chromium } from "playwright-core";
import { assert, Checks } from "./checks.ts";
import { findProgram } from "./debian-package.ts";
import { OutsideProject } from "./outside-project.ts";
import type { Counts, Part } from "./part.ts";

const READY_MS_MAX = 60_000;
/** npm builds Triad in its own clone. */
const INSTALL_MS_MAX = 600_000;
const WANTED = "Where is order 8?";
const ANSWER = "Order 8 is a lamp";

/** The files of the app. The page is served from another port than the API that it uses. */
const APP: Readonly<Record<string, string>> = {
  "next.config.js": `export default { serverExternalPackages: ["triad"] };`,
  "app/layout.js": `export default ({ children }) => <html lang="en"><body>{children}</body></html>;`,
  "app/page.js": `"use client";
import { useState } from "react";
import { TriadClient } from "triad";
export default function Page() {
  const [answer, setAnswer] = useState("");
  const ask = async () => {
    const client = await TriadClient.connect({ url: process.env.NEXT_PUBLIC_TRIAD });
    const task = await client.submit({ input: "${WANTED}" });
    setAnswer((await task.result()).output);
  };
  return <main><button onClick={ask}>Ask</button><output>{answer}</output></main>;
}`,
  "app/ask/route.js": `import { startTriad } from "triad";
export async function GET() {
  const triad = await (globalThis.triad ??= startTriad({ team: "team.ts", folder: ".triad-next" }));
  const task = await triad.submit({ input: "${WANTED}" });
  return new Response((await task.result()).output);
}
export const dynamic = "force-dynamic";`,
};

async function answered(url: string): Promise<void> {
  const endMs = performance.now() + READY_MS_MAX;
  while (!(await fetch(url).catch(() => undefined))?.ok) {
    assert(performance.now() < endMs, `${url} does not answer`);
    await sleep(200);
  }
}

async function askInBrowser(url: string): Promise<string> {
  const executablePath = findProgram("chromium-headless-shell") ?? findProgram("chromium");
  assert(executablePath !== undefined, "there is no Chromium: sudo apt-get install chromium");
  await using browser = await chromium.launch({
    executablePath,
    args: process.getuid?.() === 0 ? ["--no-sandbox"] : [],
  });
  const page = await browser.newPage();
  await page.goto(url);
  await page.getByRole("button").click();
  const answer = page.locator("output", { hasText: /./ });
  return (await answer.textContent()) ?? "";
}

async function useApp(outside: OutsideProject, project: string, checks: Checks): Promise<void> {
  const port = await freePorts();
  const [api, web] = [`http://127.0.0.1:${port}`, `http://localhost:${port + 1}`];
  const next = join(project, "node_modules", "next", "dist", "bin", "next");
  const isBuilt = await checks.check("next build", async () => {
    const ran = await outside.run(
      "/usr/bin/env",
      [`NEXT_PUBLIC_TRIAD=${api}`, process.execPath, next, "build"],
      project,
    );
    assert(ran.code === 0, "next build", ran);
  });
  if (!isBuilt) return;
  const dev = ["npx", "triad", "dev", "team.ts", "--http", String(port)];
  const stops = [
    // npx does not pass a signal on to the command that it runs.
    outside.start("/usr/bin/env", [`TRIAD_HTTP_ORIGINS=${web}`, ...dev], project, {
      withChildren: true,
    }),
    outside.start(
      process.execPath,
      [next, "start", "--hostname", "127.0.0.1", "--port", String(port + 1)],
      project,
    ),
  ];
  try {
    await checks.check("a page on another port uses triad dev", async () => {
      await Promise.all([answered(`${api}/readyz`), answered(web)]);
      const answer = await askInBrowser(web);
      assert(answer.startsWith(ANSWER), answer);
    });
    await checks.check("startTriad in a route of Next.js", async () => {
      const answer = await (await fetch(`${web}/ask`)).text();
      assert(answer.startsWith(ANSWER), answer);
    });
  } finally {
    await Promise.all(stops.map((stop) => stop()));
  }
}

async function adopt(root: string, outside: OutsideProject): Promise<Counts> {
  const checks = new Checks();
  const project = outside.path("shop");
  const made = outside.path("made");
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), '{ "private": true, "type": "module" }');
  const repository = `git+${pathToFileURL(root).href}`;
  const isThere =
    (await checks.check(`npm install ${repository}, and Next.js`, async () => {
      const wanted = [repository, "next@16", "react", "react-dom"];
      const ran = await outside.run(
        "npm",
        ["install", "--no-audit", "--no-fund", "--loglevel=error", ...wanted],
        project,
        INSTALL_MS_MAX,
      );
      assert(
        ran.code === 0 && existsSync(join(project, "node_modules", ".bin", "triad")),
        "npm install",
        ran,
      );
    })) &&
    (await checks.check("npx triad init takes the same commit", async () => {
      const ran = await outside.run("npx", ["triad", "init", made], project);
      assert(ran.code === 0, "triad init", ran);
      const { dependencies } = JSON.parse(readFileSync(join(made, "package.json"), "utf8")) as {
        dependencies: Record<string, string>;
      };
      assert(
        /^git\+file:.*#[0-9a-f]{40}$/.test(dependencies["triad"] ?? ""),
        JSON.stringify(dependencies),
      );
    }));
  if (isThere) {
    for (const file of ["team.ts", "simulated-model.ts"])
      cpSync(join(made, file), join(project, file));
    for (const [name, text] of Object.entries(APP)) {
      mkdirSync(dirname(join(project, name)), { recursive: true });
      writeFileSync(join(project, name), text);
    }
    await useApp(outside, project, checks);
  }
  return checks;
}

export const adoption: Part = {
  name: "adoption",
  does: "only if named: installs the last commit from git, and uses it in a Next.js app and a browser; takes some minutes",
  onRequest: true,
  async run(root) {
    using outside = new OutsideProject(root);
    return await adopt(root, outside);
  },
};
