/** Parses the flags of the solver's demo and reports all problems at once. */
import { parseArgs } from "node:util";
import { type ParsedFlags, wholeNumber } from "../../shared/demo-command.ts";

export interface SolverFlags {
  /** Questions in each half. Undefined means all. */
  readonly limit: number | undefined;
  readonly data: string | undefined;
  readonly learn: "exam" | "routed";
  readonly without: readonly string[];
  readonly concurrency: number;
  readonly keep: boolean;
  readonly json: string | undefined;
}

const LIMIT_MAX = 1_000_000;
const CONCURRENCY_DEFAULT = 24;
const CONCURRENCY_MAX = 256;

export const SOLVER_HELP = `Usage: scripts/demo --team solver [options]

Starts 3 coordinators and 2 workers. A team of tools and replayed language models answers one half of the questions, and learns from feedback
which agent is good at what. Then it answers the other half. Prints a table and stops everything.

  --limit N            number of questions in each half, spread over the kinds (default: all)
  --data DIR           folder that contains bbh/ or gsm8k_recorded/ (default: TRIAD_DATA_DIR, else ../shared/data)
  --learn exam|routed  exam: in the learning half, every able agent answers every question (default); routed: only the router's choice answers
  --without NAMES      agents to leave out, separated by commas
  --concurrency N      questions at once (default ${CONCURRENCY_DEFAULT})
  --keep               keep the cluster running and print its addresses
  --json FILE          write the summary as JSON
  --help               show this

Without recordings, the tools answer a few questions of the project, together with an agent that always takes the first option.`;

export function parseFlags(argv: readonly string[]): ParsedFlags<SolverFlags> {
  const options = {
    limit: { type: "string" },
    data: { type: "string" },
    learn: { type: "string" },
    without: { type: "string" },
    concurrency: { type: "string" },
    keep: { type: "boolean" },
    json: { type: "string" },
    help: { type: "boolean", short: "h" },
  } as const;
  let values: ReturnType<typeof parseArgs<{ options: typeof options }>>["values"];
  try {
    values = parseArgs({ args: [...argv], options }).values;
  } catch (error) {
    return { problems: [error instanceof Error ? error.message : String(error)] };
  }
  if (values.help === true) return { help: true };
  const problems: string[] = [];
  const limit = wholeNumber(values.limit, "limit", LIMIT_MAX, problems);
  const concurrency =
    wholeNumber(values.concurrency, "concurrency", CONCURRENCY_MAX, problems) ??
    CONCURRENCY_DEFAULT;
  const { learn = "exam" } = values;
  if (learn !== "exam" && learn !== "routed")
    problems.push(`--learn must be exam or routed, not "${learn}"`);
  if (problems.length > 0) return { problems };
  const without = (values.without ?? "").split(",").filter((name) => name !== "");
  return {
    flags: {
      limit,
      data: values.data,
      learn: learn === "routed" ? "routed" : "exam",
      without,
      concurrency,
      keep: values.keep === true,
      json: values.json,
    },
  };
}
