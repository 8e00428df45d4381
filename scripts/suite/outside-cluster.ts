/** Starts and stops a cluster with the installed command, in a project outside the checkout. */
import { createServer } from "node:net";
import { isAlive } from "@triad/testkit";
import { assert, type Checks } from "./checks.ts";
import type { OutsideProject, Ran } from "./outside-project.ts";

/** The first of three consecutive free ports, for the coordinators. */
async function freePorts(): Promise<number> {
  const isFree = (port: number): Promise<boolean> =>
    new Promise((resolve) => {
      const server = createServer().once("error", () => resolve(false));
      server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
    });
  for (let tries = 0; tries < 100; tries++) {
    const port = 17_000 + Math.floor(Math.random() * 8_000);
    if ((await Promise.all([0, 1, 2].map((i) => isFree(port + i)))).every(Boolean)) return port;
  }
  throw new Error("no three free ports in a row");
}

export interface Up {
  readonly nats: string;
  readonly http: readonly string[];
  readonly pids: Readonly<Record<string, number | readonly number[]>>;
}

/**
 * Starts a cluster with the project's team, runs `use` on it, and stops it, all with the installed
 * command.
 */
export async function checkCluster(
  outside: OutsideProject,
  project: string,
  team: string,
  checks: Checks,
  use: (up: Up) => Promise<void>,
  more: readonly string[] = [],
): Promise<void> {
  const triad = (...args: readonly string[]): Promise<Ran> =>
    outside.run("npx", ["triad", ...args], project);
  let up: Up | undefined;
  try {
    await checks.check(`npx triad up ${["--team", team, ...more].join(" ")} --detach`, async () => {
      const ran = await triad(
        "up",
        "--team",
        team,
        "--workers",
        "1",
        "--threads",
        "1",
        "--http",
        String(await freePorts()),
        "--detach",
        "--json",
        ...more,
      );
      assert(ran.code === 0, "triad up", ran);
      up = JSON.parse(ran.out) as Up;
    });
    if (up === undefined) return;
    await use(up);
  } finally {
    await checks.check("npx triad down leaves no process", async () => {
      const ran = await triad("down");
      assert(ran.code === 0, "triad down", ran);
      const left = Object.values(up?.pids ?? {})
        .flat()
        .filter((pid) => isAlive(pid));
      assert(left.length === 0, `processes are left: ${left.join(", ")}`);
    });
  }
}
