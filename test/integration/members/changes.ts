/**
 * Tests coordinators that join and leave under load: one with an emptied folder is replaced, a
 * leader too, and the cluster grows and shrinks. A process that dies during a change must not
 * affect the result. Logs are kept very small, so that a new coordinator gets a snapshot.
 */
import {
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { readState } from "@triad/cli";
import { eventually, strike, type TestCluster } from "@triad/testkit";
import { beforeAll, describe, expect, it } from "vitest";
import { underLoad } from "../support/load.ts";
import { scrape } from "../support/prometheus.ts";

/** @param learnerFolder see held-learner.ts */
export function changesSuite(shared: () => TestCluster, learnerFolder: string): void {
  const CHANGE_MS = 120_000;
  const TEST_MS = 300_000;
  let cluster: TestCluster;

  beforeAll(() => {
    cluster = shared();
  });

  interface Members {
    readonly leader: string;
    readonly coordinators: readonly {
      readonly id: string;
      readonly raftId: number;
      readonly role: string;
      readonly http: string;
    }[];
  }

  const members = async (): Promise<Members> =>
    (await cluster.ask("GET", "/v1/coordinators")).json as Members;
  const ids = async (): Promise<readonly string[]> =>
    (await members()).coordinators.map(({ id }) => id);
  const HOPS = 3;

  const INPUT = JSON.stringify({ hops: HOPS, waitMs: 0, filler: "x".repeat(4_000) });

  async function relay(): Promise<void> {
    const { task } = await cluster.submit({
      input: INPUT,
      requires: { relaying: 1 },
      maxTransitions: HOPS + 2,
    });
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

  /**
   * Runs a command that adds a coordinator. That one stays a learner until `meanwhile` has ended,
   * which gets its pid.
   */
  async function withLearner(
    args: readonly string[],
    meanwhile: (pid: number) => Promise<void>,
  ): Promise<Members> {
    const held = join(learnerFolder, "held");
    writeFileSync(join(learnerFolder, "wanted"), "");
    const disturb = async (): Promise<void> => {
      await eventually("a new coordinator has joined", () => existsSync(held), {
        withinMs: CHANGE_MS,
      });
      try {
        expect(
          (await members()).coordinators.filter(({ role }) => role === "learner"),
        ).toHaveLength(1);
        await meanwhile(Number(readFileSync(held, "utf8")));
      } finally {
        rmSync(held);
      }
    };
    const [changed] = await working(() => Promise.all([triad(...args), disturb()]));
    return changed;
  }

  describe("a change of the coordinators under load", () => {
    it(
      "replaces a coordinator that lost its folder, and the new one gets a snapshot",
      async () => {
        await working(() =>
          eventually("the logs do not reach back to the beginning", async () => {
            const firsts = await Promise.all(
              cluster.info.http.map(async (http) =>
                (await scrape(http)).sum("triad_log_first_index"),
              ),
            );
            return firsts.every((first) => first > 1);
          }),
        );
        const lost = (await cluster.view()).coordinators.find(({ id }) => id === "c2")!;
        process.kill(lost.pid, "SIGKILL");
        rmSync(join(cluster.dataDir, "c2"), { recursive: true, force: true });
        await working(async () => {
          expect(
            (await triad("coordinators", "replace", "c2")).coordinators.map(({ id, raftId }) => [
              id,
              raftId,
            ]),
          ).toEqual([
            ["c1", 1],
            ["c3", 3],
            ["c4", 4],
          ]);
        });
        expect(existsSync(join(cluster.dataDir, "c2", "log"))).toBe(false);
        expect(readFileSync(join(cluster.dataDir, "logs", "c4.log"), "utf8")).toContain(
          "a snapshot replaced the applied state",
        );
        await cluster.steady();
      },
      TEST_MS,
    );

    it(
      "replaces the leader although the current leader is killed during the change",
      async () => {
        const { leader } = await members();
        await withLearner(["coordinators", "replace", leader], async () => {
          const { leader: current } = await members();
          const { children = [] } = readState(join(cluster.dataDir, "run", "state.json")) ?? {};
          const pid = children.find(({ name }) => name === current)?.process?.pid;
          expect(pid !== undefined && strike(pid, "SIGKILL")).toBe(true);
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
        const scaled = await withLearner(["scale", "coordinators", "5"], async (learner) => {
          // Otherwise the supervisor would start the learner again, and it would get its vote.
          const { supervisor } = cluster.info.pids;
          expect(strike(supervisor, "SIGSTOP")).toBe(true);
          try {
            expect(strike(learner, "SIGKILL")).toBe(true);
            const refused = await cluster.ask("DELETE", `/v1/coordinators/${before[0]}`);
            expect(refused.json).toMatchObject({ error: { code: "TRIAD_MEMBERS_CHANGING" } });
          } finally {
            strike(supervisor, "SIGCONT");
          }
        });
        expect(scaled.coordinators.filter(({ role }) => role === "voter")).toHaveLength(5);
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
        const [folder, moved] = [
          join(cluster.dataDir, before[0] ?? ""),
          join(cluster.folder, "moved"),
        ];
        renameSync(folder, moved);
        symlinkSync(moved, folder);
        await cluster.up();
        const view = await cluster.steady();
        expect(view.coordinators.map(({ id }) => id)).toEqual(before);
        // An old address of one may be the new address of another, so the order counts. Later tests
        // take the addresses from these views.
        const { http: addresses } = cluster.info;
        await eventually("each coordinator knows where all are now", async () => {
          const views = await Promise.all(addresses.map((_, node) => cluster.view(node)));
          return views.every(({ coordinators }) =>
            coordinators.every(({ http }, i) => http === addresses[i]),
          );
        });
        expect((await members()).coordinators.map(({ http }) => http)).toEqual(addresses);
        await working(() => Promise.resolve());
        expect(readdirSync(join(cluster.dataDir, "run"))).toContain("state.json");
      },
      TEST_MS,
    );
  });
}
