/**
 * Measures the operations on a year of stored chats, at two sizes. Exits with 1 if a target is missed.
 */
import { parseArgs } from "node:util";
import { messageOf } from "@triad/protocol";
import { freePorts } from "@triad/testkit";
import { SimulatedModel } from "./agents/simulated-model.ts";
import { IS_BRIEF, MISSED } from "./shared/brief.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import type { Figures } from "./year/measure.ts";
import { PARTS, playYear } from "./year/operations.ts";

const TIME_RATIO_MAX = 15;
const MEMORY_RATIO_MAX = 1.5;
const ANSWER = "I have looked at your order, and all of its items were delivered. ".repeat(6);

const HELP = `bench year [PART…] [--chats 10000]

Fills three coordinators with so many chats, and then with ten times as many. Under light load, it runs a search, an export, a backup, a restore,
a new coordinator and a removal. The model is simulated. No task may fail, and no election may happen. Ten times the chats may take ${TIME_RATIO_MAX} times
as long, and ${MEMORY_RATIO_MAX} times the anonymous memory.

Parts (default: all): ${PARTS.join(", ")}. A restore includes a backup.

By default, it needs about 30 GB in TMPDIR. As root on Linux, the backup is made on a disk that is 70 % full.
`;

interface Options {
  readonly chats: number;
  readonly parts: readonly string[];
}

/** Undefined for --help. */
function readOptions(): Options | undefined {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { chats: { type: "string", default: "10000" }, help: { type: "boolean" } },
  });
  if (!/^[1-9]\d{1,5}$/.test(values.chats))
    throw new Error("--chats must be a whole number from 10 to 999999");
  const unknown = positionals.find((name) => !PARTS.includes(name));
  if (unknown !== undefined) throw new Error(`unknown part "${unknown}"`);
  if (values.help === true) return undefined;
  const named = positionals.includes("restore") ? ["backup", ...positionals] : positionals;
  return { chats: Number(values.chats), parts: named.length === 0 ? PARTS : named };
}

const printRow = (...cells: readonly (string | number)[]): void =>
  void process.stdout.write(`| ${cells.join(" | ")} |\n`);

/** Returns whether all targets are met. */
async function compareSizes({ chats, parts }: Options): Promise<boolean> {
  using model = new SimulatedModel();
  model.script = ({ messages }) =>
    messages.at(-1)?.role === "tool"
      ? { text: ANSWER }
      : {
          text: "",
          call: {
            id: `call-${messages.length}`,
            name: "findOrder",
            input: { order: messages.length },
          },
        };
  const modelUrl = await model.listen(await freePorts(1));
  const head = [
    "",
    "chats",
    "seconds",
    "processor seconds",
    "anonymous MiB",
    "slowest answer, ms",
    "failed",
    "elections",
    "met",
    "",
  ];
  printRow(...head);
  printRow(...head.map(() => "---"));
  const smaller = new Map<string, Figures>();
  let areAllMet = true;
  for (const size of IS_BRIEF ? [chats] : [chats, 10 * chats]) {
    for await (const [name, figures] of playYear(size, modelUrl, parts)) {
      const { seconds, cpuSeconds, anonymousMib, slowestAnswerMs, failures, elections, remark } =
        figures;
      const base = smaller.get(name) ?? figures;
      smaller.set(name, base);
      const isMet =
        failures + elections === 0 &&
        seconds <= TIME_RATIO_MAX * base.seconds &&
        anonymousMib <= MEMORY_RATIO_MAX * base.anonymousMib;
      areAllMet &&= isMet;
      printRow(
        name,
        size,
        seconds.toFixed(1),
        cpuSeconds.toFixed(1),
        Math.round(anonymousMib),
        Math.round(slowestAnswerMs),
        failures,
        elections,
        isMet ? "yes" : "no",
        remark,
      );
    }
  }
  return areAllMet;
}

let options: Options | undefined;
try {
  options = readOptions();
} catch (error) {
  process.stderr.write(`${messageOf(error)}\n\n${HELP}`);
  process.exit(2);
}
if (options === undefined) process.stdout.write(HELP);
else {
  cleanUpAtExit();
  process.exitCode = (await compareSizes(options)) ? 0 : MISSED;
}
