/**
 * Runs commands.txt in the simulated shell, and prints each command that does not end as it says.
 * bash.json has digests of what bash did. `--record` asks this machine's bash anew, which needs the
 * GNU tools, jq, sqlite3 and python3. Only then do all slow commands run.
 */
import { hash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { type Outcome, readCommands, runInBash, runSimulated } from "./compare.ts";

const SLOW = /python3|large\.csv/;
const ALWAYS = /python3 - <<|b\.py --help|stdin\.buffer|truncate|os\.rename|'large.csv', 'a'/;

const file = new URL("bash.json", import.meta.url);
const records = process.argv.includes("--record");
const digests: Record<string, string> = records ? {} : JSON.parse(readFileSync(file, "utf8"));

const digest = (value: unknown): string => hash("sha256", JSON.stringify(value)).slice(0, 12);
const digestOutcome = ({ stdout, hasFailed, files = {} }: Outcome): string =>
  digest([stdout, hasFailed, Object.entries(files).sort()]);

const counts = { same: 0, refused: 0, different: 0 };
for (const { command, mark } of readCommands()) {
  if (!records && SLOW.test(command) && !ALWAYS.test(command)) continue;
  const real = records ? runInBash(command) : undefined;
  if (real !== undefined) digests[digest(command)] = digestOutcome(real);
  const simulated = await runSimulated(command);
  const isRefused = simulated.hasFailed && simulated.files === undefined;
  const isSame = digestOutcome(simulated) === digests[digest(command)];
  const end = isRefused ? "refused" : isSame ? "same" : "different";
  counts[end]++;
  if (mark === { refused: "?", different: "!", same: undefined }[end]) continue;
  process.stderr.write(`${end}: ${command}\n${JSON.stringify({ simulated, real })}\n`);
  process.exitCode = 1;
}

const { reads } = await runSimulated(
  "ls -lR; find . -size +1; cp -r src b; mv raw.bin c; cat open.txt",
);
if (records) writeFileSync(file, `${JSON.stringify(digests, null, 2)}\n`);
process.stdout.write(`${JSON.stringify({ ...counts, reads })}\n`);
