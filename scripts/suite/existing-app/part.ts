/**
 * A Next.js application with Drizzle and PostgreSQL (app/) adopts Triad from the packed tarball.
 * Its team and its new route are those of docs/connect/stream-chat.md. Its model is simulated.
 */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Checks } from "../checks.ts";
import type { Part } from "../part.ts";
import { Machine } from "./machine.ts";
import { startPostgres } from "./postgres.ts";

export const existingApp: Part = {
  name: "existing-app",
  does: "only if named: a Next.js application adopts Triad and deploys it; needs PostgreSQL, Chromium, Compose, kubectl and systemd-analyze",
  onRequest: true,
  async run(root) {
    const checks = new Checks();
    await using machine = new Machine();
    await using postgres = await startPostgres(machine);
    cpSync(join(import.meta.dirname, "app"), machine.app, { recursive: true });
    writeFileSync(join(machine.app, ".env.local"), `DATABASE_URL=${postgres.url}\n`);
    if (!(await checks.check("the application adopts Triad", () => adopt(root, machine))))
      return checks;
    await (await import("./chat-story.ts")).checkChat(machine, postgres, checks);
    await (await import("./deployments.ts")).checkDeployments(machine, postgres, checks);
    return checks;
  },
};

async function adopt(root: string, machine: Machine): Promise<void> {
  await machine.run(
    `scripts/pnpm --silent --filter triad pack --pack-destination ${machine.folder}`,
    root,
  );
  await machine.run("npm install ../triad-*.tgz && npx triad init && npm run triad:test");
  const page = readFileSync(join(root, "docs/connect/stream-chat.md"), "utf8");
  for (const [, path = "", code = ""] of page.matchAll(
    /^```typescript\n\/\/ (\S+)\n(.*?)^```/gms,
  )) {
    mkdirSync(dirname(join(machine.app, path)), { recursive: true });
    writeFileSync(join(machine.app, path), code);
  }
  await machine.run("npm run triad:test");
}
