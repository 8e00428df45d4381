/**
 * Creates an archive of stored data and its answers, with the release whose data it should be:
 *
 *     CHECKOUT/node_modules/.bin/node make.ts CHECKOUT work|absence [--seed N] [--http PORT]
 *
 * A cluster is filled (see store-work.ts and store-absence.ts) and killed. The archive contains the
 * data on disk at that moment. Then the same release opens a copy, to record how everything ends.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { answersOf, differences, settledAnswer } from "./lib/answers.ts";
import { pack, unpack } from "./lib/archive.ts";
import { Cluster, end, endAtSignal, freePorts } from "./lib/cluster.ts";
import { goOn, ledgerOf } from "./lib/go-on.ts";
import { AS_STORED, type Golden } from "./lib/golden.ts";
import { assertTails, lookInside } from "./lib/look-inside.ts";
import { prepareFolder } from "./lib/run-folder.ts";
import { storeAbsence } from "./lib/store-absence.ts";
import { storeWork } from "./lib/store-work.ts";

/** A small log whose oldest files are already deleted, as after a long time of running. */
const SMALL_LOG = {
  TRIAD_LOG_SEGMENT_BYTES: "32768",
  TRIAD_LOG_TAIL_ENTRIES: "50",
  TRIAD_LOG_TAIL_BYTES: "16384",
};
const KINDS = { work: storeWork, absence: storeAbsence } as const;

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { seed: { type: "string" }, http: { type: "string" } },
});
const [checkout, kind] = positionals;
if (checkout === undefined || (kind !== "work" && kind !== "absence")) {
  throw new Error("usage: make.ts CHECKOUT work|absence [--seed N] [--http PORT]");
}
const seed = Number(values.seed ?? Math.floor(Math.random() * 2 ** 31));
const http = Number(values.http ?? (await freePorts(3)));
const folder = mkdtempSync(join(tmpdir(), "golden-make-"));
try {
  const first = prepareFolder(resolve(checkout), join(folder, "first"), "first", http);
  endAtSignal(first);
  const stored = await KINDS[kind]({ ...first, env: { ...first.env, ...SMALL_LOG } }, seed).finally(
    () => end(first),
  );
  const found = await lookInside(first.checkout, join(first.folder, "data"), join(folder, "look"));
  console.log(found.map(({ words }) => words).join("\n"));
  if (kind === "work") assertTails(found);
  const archive = join(import.meta.dirname, `${kind}-${stored.release}`);
  pack(first.folder, `${archive}.tar.zst`);
  const golden = await openAgain(stored, `${archive}.tar.zst`);
  writeFileSync(`${archive}.answers.json`, textOf(golden));
  console.log(
    `${archive}: ${golden.requests.length} tasks, ${Object.keys(golden.stored).length} answers, seed ${seed}`,
  );
} finally {
  rmSync(folder, { recursive: true, force: true });
}

/** One line per answer, so that changes are readable in a diff. */
function textOf(golden: Golden): string {
  const lines = Object.entries(golden).map(([name, value]) => {
    if (typeof value !== "object") return `${JSON.stringify(name)}: ${JSON.stringify(value)}`;
    const isList = Array.isArray(value);
    const items = Object.entries(value).map(
      ([key, item]) => `${isList ? "" : `${JSON.stringify(key)}: `}${JSON.stringify(item)}`,
    );
    return `${JSON.stringify(name)}: ${isList ? "[" : "{"}\n${items.join(",\n")}\n${isList ? "]" : "}"}`;
  });
  return `{\n${lines.join(",\n")}\n}\n`;
}

/** Opens a copy with the same release and records how all open work ends. */
async function openAgain(stored: Golden, archive: string): Promise<Golden> {
  const options = prepareFolder(resolve(checkout!), join(folder, "later"), "later", http);
  endAtSignal(options);
  unpack(archive, options.folder);
  try {
    const cluster = await Cluster.up({ ...options, workers: 0 });
    const outside = join(options.folder, "outside");
    const problems = await goOn(cluster, options, stored);
    if (problems.length > 0) throw new Error(problems.join("; "));
    const settled = Object.entries(await answersOf(cluster.urls[0]!, stored.requests)).map(
      ([path, answer]) => {
        const isSame =
          Object.hasOwn(stored.stored, path) &&
          differences(stored.stored[path], answer).length === 0;
        return [path, isSame ? AS_STORED : settledAnswer(path, answer)];
      },
    );
    return {
      ...stored,
      settled: Object.fromEntries(settled),
      ledger: { ...stored.ledger, later: ledgerOf(outside) },
    };
  } finally {
    await end(options);
  }
}
