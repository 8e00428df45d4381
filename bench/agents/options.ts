/** The options of `bench agents`, and the trials that they ask for. */

import { realpathSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { HUNDRED } from "./measure-long.ts";
import { checkProject } from "./triad-files.ts";
import { isPeer, PARTS, type Part, SYSTEM_TITLES, type SystemName, type Trial } from "./trial.ts";

interface Plan {
  /** The default systems. */
  readonly systems: readonly SystemName[];
  /** Those that `--systems` may choose beside them. */
  readonly others: readonly SystemName[];
  readonly sizeOption:
    | "chats"
    | "streams"
    | "tasks"
    | "rounds"
    | "conversations"
    | "seconds"
    | "actors";
  readonly sizes: readonly number[];
  readonly repeats: number;
  readonly limitSeconds: number;
}

const COMPARED = ["ai-sdk", "restate", "langgraph", "start"] as const;
const OTHERS = ["start-object", "dev", "cluster"] as const;
const WARM_DEFAULT = 3;

const PLANS: Readonly<Record<Part, Plan>> = {
  chat: {
    systems: COMPARED,
    others: OTHERS,
    sizeOption: "chats",
    sizes: [32],
    repeats: 3,
    limitSeconds: 300,
  },
  answers: {
    systems: ["ai-sdk", "langgraph", "dbos", "start", "start-object"],
    others: ["start-chat", "dev", "cluster"],
    sizeOption: "streams",
    sizes: [40],
    repeats: 3,
    limitSeconds: 300,
  },
  task: {
    systems: [...COMPARED, "start-whole"],
    others: OTHERS,
    sizeOption: "rounds",
    sizes: [200, 1_000],
    repeats: 3,
    limitSeconds: 120,
  },
  parallel: {
    systems: [...COMPARED, "start-whole"],
    others: OTHERS,
    sizeOption: "tasks",
    sizes: [16, 256],
    repeats: 3,
    limitSeconds: 600,
  },
  waits: {
    systems: COMPARED,
    others: OTHERS,
    sizeOption: "chats",
    sizes: [16],
    repeats: 3,
    limitSeconds: 120,
  },
  // A step has at most 256 effects, and a round takes two.
  steps: {
    systems: ["dev"],
    others: ["cluster"],
    sizeOption: "rounds",
    sizes: [100],
    repeats: 3,
    limitSeconds: 90,
  },
  long: {
    systems: ["dev"],
    others: ["cluster"],
    sizeOption: "rounds",
    sizes: [10_000],
    repeats: 1,
    limitSeconds: 480,
  },
  many: {
    systems: ["dev", "cluster"],
    others: ["ai-sdk", "langgraph"],
    sizeOption: "conversations",
    sizes: [1_000, 5_000],
    repeats: 1,
    limitSeconds: 90,
  },
  idle: {
    systems: ["cluster"],
    others: ["dev"],
    sizeOption: "seconds",
    sizes: [60],
    repeats: 1,
    limitSeconds: 240,
  },
  effects: {
    systems: ["restate", "dbos", "start"],
    others: ["dev", "cluster"],
    sizeOption: "seconds",
    sizes: [5],
    repeats: 3,
    limitSeconds: 300,
  },
  actors: {
    systems: ["restate", "start"],
    others: ["dev", "cluster"],
    sizeOption: "actors",
    sizes: [100_000],
    repeats: 3,
    limitSeconds: 900,
  },
};

export const AGENTS_HELP = `bench agents [PART…] [options]

Measures agents that stream, call tools and have long prompts. The model is simulated. Times are the processor time of all of a system's processes. Each trial
starts its system with empty data, and the systems take turns. Needs Linux. Checks no limits. TMPDIR chooses the disk.

Parts (default: chat task)
  chat      a streamed model call in support chats: 16 at once, 13 tools, a long system prompt
  answers   an answer of 300 tokens among 40 streams, through streamChat
  task      a round of a long task, and how much of its prompt no cache can serve
  parallel  a round while 16 and 256 tasks run at once, and the state that Triad keeps of it
  waits     what one user waits for: the request to the model, its first token, and the request after a tool
  steps     the same task as one hand-written turn.generate
  long      10,000 rounds: late rounds against early ones, memory, reading the task, going on after kill -9
  many      1,000 and 5,000 conversations that wait for a slow model, on triad dev and on a cluster
  idle      the share of a core that an idle cluster takes

Options
  --systems A,B          any of ${Object.keys(SYSTEM_TITLES).join(", ")}. npm ci installs restate, langgraph and dbos once into node_modules/.cache.
                         dbos runs only in answers, and needs PostgreSQL
  --package DIR          run the Triad that npm has installed in this project (default: the checkout's sources)
  --previous DIR         also run the release in this project, in turns
  --repeats N            trials of each system; the tables have their medians (default: 3; for long, many and idle: 1)
  --chats N,…            conversations of chat (default: 32) and waits (16)
  --streams N,…          streams of answers (default: 40)
  --warm N               unmeasured runs before the warm one of chat, answers, parallel and waits (default: ${WARM_DEFAULT})
  --token-ms N           pause before each token of chat (default: 5) and answers (20)
  --rounds N,…           rounds of task (200,1000), each task of parallel (30), steps (100) and long (10000; whole hundreds, at least 200)
  --tasks N,…            tasks of parallel (default: 16,256)
  --texts FILE           cut the results of long tasks from this text, instead of a generated program
  --conversations N,…    conversations of many (default: 1000,5000)
  --seconds N,…          how long idle settles, and how long it then measures (default: 60)
  --limit SECONDS        time limit of a trial (default: 90 to 600, by the part)
  --port N               use five ports from this one on (default: free ones)
  --profile DIR          write CPU profiles of the systems into this folder, which makes them slower
  --json FILE            write the figures of all trials as JSON

Exit code 1 means that a trial of Triad has failed. A peer without a result is only reported.

Examples
  scripts/triad bench agents
  scripts/triad bench agents task --systems dev,langgraph --rounds 100 --repeats 1
  scripts/triad bench agents long many --json figures.json
`;

export interface AgentsOptions {
  /** Each is a column of a table. */
  readonly trials: readonly (Trial & { readonly repeats: number })[];
  readonly project: string | undefined;
  readonly previous: string | undefined;
  readonly port: number | undefined;
  readonly profile: string | undefined;
  readonly texts: string | undefined;
  readonly json: string | undefined;
}

function wholeNumber(option: string, text: string, max = 1_000_000): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
  throw new Error(`--${option} takes whole numbers from 1 to ${max}, not "${text}"`);
}

function oneOf<T extends string>(what: string, known: readonly T[], text: string): T {
  const found = known.find((name) => name === text);
  if (found === undefined)
    throw new Error(`unknown ${what} "${text}"; choose from ${known.join(", ")}`);
  return found;
}

/**
 * Returns undefined if help was requested. Throws if the arguments are invalid.
 *
 * @param onlyPart the part of a benchmark that has only one. The arguments can't name parts then.
 */
export function readAgentsOptions(
  args: readonly string[],
  onlyPart?: Part,
): AgentsOptions | undefined {
  const text = { type: "string" } as const;
  const sizeOptions = {
    chats: text,
    streams: text,
    tasks: text,
    rounds: text,
    conversations: text,
    seconds: text,
    actors: text,
  };
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: onlyPart === undefined,
    options: {
      help: { type: "boolean", short: "h" },
      systems: text,
      package: text,
      previous: text,
      repeats: text,
      warm: text,
      "token-ms": text,
      limit: text,
      port: text,
      profile: text,
      texts: text,
      json: text,
      ...sizeOptions,
    },
  });
  if (values.help === true) return undefined;
  const number = (
    option: "repeats" | "warm" | "token-ms" | "rounds" | "limit" | "port",
    max?: number,
  ): number | undefined =>
    values[option] === undefined ? undefined : wholeNumber(option, values[option], max);
  const chosen = values.systems
    ?.split(",")
    .map((name) => oneOf("system", Object.keys(SYSTEM_TITLES) as SystemName[], name));
  const named = positionals.length === 0 ? ["chat", "task"] : positionals;
  const parts =
    onlyPart === undefined ? named.map((name) => oneOf("part", PARTS, name)) : [onlyPart];
  const trials = [...new Set(parts)].flatMap((part) => {
    const plan = PLANS[part];
    const possible = [...plan.systems, ...plan.others];
    const systems =
      chosen === undefined ? plan.systems : possible.filter((name) => chosen.includes(name));
    if (systems.length === 0) throw new Error(`${part} measures only ${possible.join(", ")}`);
    const sizes =
      values[plan.sizeOption]?.split(",").map((size) => wholeNumber(plan.sizeOption, size)) ??
      plan.sizes;
    if (part === "long" && sizes.some((size) => size < 2 * HUNDRED || size % HUNDRED !== 0))
      throw new Error("long takes whole hundreds of --rounds, at least 200");
    const [repeats, limitSeconds] = [
      number("repeats") ?? plan.repeats,
      number("limit") ?? plan.limitSeconds,
    ];
    const ofTasks = (part === "parallel" || part === "actors") && { rounds: number("rounds") };
    const pace = { warm: number("warm") ?? WARM_DEFAULT, tokenMs: number("token-ms") };
    return sizes.flatMap((size) =>
      systems.map((system) => ({ part, system, size, ...ofTasks, ...pace, repeats, limitSeconds })),
    );
  });
  return {
    trials: trials.flatMap((trial) =>
      values.previous === undefined || isPeer(trial.system)
        ? [trial]
        : [trial, { ...trial, isPrevious: true }],
    ),
    project: values.package && checkProject(values.package),
    previous: values.previous && checkProject(values.previous),
    port: number("port", 65_530),
    profile: values.profile && resolve(values.profile),
    texts: values.texts && realpathSync(values.texts),
    json: values.json,
  };
}
