/**
 * Tests a coordinator that was away until the others' logs no longer reached back to it. It must
 * get a snapshot while work continues, and then agree with the others. The logs are very small
 * here, so this takes only seconds.
 */
import { randomInt } from "node:crypto";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type ClusterView, eventually, isAlive, type TestCluster } from "@triad/testkit";
import { beforeAll, describe, expect, it } from "vitest";
import { underLoad } from "../support/load.ts";
import { scrape } from "../support/prometheus.ts";

export const SEGMENT_BYTES: number = 64 * 1024;
export const LOG_BYTES_MAX: number = 8 * SEGMENT_BYTES;

export function snapshotsSuite(shared: () => TestCluster): void {
  let cluster: TestCluster;

  beforeAll(() => {
    cluster = shared();
  });

  const FILLER = "x".repeat(4_000);
  const submit = (hops: number) =>
    cluster.submit({
      input: JSON.stringify({ hops, waitMs: 0, filler: FILLER }),
      requires: { relaying: 1 },
      maxTransitions: hops + 2,
    });

  /** Runs a dozen tasks to their end. */
  async function load(): Promise<void> {
    const tasks = await Promise.all(Array.from({ length: 12 }, () => submit(4)));
    for (const { task } of tasks) expect((await cluster.outcome(task)).status).toBe("completed");
  }

  const figure = async (
    http: string,
    name: string,
    labels: Readonly<Record<string, string>> = {},
  ): Promise<number> => (await scrape(http)).sum(name, labels);

  type Coordinator = ClusterView["coordinators"][number];

  /** Pauses a follower until the others' logs begin after its last entry. */
  async function awayForLong(): Promise<{
    readonly away: Coordinator;
    readonly staying: readonly Coordinator[];
  }> {
    const before = await cluster.steady();
    const followers = before.coordinators.filter(({ id }) => id !== before.leader);
    // Never the first coordinator: clients ask it first and would wait for the paused process.
    const away = followers.at(-1)!;
    const staying = before.coordinators.filter(({ id }) => id !== away.id);
    process.kill(away.pid, "SIGSTOP");
    await eventually(
      "the others' logs begin after what the one who is away has",
      async () => {
        await load();
        const first = await Promise.all(
          staying.map(({ http }) => figure(http, "triad_log_first_index")),
        );
        return first.every((index) => index > away.appliedIndex + 1);
      },
      { withinMs: 120_000 },
    );
    return { away, staying };
  }

  const expectAgreement = (): Promise<true> =>
    eventually("all say the same of the same entry", async () => {
      const view = await cluster.view();
      const indexes = new Set(view.coordinators.map(({ appliedIndex }) => appliedIndex));
      const hashes = new Set(view.coordinators.map(({ stateHash }) => stateHash));
      return indexes.size === 1 && hashes.size === 1;
    });

  /** All arguments of a process; empty if it has just ended. */
  function argumentsOf(pid: number): string {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, "utf8");
    } catch {
      return "";
    }
  }

  /** Kills the coordinator's new process some time after its start. */
  async function killAfter(id: string, ms: number): Promise<void> {
    const [pid] = await eventually("its supervisor has started it", () => {
      const found = cluster
        .processes()
        .filter((one) => isAlive(one) && argumentsOf(one).includes(`--id\0${id}\0`));
      return found.length > 0 ? found : undefined;
    });
    await new Promise((resolve) => setTimeout(resolve, ms));
    process.kill(pid!, "SIGKILL");
    await eventually("it is gone", () => !isAlive(pid!));
  }

  describe("cutting the log", () => {
    it("keeps it small under load, and a coordinator that was away for long gets a snapshot, although it is killed meanwhile", async () => {
      const { away, staying } = await awayForLong();
      // Entries since the last checkpoint stay until the next one, a second later.
      await eventually("the logs are cut", async () => {
        const sizes = await Promise.all(staying.map(({ http }) => figure(http, "triad_log_bytes")));
        const files = staying.map(({ id }) => readdirSync(join(cluster.dataDir, id, "log")).length);
        return (
          sizes.every((bytes) => bytes <= LOG_BYTES_MAX + 4 * SEGMENT_BYTES) &&
          files.every((count) => count * SEGMENT_BYTES <= LOG_BYTES_MAX + 6 * SEGMENT_BYTES)
        );
      });

      // Kills the paused process, and those that the supervisor starts on the same folder.
      process.kill(away.pid, "SIGKILL");
      await eventually("it is gone", () => !isAlive(away.pid));
      // A start takes about a second here, so these delays cover everything from reading the folder
      // to installing the new state.
      const delays = Array.from({ length: 3 }, () => randomInt(500, 1_500));
      const logFile = join(cluster.dataDir, "logs", `${away.id}.log`);
      const begun = readFileSync(logFile, "utf8").length;
      const log = (): string => readFileSync(logFile, "utf8").slice(begun);
      const explained = (error: unknown): never => {
        throw new Error(
          `killed after ${delays.join(", ")} ms; the end of its log: ${log().slice(-2_000)}`,
          { cause: error },
        );
      };
      await underLoad(1, load, async () => {
        for (const ms of delays) await killAfter(away.id, ms);
        await cluster.steady().catch(explained);
        await eventually("it has got a snapshot", () =>
          log().includes("a snapshot replaced the applied state"),
        ).catch(explained);
      });
      await expectAgreement().catch(explained);
      const sent = await Promise.all(
        staying.map(({ http }) => figure(http, "triad_snapshots_total", { event: "sent" })),
      );
      expect(Math.max(...sent)).toBeGreaterThanOrEqual(1);
      expect(log()).not.toMatch(/TRIAD_STORE_CORRUPT|TRIAD_STATE_DIVERGED|TRIAD_INTERNAL/);
    });

    it("makes a coordinator without its applied state refuse to start, while the others continue", async () => {
      const view = await cluster.steady();
      const victim = view.coordinators.find(({ id }) => id !== view.leader)!;
      expect(await figure(victim.http, "triad_log_first_index")).toBeGreaterThan(1);
      process.kill(victim.pid, "SIGSTOP");
      rmSync(join(cluster.dataDir, victim.id, "state"), { recursive: true });
      process.kill(victim.pid, "SIGKILL");
      await eventually("it refuses to start, in words for an operator", () => {
        const log = readFileSync(join(cluster.dataDir, "logs", `${victim.id}.log`), "utf8");
        return /TRIAD_STORE_CORRUPT.*The applied state next to .* but the log begins at entry \d+/.test(
          log,
        );
      });
      const endOfLog = ({ id }: Coordinator): string =>
        `${id}: ${readFileSync(join(cluster.dataDir, "logs", `${id}.log`), "utf8").slice(-3_000)}`;
      await load()
        .then(load)
        .catch((error: unknown) => {
          throw new Error(
            `without ${victim.id}, the logs end with\n${view.coordinators.map(endOfLog).join("\n")}`,
            { cause: error },
          );
        });
    });
  });
}
