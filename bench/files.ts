/**
 * Measures what files cost in `triad dev`, with a simulated model: `scripts/triad bench files`. It
 * uploads 100 MB and watches the process's memory. Then it sends 520 photos in one conversation.
 * With TRIAD_FILES, the bytes go to that store. Linux only.
 */
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { TriadClient } from "@triad/client";
import { freePorts } from "@triad/testkit";
import { urlOf } from "./path/one-process.ts";
import { IS_BRIEF } from "./shared/brief.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { describeMachine } from "./shared/machine.ts";
import { anonymousMib, cpuUs, rssMib } from "./shared/processes.ts";
import { medianAndRange } from "./shared/statistics.ts";

const ROOT = join(import.meta.dirname, "..");
/**
 * The header of a JPEG of 1,024 by 768 pixels. Without a size, each photo would be sent to the
 * converter.
 */
const JPEG = Buffer.from(
  "ffd8ffe000104a46494600010100000100010000ffc00011080300040003012200021101031101",
  "hex",
);
const PHOTO_BYTES = 200_000;
/** Old pictures drop out ten at once, so each range has whole tens. */
const RANGES = IS_BRIEF ? [0] : [20, 100, 500];
const RANGE = IS_BRIEF ? 2 : 20;
const UPLOADS = 3;
const UPLOAD_MB = IS_BRIEF ? 1 : 100;

/** Returns by how much the memory rose, in words. */
async function upload(client: TriadClient, pid: number): Promise<string> {
  const content = new Blob([randomBytes(UPLOAD_MB * 1e6)]);
  const read = (): readonly [number, number] => [rssMib(pid), anonymousMib(pid)];
  const first = read();
  const samples = [first];
  const watch = setInterval(() => samples.push(read()), 5);
  await client.files.upload(content, "large").finally(() => clearInterval(watch));
  const rise = (kind: 0 | 1): string =>
    (Math.max(...samples.map((sample) => sample[kind])) - first[kind]).toFixed(0);
  return `resident memory by ${rise(0)} MiB, and anonymous memory by ${rise(1)} MiB`;
}

/** Returns the processor time of each message in milliseconds, with its upload. */
async function chat(client: TriadClient, pid: number, count: number): Promise<readonly number[]> {
  const times: number[] = [];
  for (let n = 0; n < count; n++) {
    const before = cpuUs(pid);
    const file = await client.files.upload(
      Buffer.concat([JPEG, randomBytes(PHOTO_BYTES)]),
      `${n}.jpg`,
    );
    const { output } = await (
      await client.submit({ input: "Look.", conversation: "photos", files: [file] })
    ).result();
    if (output?.includes("image/jpeg") !== true)
      throw new Error(`the model did not see photo ${n}: ${output}`);
    times.push((cpuUs(pid) - before) / 1000);
  }
  return times;
}

if (parseArgs({ options: { help: { type: "boolean" } } }).values.help === true) {
  console.log(
    "bench files\n\nMeasures the memory of an upload of 100 MB, and the processor time of a message with a photo.",
  );
  process.exit(0);
}
cleanUpAtExit();
const folder = mkdtempSync(join(tmpdir(), "triad-bench-files-"));
const args = [
  "dev",
  join(ROOT, "test", "integration", "teams", "parcels.ts"),
  "--http",
  String(await freePorts(1)),
  "--data-dir",
  folder,
];
const dev = spawn(process.execPath, [join(ROOT, "packages", "cli", "src", "main.ts"), ...args], {
  stdio: ["ignore", "pipe", "inherit"],
});
try {
  const client = await TriadClient.connect({ url: await urlOf(dev.stdout) });
  dev.stdout.resume();
  const { pid = 0 } = dev;
  console.log(JSON.stringify(describeMachine()));
  await (
    await client.submit({ input: "Look.", files: [await client.files.upload("warm", "warm")] })
  ).result();
  for (let i = 0; i < UPLOADS; i++)
    console.log(`an upload of ${UPLOAD_MB} MB raises ${await upload(client, pid)}`);
  const times = await chat(client, pid, Math.max(...RANGES) + RANGE);
  for (const from of RANGES)
    console.log(
      `photos ${from + 1} to ${from + RANGE}: ${medianAndRange(times.slice(from, from + RANGE))} ms a message`,
    );
} finally {
  if (dev.kill("SIGKILL")) await once(dev, "exit");
  rmSync(folder, { recursive: true, force: true });
}
