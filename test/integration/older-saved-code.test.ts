/** A data directory can hold saved team code of an earlier release, with an older `defaults`. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@triad/testkit";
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
