/** A backup of 1.1.0 is restored long after its team's retention. The clock is simulated. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { stateFolder } from "@triad/coordinator/backup";
import { eventually, runCli, TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { readRecord } from "../../packages/coordinator/src/log/disk/state-store.ts";
import { keys } from "../../packages/coordinator/src/rules/state/records/keys.ts";
import { Installation } from "./support/installation.ts";

const TEAM = join(import.meta.dirname, "teams/forgetful.ts");
const CLOCK = encodeURIComponent("const { now } = Date; Date.now = () => now() + 100 * 864e5;");
const LATER = {
  NODE_OPTIONS: `${process.env["NODE_OPTIONS"] ?? ""} --import=data:text/javascript,${CLOCK}`,
};
const folder = mkdtempSync(join(tmpdir(), "triad-restored-"));
const backup = join(folder, "old.triad");

beforeAll(async () => {
  using release = new Installation("59c93e8c");
  await using old = await TestCluster.start({
    main: release.main,
    team: release.add(TEAM),
    coordinators: 1,
    workers: 1,
  });
  const client = await TriadClient.connect({ urls: old.info.http });
  for (const user of ["ada", "bo"]) {
    const messages = [{ id: "1", role: "user", parts: [{ type: "text", text: "tea" }] }];
    await Array.fromAsync(await client.streamChat({ id: "first", user, messages }));
  }
  expect(await old.cli(["backup", backup, "--data-dir", old.dataDir])).toMatchObject({ code: 0 });
}, 180_000);

afterAll(() => rmSync(folder, { recursive: true }));

it.each([
  { keep: "300d", level: 11, left: { chats: 1, hasMemory: true } },
  { keep: "300d", level: 10, left: { chats: 1, hasMemory: true } },
  { keep: "30d", level: 11, left: { chats: 0, hasMemory: false } },
])(
  "at level $level, a team that comes with $keep decides what stays",
  async ({ keep, level, left }) => {
    const dataDir = join(folder, `${keep}-${level}`);
    const env = { ...LATER, KEEP: keep };
    const restored = await runCli(["restore", backup, "--data-dir", dataDir], {
      cwd: folder,
      env: { ...(process.env as Record<string, string>), ...env },
      timeoutMs: 60_000,
    });
    expect(restored.stderr).toContain("2 chats are past the backup's retention");
    const args = ["--data-dir", dataDir, ...(level === 10 ? ["--hold-level"] : [])];
    await using cluster = await TestCluster.start({
      team: TEAM,
      coordinators: 1,
      workers: 0,
      env,
      args,
    });
    const client = await TriadClient.connect({ urls: cluster.info.http });
    const look = async () => ({
      chats: (await client.chats.countOld({ usedBefore: new Date() })).chats,
      hasMemory: (await cluster.ask("GET", "/v1/users/memory?user=ada")).text.includes(
        "user:likes",
      ),
    });

    await eventually("the level is reached", async () => (await client.cluster()).level === level);
    await client.chats.remove("first", { user: "bo" });
    expect(await look()).toEqual({ chats: 1, hasMemory: true });

    await cluster.cli(["scale", "workers", "1", "--data-dir", dataDir]);
    const { task } = await cluster.submit({ input: "Hello", user: "cy", deadlineMs: 3_600_000 });
    expect((await cluster.outcome(task)).status).toBe("completed");
    // The wait ends a moment after the registration, and its last entry removes what is due.
    await eventually("the wait is over", () => {
      const meta = readRecord(stateFolder(join(dataDir, "c1")), keys.meta);
      return meta !== undefined && meta.at > Date.now() && meta.awaitsTeamUntil === undefined;
    });
    expect(await look()).toMatchObject(left);
  },
  180_000,
);
