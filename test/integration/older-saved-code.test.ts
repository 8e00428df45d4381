/** A data directory can hold saved team code of an earlier release, with an older `defaults`. */
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { FEATURE_LEVEL } from "@triad/protocol";
import { freePorts } from "@triad/testkit";
import { startTriad } from "triad";
import { afterAll, expect, it } from "vitest";
import { type Ran, runTriad } from "../../packages/cli/test/run-triad.ts";

const folder = mkdtempSync(join(tmpdir(), "triad-saved-code-"));
const team = join(folder, "team.ts");
const versions = join(folder, "data", "versions");
const port = await freePorts();

const triad = (...args: string[]): Promise<Ran> =>
  runTriad([...args, "--data-dir", join(folder, "data")], { cwd: folder });

async function startAgain(): Promise<Ran> {
  await triad("down");
  const small = ["--coordinators", "1", "--workers", "1", "--threads", "1"];
  return triad("up", "--team", team, ...small, "--http", String(port), "--detach");
}

const save = (output: string): void =>
  writeFileSync(
    team,
    `import { defineTeam } from "triad";
const step = (turn) => turn.finish({ output: "${output}" });
export default defineTeam({ name: "shop", agents: [{ name: "clerk", step }] });`,
  );

function editSavedCode(from: string, to: string): void {
  const current = JSON.parse(readFileSync(join(versions, "order.json"), "utf8")).at(-1);
  const file = join(versions, `${current}.json`);
  writeFileSync(file, readFileSync(file, "utf8").replaceAll(from, to));
}

const ask = async (): Promise<string> => (await triad("submit", "Hi.")).out;

const REFUSED = {
  code: 1,
  err: expect.stringMatching(/saved copy of .*older `defaults`.*"Older defaults".*`triad up`/),
};

afterAll(async () => {
  await triad("down");
  rmSync(folder, { recursive: true, force: true });
});

it("runs saved code that now has another version, and says what to do if it is refused", async () => {
  save("first");
  expect(await startAgain()).toMatchObject({ code: 0 });
  save("second");
  expect(await triad("deploy")).toMatchObject({ code: 0 });
  save("abandoned");
  expect(await triad("deploy")).toMatchObject({ code: 0 });
  expect(await triad("deploy", "--back")).toMatchObject({ code: 0 });

  // After an upgrade, the abandoned code is stored under another version than the file has now.
  const kept: string[] = JSON.parse(readFileSync(join(versions, "order.json"), "utf8"));
  for (const name of readdirSync(versions))
    if (![...kept, "order"].includes(basename(name, ".json")))
      renameSync(join(versions, name), join(versions, "000000000000.json"));

  // Like a team without the line, whose version differs from the one that 1.1.0 computed.
  editSavedCode("second", "renamed");
  expect(await startAgain()).toMatchObject({ code: 0 });
  expect(await ask()).toContain("renamed");

  editSavedCode("agents:", "defaults: '0.9', agents:");
  expect(await triad("restart")).toMatchObject(REFUSED);
  expect(await startAgain()).toMatchObject(REFUSED);

  save("fixed");
  expect(await startAgain()).toMatchObject({ code: 0 });
  expect(await triad("deploy", "--back")).toMatchObject(REFUSED);
  expect(await ask()).toContain("fixed");
});

it("`triad start` does not upgrade the data of a team that it rejects", async () => {
  const data = join(folder, "one");
  save("held");
  await (await startTriad({ team, folder: data, holdLevel: true })).close();
  writeFileSync(team, readFileSync(team, "utf8").replace("agents:", "defaults: '0.9', agents:"));
  expect(await runTriad(["start", team, "--data-dir", data], { cwd: folder })).toMatchObject({
    code: 1,
    err: expect.stringContaining("Delete the line"),
  });
  const { level } = JSON.parse(readFileSync(join(data, "c1", "identity.json"), "utf8"));
  expect(level).toBe(FEATURE_LEVEL - 1);
});
