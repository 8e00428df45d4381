/**
 * Tests the command's side of a change of members. This process plays the supervisor, and a
 * stand-in for the client plays the leader.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { TriadClient } from "@triad/client";
import { identityOf } from "@triad/coordinator/process-identity";
import { freePorts } from "@triad/testkit";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { ManagedMembers } from "../src/cluster/change-members.ts";
import { ClusterFiles } from "../src/cluster/cluster-files.ts";
import { writeState } from "../src/supervisor/state-file.ts";

/** A cluster of one coordinator. The second one votes as soon as the supervisor was woken. */
async function growing() {
  const files = new ClusterFiles(mkdtempSync(join(tmpdir(), "triad members ")));
  onTestFinished(() => rmSync(files.dataDir, { recursive: true }));
  const port = await freePorts(2);
  const both = [1, 2].map((n) => ({
    id: `c${n}`,
    raftId: n,
    node: `n${n}`,
    http: `http://127.0.0.1:${port + n - 1}`,
  }));
  mkdirSync(dirname(files.planFile));
  writeFileSync(files.planFile, JSON.stringify({ version: 1, host: "127.0.0.1" }));
  files.writeIdentity({ cluster: "two", coordinators: both.slice(0, 1) });
  writeState(files.stateFile, {
    version: 1,
    supervisor: identityOf(process.pid)!,
    stopping: false,
    children: [],
  });
  const woken = new Promise((resolve) => process.once("SIGHUP", resolve));
  let looks = 0;
  const coordinators = async (): Promise<object> => {
    if (++looks > 1) await woken;
    return {
      leader: "c1",
      coordinators: both.slice(0, looks).map((one) => ({ ...one, role: "voter" })),
    };
  };
  const added = new ManagedMembers(files, { coordinators } as TriadClient).add(
    undefined,
    () => undefined,
  );
  await woken;
  // The command has seen the new voter by then.
  await setImmediate();
  return { files, both, added };
}

describe("a new coordinator", () => {
  it("counts as added only when cluster.json lists it, because `up` would not start it otherwise", async () => {
    const { files, both, added } = await growing();
    expect(await Promise.race([added, setImmediate("waits")])).toBe("waits");
    files.writeIdentity({ cluster: "two", coordinators: both });
    expect((await added).id).toBe("c2");
  });

  it("that the supervisor does not list in time is reported with the supervisor's log", async () => {
    const { files, added } = await growing();
    const late = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 21_000);
    onTestFinished(() => late.mockRestore());
    await expect(added).rejects.toMatchObject({
      code: "TRIAD_MEMBERS_CHANGING",
      message: expect.stringContaining(files.logFile("supervisor")),
    });
  });
});
