/**
 * Tests coordinators that join and leave under load: one with an emptied folder is replaced, a leader too, and the cluster grows and shrinks. A process that
 * dies during a change must not affect the result. Logs are kept very small, so that a new coordinator gets a snapshot.
 */
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { eventually, isAlive, type TestCluster } from "@triad/testkit";
import { beforeAll, describe, expect, it } from "vitest";
import { underLoad } from "../support/load.ts";
import { scrape } from "../support/prometheus.ts";

export function changesSuite(shared: () => TestCluster): void {
  const CHANGE_MS = 120_000;
  const TEST_MS = 300_000;
  let cluster: TestCluster;

  beforeAll(() => {
    cluster = shared();
  });

  interface Members {
    readonly leader: string;
    readonly coordinators: readonly { readonly id: string; readonly raftId: number; readonly role: string; readonly http: string }[];
  }

  const members = async (): Promise<Members> => (await cluster.ask("GET", "/v1/coordinators")).json as Members;
  const ids = async (): Promise<readonly string[]> => (await members()).coordinators.map(({ id }) => id);
  const HOPS = 3;

  const INPUT = JSON.stringify({ hops: HOPS, waitMs: 0, filler: "x".repeat(4_000) });

  async function relay(): Promise<void> {
    const { task } = await cluster.submit({ input: INPUT, requires: { relaying: 1 }, maxTransitions: HOPS + 2 });
    const ended = await cluster.outcome(task);
    expect([ended.status, ended.steps?.length]).toEqual(["completed", HOPS]);
  }

  /** Runs `work` under load. Every task that begins meanwhile must complete exactly once. */
  async function working<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await underLoad(4, relay, work);
    } finally {
      cluster.followMembers();
    }
  }

  async function triad(...args: readonly string[]): Promise<Members> {
    const ran = await cluster.cli([...args, "--data-dir", cluster.dataDir, "--json"], CHANGE_MS);
    expect([ran.code, ran.stderr]).toEqual([0, expect.anything()]);
    return JSON.parse(ran.stdout) as Members;
  }

  /** Kills a coordinator as soon as there is a learner. */
  async function killOnceSomebodyLearns(pick: (found: Members) => string): Promise<void> {
    await eventually("somebody learns, and a coordinator is killed", async () => {
      const found = await members();
      if (!found.coordinators.some(({ role }) => role === "learner")) return false;
      const struck = pick(found);
      const pid = (await cluster.view()).coordinators.find(({ id }) => id === struck)?.pid;
      if (pid === undefined || !isAlive(pid)) return false;
      process.kill(pid, "SIGKILL");
      return true;
    });
  }

  describe("a change of the coordinators under load", () => {
    it(
      "replaces a coordinator that lost its folder, and the new one gets a snapshot",
      async () => {
        await working(() =>
          eventually("the logs do not reach back to the beginning", async () => {
            const firsts = await Promise.all(cluster.info.http.map(async (http) => (await scrape(http)).sum("triad_log_first_index")));
            return firsts.every((first) => first > 1);
          }),
        );
        const lost = (await cluster.view()).coordinators.find(({ id }) => id === "c2")!;
        process.kill(lost.pid, "SIGKILL");
        rmSync(join(cluster.dataDir, "c2"), { recursive: true, force: true });
        await working(async () => {
          expect((await triad("coordinators", "replace", "c2")).coordinators.map(({ id, raftId }) => [id, raftId])).toEqual([
            ["c1", 1],
            ["c3", 3],
            ["c4", 4],
          ]);
        });
        expect(existsSync(join(cluster.dataDir, "c2", "log"))).toBe(false);
        expect(readFileSync(join(cluster.dataDir, "logs", "c4.log"), "utf8")).toContain("a snapshot replaced the applied state");
        await cluster.steady();
      },
      TEST_MS,
    );

    it(
      "replaces the leader although the current leader is killed during the change",
      async () => {
        const { leader } = await members();
        await working(async () => {
          await Promise.all([triad("coordinators", "replace", leader), killOnceSomebodyLearns((found) => found.leader)]);
        });
        expect(await ids()).not.toContain(leader);
        await cluster.steady();
      },
      TEST_MS,
    );

    it(
      "grows to five and shrinks to three although a learner is killed, and refuses a second change meanwhile",
      async () => {
        const before = await ids();
        await working(async () => {
          const scaling = triad("scale", "coordinators", "5");
          await killOnceSomebodyLearns(({ coordinators }) => coordinators.find(({ role }) => role === "learner")!.id);
          const refused = await cluster.ask("DELETE", `/v1/coordinators/${before[0]}`);
          expect(refused.json).toMatchObject({ error: { code: "TRIAD_MEMBERS_CHANGING" } });
          expect((await scaling).coordinators.filter(({ role }) => role === "voter")).toHaveLength(5);
        });
        await cluster.steady();
        await working(() => triad("scale", "coordinators", "3"));
        expect(await ids()).toHaveLength(3);
      },
      TEST_MS,
    );

    it(
      "remains after `down` and `up`, with the coordinators' new addresses",
      async () => {
        const before = await ids();
        expect((await cluster.down()).code).toBe(0);
        // An operator moves a folder, and leaves a link.
        const [folder, moved] = [join(cluster.dataDir, before[0] ?? ""), join(cluster.folder, "moved")];
        renameSync(folder, moved);
        symlinkSync(moved, folder);
        await cluster.up();
        const view = await cluster.steady();
        expect(view.coordinators.map(({ id }) => id)).toEqual(before);
        await eventually("the members say where they are now", async () => {
          const found = await members();
          return found.coordinators.every(({ http }) => cluster.info.http.includes(http));
        });
        await working(() => Promise.resolve());
        expect(readdirSync(join(cluster.dataDir, "run"))).toContain("state.json");
      },
      TEST_MS,
    );
  });
}
