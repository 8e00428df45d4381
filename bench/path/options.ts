/** The options of `bench path`, and the size of each measurement. */
import { parseArgs } from "node:util";
import { IS_BRIEF } from "../shared/brief.ts";

export interface Amounts {
  /** The number of repetitions. The result is their median. */
  readonly repetitions: number;
  readonly floorRounds: number;
  readonly settleMs: number;
  readonly submits: number;
  readonly longChains: number;
  readonly warmMs: number;
  readonly windowMs: number;
  readonly kills: number;
  readonly peerChains: number;
  readonly peerWindowMs: number;
}

const WHOLE: Amounts = {
  repetitions: 3,
  floorRounds: 2_000,
  settleMs: 5_000,
  submits: 500,
  longChains: 12,
  warmMs: 4_000,
  windowMs: 6_000,
  kills: 20,
  peerChains: 5,
  peerWindowMs: 4_000,
};

const QUICK: Amounts = {
  repetitions: 1,
  floorRounds: 300,
  settleMs: 1_000,
  submits: 60,
  longChains: 2,
  warmMs: 1_000,
  windowMs: 2_000,
  kills: 2,
  peerChains: 1,
  peerWindowMs: 1_000,
};

const BRIEF: Amounts = {
  ...QUICK,
  floorRounds: 10,
  settleMs: 0,
  submits: 5,
  warmMs: 0,
  windowMs: 200,
};

export interface PathOptions {
  readonly quick: boolean;
  readonly json: string | undefined;
  readonly peers: boolean;
  readonly failover: boolean;
  readonly amounts: Amounts;
}

export const PATH_HELP = `bench path [--quick] [--json FILE] [--no-peers] [--no-failover]

Starts three coordinators with fsync and two workers in a temporary folder and measures the path of a no-op step. Prints a table that also
has the machine's lower bounds, and LangGraph.js and Restate with the same steps. Checks no limits. TMPDIR chooses the disk.

  --quick         a short test run: one repetition, short windows, two kills
  --json FILE     write all measurements as JSON
  --no-peers      don't measure LangGraph.js and Restate (otherwise npm ci installs them once into node_modules/.cache)
  --no-failover   don't kill leaders with kill -9
`;

/** Returns undefined if help was requested. Throws if the arguments are invalid. */
export function readOptions(args: readonly string[]): PathOptions | undefined {
  const { values } = parseArgs({
    args: [...args],
    allowNegative: true,
    options: {
      help: { type: "boolean", short: "h" },
      quick: { type: "boolean", default: false },
      json: { type: "string" },
      peers: { type: "boolean", default: true },
      failover: { type: "boolean", default: true },
    },
  });
  if (values.help === true) return undefined;
  return {
    quick: values.quick,
    json: values.json,
    peers: values.peers,
    failover: values.failover,
    amounts: IS_BRIEF ? BRIEF : values.quick ? QUICK : WHOLE,
  };
}
