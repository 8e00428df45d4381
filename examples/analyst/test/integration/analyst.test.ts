import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually, strike, TestCluster } from "@triad/testkit";
import { TriadClient } from "triad/client";
import { testConversation } from "triad/testing";
import { expect, it, onTestFinished } from "vitest";
import team from "../../team.ts";

const SALES = readFileSync(new URL("../../sales.xlsx", import.meta.url));
const BEST = "South sold most: 2150.50 of 4711.00 euros.";

it("the analyst follows its skill, and attaches a report", async () => {
  const { output, files } = await testConversation(team).say("How did our sales go?", {
    files: { "our sales.xlsx": SALES },
  });
  expect([output, files]).toMatchObject([
    `${BEST} The report is attached.`,
    [{ name: "report.md" }],
  ]);
});

it("after a kill, another worker has all files and runs no recorded command again; a backup and a deletion cover them", async () => {
  const folder = mkdtempSync(join(tmpdir(), "triad analyst "));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const held = join(import.meta.dirname, "teams", "held.ts");
  await using cluster = await TestCluster.start({
    team: held,
    coordinators: 1,
    workers: 2,
    env: { TESTS_FOLDER: folder },
  });
  const [url = ""] = cluster.info.http;
  const client = await TriadClient.connect({ url });
  const task = await client.submit({
    input: "How did our sales go?",
    user: "ada",
    files: [await client.files.upload(SALES, "sales.xlsx")],
  });

  // The round has two recorded commands, and is not committed.
  const markIn = (recording: object): string | undefined =>
    /stdout\W+(\d+)\\/.exec(JSON.stringify(recording))?.[1];
  const mark = await eventually(
    "the mark is recorded",
    async () => markIn(await client.recording(task.id)),
    { withinMs: 180_000 },
  );
  const holder = (): number | undefined =>
    (existsSync(join(folder, "pid")) && Number(readFileSync(join(folder, "pid"), "utf8"))) ||
    undefined;
  const pid = await eventually("the round waits", holder);
  const { supervisor, workers } = cluster.info.pids;
  // The supervisor must not bring the worker back before the task has moved.
  expect([strike(supervisor, "SIGSTOP"), strike(pid, "SIGKILL")]).toEqual([true, true]);
  writeFileSync(join(folder, "open"), "");

  const { output, outputFiles = [] } = await task.result();
  strike(supervisor, "SIGCONT");
  const texts = await Promise.all(
    outputFiles.map(async (file) => [file.name, await (await client.files.download(file)).text()]),
  );
  expect(output).toBe(`${BEST} The report is attached.`);
  expect(Object.fromEntries(texts)).toEqual({
    marks: `${mark}\n`,
    "report.md": expect.stringContaining("| North | 1560.50 |"),
  });
  expect([pid, holder()].sort()).toEqual([...workers].sort());

  const stored = (): number =>
    readdirSync(join(cluster.dataDir, "files"), { recursive: true }).filter((path) =>
      /\w{32}/.test(`${path}`),
    ).length;
  const backup = await cluster.cli([
    "backup",
    join(folder, "all.triad"),
    "--files",
    join(folder, "files"),
    "--json",
    "--url",
    url,
  ]);
  // The spreadsheet, three written files, and a map for each.
  expect(JSON.parse(backup.stdout)).toMatchObject({ files: 7, missingFiles: 0 });
  expect(await cluster.cli(["data", "delete", "--user", "ada", "--url", url])).toMatchObject({
    code: 0,
  });
  await eventually("the store is empty", () => stored() === 0);
});
