/**
 * `triad examples`: asks the team's model to draft example messages for each agent, which the
 * router compares with real messages. The drafts go into a file for the author to review.
 */
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { draftExamples } from "@triad/agent-worker/team-file";
import { limits } from "@triad/protocol";
import { plural, TriadError } from "@triad/protocol/words";
import { parseIntegerInRange } from "../../settings/values.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, table } from "../../terminal/output.ts";
import { withProgress } from "../../terminal/progress.ts";
import { resolveTriadFromHere } from "../cluster/check-team.ts";

interface ExamplesFlags {
  readonly language?: readonly string[];
  readonly count?: string;
  readonly model?: string;
  readonly out?: string;
}

type Drafts = Awaited<ReturnType<typeof draftExamples>>;

const HEADER = "// A model has drafted these. Correct them, and add what your users really write.";

const refuse = (message: string): TriadError => new TriadError("TRIAD_USAGE", message);

export async function runExamples(file: string | undefined, flags: ExamplesFlags): Promise<number> {
  const teamFile = resolve(file ?? "team.ts");
  const out = resolve(flags.out ?? join(dirname(teamFile), "examples.ts"));
  if (!/\.m?[jt]s$/.test(out)) throw refuse("--out must end with .ts, .mts, .js or .mjs");
  if (existsSync(out))
    throw refuse(`${out} exists already; remove it, or name another file with --out`);
  if (flags.out !== undefined && !existsSync(dirname(out)))
    throw refuse(`--out: there is no folder ${dirname(out)}`);
  const languages = (flags.language ?? ["English"])
    .flatMap((list) => list.split(","))
    .map((name) => name.trim());
  if (languages.includes("")) throw refuse("--language needs a name, such as German");
  const count = parseIntegerInRange(
    flags.count ?? "8",
    1,
    Math.floor(limits.EXAMPLES_MAX / languages.length),
  );
  if (!count.ok) throw refuse(`--count ${count.problem}`);
  if (!existsSync(teamFile))
    throw new TriadError("TRIAD_TEAM_NOT_FOUND", `there is no team file ${teamFile}`);

  resolveTriadFromHere();
  const { examples, confusions } = await withProgress("drafting examples", () =>
    draftExamples(pathToFileURL(teamFile).href, { languages, count: count.value }, flags.model),
  );
  const source = `${HEADER}\nexport const examples = ${JSON.stringify(examples, null, 2)};\n`;
  await writeFile(out, source, { flag: "wx" });
  const names = Object.keys(examples);
  data(
    `Wrote ${plural(Object.values(examples).flat().length, "example")} for ${plural(names.length, "agent")} to ${out}.`,
  );
  data(
    `Review the file. Then import it, and give each agent its list: examples: examples["${names[0]}"]`,
  );
  data(`\n${describeConfusions(confusions)}`);
  return EXIT.done;
}

function describeConfusions(confusions: Drafts["confusions"]): string {
  if (confusions.length === 0) return "On these messages, the router confuses no agents.";
  const pairs = Map.groupBy(confusions, ({ agent, chosen }) => `${agent} ${chosen}`);
  const rows = [...pairs.values()]
    .sort((a, b) => b.length - a.length)
    .map((same) => {
      const { agent, chosen, text } = same[0]!;
      return [agent, chosen, String(same.length), text];
    });
  const advice =
    "The router confuses these agents. Add examples that tell them apart, or join them.";
  return `${advice}\n${table(["MEANT FOR", "GOES TO", "MESSAGES", "SUCH AS"], rows, { texts: ["SUCH AS"] })}`;
}
