/**
 * Random programs for steps, and the function that performs them as a step's code. What a call does
 * depends on what the code was told, so another way shows.
 *
 * Some programs watch time: who ends first, or whether an answer comes before its deadline. The
 * others mean the same at any speed, so their end can be compared with that of a run without
 * faults. In those, whatever is caught is refused for good, and nothing is left behind while it
 * runs.
 */
import type { StepAgentOptions, Turn } from "../../packages/agent-worker/src/index.ts";
import { type Outside, sumOf } from "./outside.ts";

const TIMELESS = ["sequence", "together", "settled", "catch", "finally", "loop", "call"] as const;
const TIMED = ["in order of their ends", "race", "race"] as const;
type Several = Exclude<(typeof TIMELESS | typeof TIMED)[number], "call">;
export type Part =
  | Deed
  /** Reads a fact, which other tasks change while the step waits. */
  | { readonly kind: "fact" }
  | { readonly kind: "ask"; readonly withinMs?: number }
  | { readonly kind: "sleep"; readonly ms: number }
  /** An error of the code itself, which passes. */
  | { readonly kind: "error"; readonly times: number }
  | { readonly kind: "call"; readonly parts: readonly Part[] }
  | { readonly kind: Several; readonly parts: readonly Part[] };

interface Deed {
  readonly kind: "deed";
  readonly ms: number;
  readonly refusals: number;
  /** How often its answer is lost. */
  readonly losses: number;
  readonly isUndone: boolean;
  readonly isRaced: boolean;
  /** It is called as a model's tool is. */
  readonly isTool: boolean;
}

export type Random = () => number;

/** Mulberry32 */
export function randomOf(seed: number): Random {
  let a = seed * 2_654_435_761;
  return () => {
    a = (a + 0x6d2b79f5) | 0;
    let t = Math.imul(a ^ (a >>> 15), 1 | a);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) / 4_294_967_296;
  };
}

export const below = (random: Random, n: number): number => Math.floor(random() * n);
export const oneOf = <T>(random: Random, list: readonly T[]): T =>
  list[below(random, list.length)] as T;

export interface Rules {
  readonly isTimed: boolean;
  /** Every deed has an undo. */
  readonly isUndone: boolean;
  /** There is a race around this part. */
  readonly isRaced?: boolean;
}

/**
 * Where an error goes. `out`: it ends the attempt. `caught`: the code around may go on, and nothing
 * else runs then. `beside`: the code around may go on while other branches still run, so it would
 * depend on time what those do.
 */
type Fate = "out" | "caught" | "beside";

const DEPTH = 4;

export function programOf(
  random: Random,
  rules: Rules,
  depth: number = DEPTH,
  fate: Fate = "out",
): Part {
  if (depth === 0 || (depth < DEPTH && random() < 0.4)) return leafOf(random, rules, fate);
  const kind = oneOf<Part["kind"]>(random, rules.isTimed ? [...TIMELESS, ...TIMED] : TIMELESS) as
    | Several
    | "call";
  const within = kind === "race" ? { ...rules, isRaced: true } : rules;
  const parts = Array.from({ length: 1 + below(random, 3) }, (_, i) =>
    programOf(random, within, depth - 1, fateIn(kind, i, fate, rules)),
  );
  return { kind, parts };
}

function leafOf(random: Random, { isTimed, isUndone, isRaced = false }: Rules, fate: Fate): Part {
  const kind = oneOf(random, ["deed", "deed", "deed", "ask", "sleep", "error", "fact"] as const);
  const isRefused = random() < 0.35;
  const times = 1 + below(random, 2);
  if (kind === "deed") {
    // Above the number of attempts, the task fails.
    const refusals =
      isTimed || fate === "out" ? 2 * times : fate === "caught" ? Number.POSITIVE_INFINITY : 0;
    // One lost answer is made up for at once. More of them end attempts.
    const losses = isRefused
      ? 0
      : oneOf(random, isTimed || fate === "out" ? [0, 0, 1, 3, 7] : [0, 0, 1]);
    return {
      kind,
      ms: below(random, 4),
      refusals: isRefused ? refusals : 0,
      losses,
      isUndone,
      isRaced,
      isTool: random() < 0.3,
    };
  }
  if (kind === "fact") return { kind };
  if (kind === "ask")
    return isTimed && random() < 0.5 ? { kind, withinMs: 1_000 * times } : { kind };
  if (kind === "sleep") return { kind, ms: 1_000 * (1 + below(random, 4)) };
  // An error of the code itself is not recorded, so it must not be caught.
  return { kind, times: random() < 0.6 && fate === "out" ? 1 : 0 };
}

function fateIn(kind: Part["kind"], i: number, fate: Fate, { isTimed }: Rules): Fate {
  // A called agent has its own attempts.
  if (kind === "call" && isTimed) return "out";
  if (kind === "settled" || (kind === "catch" && i === 0)) return "caught";
  if (kind === "race" || (kind === "finally" && fate === "out")) return "beside";
  const isAlone = kind === "sequence" || kind === "loop" || kind === "catch" || kind === "finally";
  return fate === "out" || isAlone ? fate : "beside";
}

/**
 * A step of any agent. Its input is the path to its part of the program, and what its caller was
 * told.
 */
export function stepOf(program: Part, outside: Outside): StepAgentOptions["step"] {
  return async (turn) => {
    const [path = "", ...told] = turn.input.split(" ");
    const part = path
      .split(".")
      .slice(1)
      .reduce<Part>(
        (at, i) => ("parts" in at ? (at.parts[Number.parseInt(i, 10)] as Part) : at),
        program,
      );
    outside.begins(turn.task);
    return turn.finish({ output: await perform(part, path, told.join(" "), turn, outside) });
  };
}

/** @param told what the code was told before */
async function perform(
  part: Part,
  path: string,
  told: string,
  turn: Turn,
  outside: Outside,
): Promise<string> {
  switch (part.kind) {
    case "deed": {
      const label = `${path} ${told}`;
      outside.reaches(turn.task, label, part.isRaced);
      const undo = part.isUndone ? { undo: () => outside.undoes(label) } : {};
      if (!part.isTool)
        return turn.effect("deed", { label }, (key) => outside.does(label, key, part), undo);
      const execute = (_input: object, { key }: { readonly key: string }): Promise<string> =>
        outside.does(label, key, part);
      // A tool makes up for a lost answer only if it has this option. Otherwise
      // the code gets an error, and a `catch` takes another way than in a run without faults.
      const repeat = part.losses === 1 ? ({ onDoubt: "sameKey" } as const) : {};
      const { deed } = turn.tools({ deed: { inputSchema: {}, execute, ...undo, ...repeat } });
      return deed.execute({ label }, { key: "", toolCallId: "call" } as never);
    }
    case "fact":
      return `${turn.facts.order} ${turn.transcript.length}`;
    case "ask": {
      const limited =
        part.withinMs === undefined ? {} : { deadline: part.withinMs, otherwise: "late" };
      return String(await turn.ask(`${path} ${told}?`, { ...limited, id: `${path} ${told}` }));
    }
    case "sleep":
      await turn.sleep(part.ms);
      return "awake";
    case "error":
      if (outside.fails(path, part.times)) throw new Error("a passing error");
      return "fine";
    case "call": {
      const called = await Promise.all(
        part.parts.map((_, i) => turn.call("bob", { input: `${path}.${i} ${told}` })),
      );
      return short(called.map(({ output }) => output).join());
    }
  }
  const branches = part.parts.map(
    (one, i) => (said: string) => perform(one, `${path}.${i}`, said, turn, outside),
  );
  const again = (said: string, i: number) =>
    perform(part.parts[0] as Part, `${path}.0_${i}`, said, turn, outside);
  return short(await several(part.kind, branches, told, again));
}

type Branch = (told: string) => Promise<string>;

/** @param again performs the first part under a path of its own, so that its calls differ */
async function several(
  kind: Several,
  branches: readonly Branch[],
  told: string,
  again: (told: string, i: number) => Promise<string>,
): Promise<string> {
  const [first = async () => "nothing", ...others] = branches;
  switch (kind) {
    case "sequence": {
      let said = told;
      for (const branch of branches) said = await branch(said);
      return said;
    }
    case "together":
      return (await Promise.all(branches.map((branch) => branch(told)))).join();
    case "in order of their ends": {
      const ended: string[] = [];
      await Promise.all(branches.map(async (branch) => ended.push(await branch(told))));
      return ended.join();
    }
    case "race":
      return Promise.race(branches.map((branch, i) => branch(told).then((said) => `${i} ${said}`)));
    case "settled":
      return (await Promise.allSettled(branches.map((branch) => branch(told))))
        .map(({ status }) => status)
        .join();
    case "catch":
      try {
        return await first(told);
      } catch {
        return (await others[0]?.("instead")) ?? "caught";
      }
    case "finally":
      try {
        return await first(told);
      } finally {
        await others[0]?.("at last");
      }
    case "loop": {
      let said = told;
      for (let i = 0; i < 2; i++) said = await again(said, i);
      return said;
    }
  }
}

/** Keeps labels readable. */
const short = (text: string): string => (text.length <= 24 ? text : `#${sumOf(text)}`);
