/**
 * Reads the flags of `triad submit` that choose which agents answer and how their answers are
 * combined.
 */
import type { SubmitRequest } from "@triad/client";
import {
  aggregateNames,
  aggregationOf,
  type Joiner,
  limits,
  TriadError,
} from "@triad/protocol/words";
import { type Parsed, parseIntegerInRange, parseShare } from "../../settings/values.ts";
import { requirementsOf } from "./requirements.ts";

export interface StrategyFlags {
  readonly strategy: string;
  readonly agents?: string;
  readonly aggregate?: string;
  readonly by?: readonly string[];
  readonly moreThan?: string;
  readonly awaitAll?: boolean;
  readonly quorum?: string;
}

const ENSEMBLE_FLAGS = [
  ["agents", "--agents"],
  ["aggregate", "--aggregate"],
  ["by", "--by"],
  ["moreThan", "--more-than"],
  ["awaitAll", "--await-all"],
  ["quorum", "--quorum"],
] as const;

export function strategyOf(flags: StrategyFlags): Pick<SubmitRequest, "strategy"> {
  if (flags.strategy === "single") {
    const [, flag] = ENSEMBLE_FLAGS.find(([name]) => flags[name] !== undefined) ?? [];
    if (flag !== undefined) throw usage(`${flag} requires --strategy ensemble`);
    return {};
  }
  if (flags.strategy !== "ensemble")
    throw usage(`--strategy must be single or ensemble, not "${flags.strategy}"`);
  const agents = unwrapFlag(
    "--agents",
    parseIntegerInRange(flags.agents ?? String(limits.ENSEMBLE_DEFAULT), 1, limits.ENSEMBLE_MAX),
  );
  const aggregate = aggregateNames().find((one) => one === (flags.aggregate ?? "weighted"));
  if (aggregate === undefined)
    throw usage(
      `--aggregate must be one of ${aggregateNames().join(", ")}, not "${flags.aggregate}"`,
    );
  const { kind } = aggregationOf(aggregate);
  const [votes, joins] = [aggregateNames("vote").join(" or "), aggregateNames("join").join(" or ")];
  if (kind === "join" && flags.by === undefined)
    throw usage(`--aggregate ${aggregate} needs --by: an agent's name, or skill=weight`);
  if (kind !== "join" && flags.by !== undefined) throw usage(`--by requires --aggregate ${joins}`);
  if (kind !== "vote" && flags.moreThan !== undefined)
    throw usage(`--more-than requires --aggregate ${votes}`);
  if (kind !== "vote" && flags.awaitAll !== undefined)
    throw usage(`--await-all requires --aggregate ${votes}`);
  return {
    strategy: {
      kind: "ensemble",
      agents,
      aggregate,
      ...(flags.by === undefined ? {} : { by: parseJoiner(flags.by) }),
      ...(flags.moreThan === undefined
        ? {}
        : { moreThan: unwrapFlag("--more-than", parseShare(flags.moreThan)) }),
      ...(flags.awaitAll === true ? { awaitAll: true } : {}),
      ...(flags.quorum === undefined
        ? {}
        : { quorum: unwrapFlag("--quorum", parseIntegerInRange(flags.quorum, 1, agents)) }),
    },
  };
}

/**
 * Parses `--by`, which chooses the agent that judges or merges the answers: by its name, or by
 * skills with weights.
 */
function parseJoiner(values: readonly string[]): Joiner {
  const [first = ""] = values;
  if (values.length === 1 && !first.includes("=")) return { to: first };
  if (values.some((word) => !word.includes("=")))
    throw usage("--by takes one agent's name, or skill=weight for each skill");
  return { requires: requirementsOf(values, "--by").requires ?? {} };
}

function unwrapFlag<T>(flag: string, parsed: Parsed<T>): T {
  if (!parsed.ok) throw usage(`${flag} ${parsed.problem}`);
  return parsed.value;
}

const usage = (message: string): TriadError => new TriadError("TRIAD_USAGE", message);
