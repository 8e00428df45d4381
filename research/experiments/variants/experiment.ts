/**
 * `experiment variants`: what does a team gain if its prompts learn from scores, and what does the
 * consensus of its agents add?
 */
import { SeededRandom } from "@triad/testkit";
import { UsageError } from "../../shared/usage-error.ts";
import type {
  Cell,
  CellRunner,
  Experiment,
  Json,
  Plan,
  PlanOptions,
  RunContext,
} from "../harness/experiment.ts";
import { alarmsOf, FALL, fallOf, gainsOf, WAYS } from "./runs.ts";
import { summariseVariants } from "./summary.ts";
import { EQUAL, hashOfRecordings, missingFiles, readRecordings, TEAMS } from "./teams.ts";

const HORIZONS = [20, 100, 500];
/** Long runs take five times as long, so only every fourth seed has one. */
const LONG_EVERY = 4;

const splitOf = (flags: PlanOptions["flags"]): string => String(flags["split"] ?? "dev");

function plan({ profile, seeds, flags }: PlanOptions): Plan {
  const cells = Array.from({ length: seeds }, (_, i) => i + 1).flatMap((seed) => {
    const isLong = profile === "full" || (profile === "default" && seed % LONG_EVERY === 1);
    const horizons = isLong ? HORIZONS : HORIZONS.slice(0, 2);
    const parts = Object.keys(TEAMS).map(
      (part): Cell => ({
        id: `${part} ${seed}`,
        seed,
        parameters: { part, horizons },
        weight: isLong ? 5 : 1,
      }),
    );
    return [
      ...parts,
      ...(isLong || profile === "quick"
        ? [{ id: `fall ${seed}`, seed, parameters: { part: "fall" }, weight: 2 }]
        : []),
    ];
  });
  return {
    configuration: { profile, ways: WAYS, fall: FALL, version: 1 },
    dataHash: hashOfRecordings(splitOf(flags)),
    cells,
  };
}

async function begin({ flags }: RunContext): Promise<CellRunner> {
  const missing = missingFiles(splitOf(flags));
  if (missing.length > 0)
    throw new UsageError(
      `the recordings are missing: TRIAD_DATA_DIR does not contain ${missing.join(" or ")}`,
    );
  const recordings = readRecordings(splitOf(flags));
  const valuesOf = async ({ seed, parameters }: Cell): Promise<Readonly<Record<string, Json>>> => {
    const { part, horizons } = parameters as {
      readonly part: string;
      readonly horizons: readonly number[];
    };
    if (part === "fall") return fallOf(seed);
    const team = TEAMS[part]!(recordings, seed, new SeededRandom(seed));
    return part === EQUAL ? alarmsOf(team, horizons.at(-1)!, seed) : gainsOf(team, horizons, seed);
  };
  return {
    run: async (cell) => [
      {
        clock: "virtual",
        model: "simulated",
        where: "leader in memory",
        values: await valuesOf(cell),
      },
    ],
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

export const experiment: Experiment = {
  name: "variants",
  title: "What prompts that learn gain",
  asks: "How well does a team score while it finds out which variant of its prompts is best, and what does the consensus of its agents add?",
  paperSays:
    "prompts adapt to outcomes by consensus with their neighbours (section 3.3, equations 3 to 5), and go back if they do harm (3.5). It calls consensus the main reason for its gains, but has no table for that",
  nullHypothesis:
    "H0: learning scores no better than an A/B test, and no better with neighbours than without.",
  negativeControl:
    "Negative control: among equal variants, one may be called better in at most 5 % of the runs, with a look after every score.",
  flags: {
    split: {
      type: "string",
      help: "the folder in bbh and paraphrases whose tasks are used",
      default: "dev",
    },
  },
  seeds: { quick: 13, default: 104, full: 208 },
  plan,
  begin,
  summarise: summariseVariants,
};
