/** Tests `triad deploy` on a running cluster with two workers. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { TaskView, TestCluster } from "@triad/testkit";
import { expect, it } from "vitest";

/** @param team the file of the cluster's team */
export function deploySuite(shared: () => TestCluster, team: string): void {
  const submit = (waitMs: number) =>
    shared().submit({ input: JSON.stringify({ hops: 1, waitMs }), requires: { relaying: 1 } });

  function expectComplete({ error, status, steps = [], facts, output }: TaskView): void {
    const trail = steps.map(({ agent }) => agent);
    expect([error, status, trail.length, output]).toEqual([
      undefined,
      "completed",
      1,
      `${trail[0]} 1`,
    ]);
    expect(facts).toMatchObject({ count: 1, trail });
  }

  it("deploys a new version during a step, rejects one that can't start, and rolls back with --back", async () => {
    const cluster = shared();
    const file = join(cluster.folder, "next.ts");
    const relay = JSON.stringify(pathToFileURL(team).href);
    const deploy = (...args: string[]) =>
      cluster.cli(["deploy", ...args, "--data-dir", cluster.dataDir, "--json"]);
    const current = ({
      stdout,
      stderr,
    }: {
      readonly stdout: string;
      readonly stderr: string;
    }): string => {
      if (stdout === "") throw new Error(stderr);
      return (
        (JSON.parse(stdout) as { versions: { version: string; current: boolean }[] }).versions.find(
          (one) => one.current,
        )?.version ?? ""
      );
    };
    const first = (await cluster.view()).workers.find(({ state }) => state === "up");
    const { task } = await submit(4_000);
    writeFileSync(file, `export { default } from ${relay};\n`);
    const deployed = await deploy(file);
    const next = current(deployed);
    expect(JSON.parse(deployed.stdout).check).toMatchObject({
      version: next,
      counts: { stops: 0 },
    });
    writeFileSync(
      file,
      `export { default } from ${relay};\nif (process.env.TRIAD_ROLE === "worker") throw new Error("no such table");\n`,
    );
    const broken = await deploy(file);
    expect([broken.code, broken.stderr]).toEqual([
      1,
      expect.stringMatching(/TRIAD_VERSION_FAILED.*no such table/),
    ]);
    expectComplete(await cluster.outcome(task));
    const before = current(await deploy("--back"));
    expect(before).not.toBe(next);
    const up = (await cluster.view()).workers.filter(({ state }) => state === "up");
    expect([up.length, up.some(({ pid }) => pid === first?.pid)]).toEqual([2, false]);
    expectComplete(await cluster.outcome((await submit(0)).task));
  });
}
