/**
 * Reads a whole applied state in a separate process and reports what it found:
 * `node state-reader.ts FOLDER MS`. Started only by state-check.ts. A damaged page can crash the
 * reader in native code, and this process has nothing to lose.
 */
import { open } from "lmdb";
import { decodeRecord } from "./record-compression.ts";
import type { StateReading } from "./state-check.ts";
import { STATE_KEYS } from "./state-keys.ts";

const [folder = "", ms = "0"] = process.argv.slice(2);

function readAll(): StateReading {
  const until = performance.now() + Number(ms);
  const db = open<Uint8Array, string>({
    path: folder,
    encoding: "binary",
    keyEncoder: STATE_KEYS,
    noSubdir: false,
    readOnly: true,
  });
  let records = 0;
  for (const { key, value } of db.getRange({ snapshot: true })) {
    try {
      decodeRecord(value);
    } catch (error) {
      return {
        records,
        complete: false,
        problem: `record ${JSON.stringify(key)} can't be decoded: ${String(error)}`,
      };
    }
    records++;
    if (performance.now() > until) return { records, complete: false };
  }
  return { records, complete: true };
}

let reading: StateReading;
try {
  reading = readAll();
} catch (error) {
  reading = { records: 0, complete: false, problem: String(error) };
}
process.stdout.write(JSON.stringify(reading));
