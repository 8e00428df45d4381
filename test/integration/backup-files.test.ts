/** A backup of many files is whole, or says what it lacks. */
import { type ChildProcess, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { TriadClient } from "@triad/client";
import { backUpFiles, filesOfBackup, folderStore } from "@triad/coordinator/backup";
import { type CliResult, eventually, freePorts, runCli } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";

const MAIN = join(import.meta.dirname, "../../packages/cli/src/main.ts");
const COLLECTING = `--expose-gc --import=data:text/javascript,${encodeURIComponent(
  "(function collect() { gc(); setTimeout(collect, 100).unref(); })()",
)}`;
const FILES = Array.from({ length: 2_000 }, (_, n) =>
  createHash("shake256", { outputLength: n % 100 === 0 ? 200_000 : 20 + n })
    .update(`${process.env["SEED"] ?? 1} ${n}`)
    .digest(),
);

const folder = mkdtempSync(join(tmpdir(), "triad-backup-"));
const port = await freePorts(1);
const url = `http://127.0.0.1:${port}`;
const BACKUP = ["backup", "monday.triad", "--files", "copy", "--json"];
let server: ChildProcess;

const triad = (args: readonly string[], env: object = {}): Promise<CliResult> =>
  runCli(args, {
    cwd: folder,
    env: { ...(process.env as Record<string, string>), ...env },
    timeoutMs: 300_000,
  });

beforeAll(async () => {
  const team = join(import.meta.dirname, "teams/parcels.ts");
  server = spawn(process.execPath, [MAIN, "dev", team, "--http", `${port}`, "--data-dir", "data"], {
    cwd: folder,
    env: { ...process.env, TRIAD_FILES: join(folder, "store") },
    stdio: "ignore",
  });
  await eventually("the server is ready", async () => (await fetch(`${url}/readyz`)).ok);
  const client = await TriadClient.connect({ url });
  await Readable.from(FILES).forEach(
    async (bytes: Buffer) => void (await client.files.upload(bytes, "data.bin")),
    { concurrency: 16 },
  );
}, 300_000);

afterAll(async () => {
  if (server.kill("SIGKILL")) await once(server, "exit");
  rmSync(folder, { recursive: true });
});

it("keeps each byte of 2,000 files, although garbage is collected all the time", async () => {
  expect(await triad([...BACKUP, "--url", url], { NODE_OPTIONS: COLLECTING })).toMatchObject({
    code: 0,
  });
  expect(await triad([...BACKUP, "--verify"])).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("its files are valid"),
  });
  await triad(["restore", "monday.triad", "--files", "copy", "--data-dir", "restored"]);

  const store = join(folder, "restored/files");
  const restored = readdirSync(store).map((name) => readFileSync(join(store, name), "base64"));
  expect(restored.sort()).toEqual(FILES.map((bytes) => bytes.toString("base64")).sort());
}, 600_000);

it("has the files by default, and fails its check without them", async () => {
  expect((await triad(["backup", "all.triad", "--url", url])).code).toBe(0);
  const verified = await triad(["backup", "all.triad", "--verify", "--json"]);
  expect(JSON.parse(verified.stdout)).toMatchObject({ files: FILES.length, missingFiles: 0 });
  expect((await triad(["backup", "monday.triad", "--verify"])).code).toBe(1);
});

it("fetches a short file again", async () => {
  const files = (await filesOfBackup(join(folder, "monday.triad"))).slice(0, 1);
  let tries = 0;
  const faults = await backUpFiles(
    files,
    ({ object, bytes }) =>
      folderStore(join(folder, "store")).read(object, 0, ++tries < 3 ? 5 : bytes),
    folderStore(join(folder, "again")),
  );
  expect([faults, tries]).toEqual([[], 3]);
});

it("names a missing, a cut and a changed file, and a backup mends what the store still has", async () => {
  const [missing = "", cut = "", changed = ""] = readdirSync(join(folder, "copy"));
  const inCopy = (name: string): string => join(folder, "copy", name);
  rmSync(inCopy(missing));
  truncateSync(inCopy(cut), 5);
  writeFileSync(inCopy(changed), readFileSync(inCopy(changed)).reverse());

  const verified = await triad([...BACKUP, "--verify"]);
  expect([verified.code, JSON.parse(verified.stdout).missingFiles]).toEqual([1, 3]);
  for (const [problem, name] of Object.entries({ missing, cut, changed })) {
    expect(verified.stderr).toContain(`${name}) is ${problem}`);
  }

  rmSync(inCopy(changed));
  truncateSync(join(folder, "store", cut), 5);
  const again = await triad([...BACKUP, "--url", url]);
  expect([again.code, JSON.parse(again.stdout).faults]).toMatchObject([1, [{ object: cut }]]);
  expect(readdirSync(join(folder, "copy"))).toHaveLength(FILES.length - 1);
});

it("refuses to verify with a cluster, and finds a cut backup", async () => {
  expect((await triad([...BACKUP, "--verify", "--url", url])).code).toBe(2);
  truncateSync(join(folder, "monday.triad"), 5_000);
  expect(await triad([...BACKUP, "--verify"])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("TRIAD_BACKUP_INVALID"),
  });
});
