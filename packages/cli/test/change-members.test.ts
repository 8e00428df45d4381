/** Tests the command's side of a change of members. This process plays the supervisor, and a stand-in for the client plays the leader. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { TriadClient } from "@triad/client";
import { freePorts } from "@triad/testkit";
import { expect, it, onTestFinished } from "vitest";
import { ManagedMembers } from "../src/cluster/change-members.ts";
import { ClusterFiles } from "../src/cluster/cluster-files.ts";
import { identityOf } from "../src/processes/process-identity.ts";
import { writeState } from "../src/supervisor/state-file.ts";

it("a coordinator counts as added only when cluster.json lists it, because `up` would not start it otherwise", async () => {
  const files = new ClusterFiles(mkdtempSync(join(tmpdir(), "triad members ")));
  onTestFinished(() => rmSync(files.dataDir, { recursive: true }));
  const port = await freePorts(2);
  const both = [1, 2].map((n) => ({ id: `c${n}`, raftId: n, node: `n${n}`, http: `http://127.0.0.1:${port + n - 1}` }));
  mkdirSync(dirname(files.planFile));
  writeFileSync(files.planFile, JSON.stringify({ version: 1, host: "127.0.0.1" }));
  files.writeIdentity({ cluster: "two", coordinators: both.slice(0, 1) });
  writeState(files.stateFile, { version: 1, supervisor: identityOf(process.pid)!, stopping: false, children: [] });
  const woken = new Promise((resolve) => process.once("SIGHUP", resolve));

  // The new coordinator votes from the second look on. The supervisor notes it two looks later.
  let looks = 0;
  const coordinators = async (): Promise<object> => {
    if (++looks > 1) await woken;
    if (looks === 4) files.writeIdentity({ cluster: "two", coordinators: both });
    return { leader: "c1", coordinators: both.slice(0, looks).map((one) => ({ ...one, role: "voter" })) };
  };
  const { id } = await new ManagedMembers(files, { coordinators } as TriadClient).add(undefined, () => undefined);
  expect([id, files.readIdentity()?.coordinators]).toEqual(["c2", both]);
});
