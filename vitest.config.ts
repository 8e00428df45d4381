import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

const ALL = ["{packages,examples,bench,research}/*/test/**/*.test.ts", "test/**/*.test.ts"];

/**
 * Tests that start whole clusters or workers, with six processes each. At most three of these files
 * run at a time, after all other tests. With more, elections would time out although the code is
 * correct. New files of this kind belong into a folder `integration` or into this list.
 */
const PROCESSES = [
  "**/test/cluster.test.ts",
  "packages/agent-worker/test/process/worker.test.ts",
  "**/test/integration/**/*.test.ts",
  "test/stories/integration/*.test.ts",
];

/** Experiments and scored runs, which are no part of the product: `scripts/test experiments`. */
const EXPERIMENTS = [
  "research/experiments/test/**/*.test.ts",
  "research/solver/test/integration/**/*.test.ts",
];

/** Check that the tests detect wrong changes of the code: `scripts/test mutants`. */
const MUTANTS = ["**/test/**/mutants.test.ts"];

/**
 * One real cluster from end to end. It is the only one that `scripts/test` starts;
 * `scripts/test slow` starts the others.
 */
const END_TO_END = ["test/integration/path.test.ts"];

/** Long runs of random or very large cases, without processes. They belong to `scripts/test slow`. */
const LONG_RUNS = [
  "packages/coordinator/test/state/long-{task,undo}.test.ts",
  "packages/agent-worker/test/faults/passing-faults.test.ts",
  "test/steps/random-{inputs,steps}.test.ts",
];

const ELSEWHERE = [...PROCESSES, ...LONG_RUNS, ...MUTANTS, ...EXPERIMENTS];

const findTests = (pattern: RegExp): string[] =>
  globSync(ALL, { cwd: import.meta.dirname }).filter((file) =>
    pattern.test(readFileSync(join(import.meta.dirname, file), "utf8")),
  );

/** The names by which a test starts a process or a thread. Both start faster from bundles. */
const STARTS_PROCESS =
  /node:child_process|run-triad\.ts|NatsServer\b|\bSupervisor\b|\bInstallation\b|new (?:PiscinaThreads|Players)\b/;

/**
 * Tests that start single processes, such as a command or a nats-server. They belong to
 * `scripts/test slow`.
 */
const COMMANDS = findTests(STARTS_PROCESS);

/** Files that run only in virtual time. They leave no timers behind, so they share a process. */
const VIRTUAL_TIME = findTests(/^beforeEach\(\(\) => virtualTime\(/m);

/**
 * Each of these files gets its own process. In a shared one, a fake clock would also count and run
 * the timers of work that earlier files have left behind.
 */
const FAKE_TIMERS = findTests(/\b(?:useFakeTimers|virtualTime)\b/).filter(
  (file) => !VIRTUAL_TIME.includes(file),
);

/**
 * The files that start first. Among those with clusters, long ones come first, or one of them might
 * run alone at the end. Files that keep the processors busy alternate with files that mostly wait.
 */
const ORDER = [
  // The project `commands`. These files wait much, and at the beginning the tarballs use that time.
  ...[
    "dev",
    "start",
    "submit",
    "doctor",
    "supervisor",
    "check-team",
    "source-watch",
    "raw-http",
    "agent-worker/test/process/main",
  ],
  ...["simulation", "deploy-check", "threads", "shell"],
  // The project `processes`.
  ...["stories", "benchmarks", "large", "upgrade", "dashboard"],
  ...["members", "orders", "cli/test/cluster"],
  ...["cluster", "effects", "worker", "dashboard-states"],
  ...["bad-input", "examples", "dashboard-questions", "access"],
  ...["stored-data", "typed-input", "kept-texts", "client-transports", "outages", "people"],
  ...["backup-files", "restored-retention", "released-programs", "chat-agent", "scraped-up"],
  ...[
    "chat-agent-kills",
    "chat-interruptions",
    "operated",
    "retries",
    "heavy-bodies",
    "kept-steps",
  ],
  ...[
    "nats-cluster",
    "versions",
    "prometheus",
    "ensemble",
    "coming-back",
    "large-team",
    "protocols",
  ],
  ...["restart", "places", "integration/experiments", "temporary-chats", "late-messages"],
  ...["story", "analyst", "trials", "service-away", "pools"],
];

class InOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const place = ({ moduleId }: TestSpecification): number => {
      const found = ORDER.findIndex((name) => moduleId.endsWith(`/${name}.test.ts`));
      return found < 0 ? ORDER.length : found;
    };
    return (await super.sort(files)).toSorted((a, b) => place(a) - place(b));
  }
}

/**
 * For tests that hang. Everything that a test waits for has its own shorter limit and error
 * message. Long enough for a busy machine.
 */
const timeouts = {
  testTimeout: 240_000,
  hookTimeout: 240_000,
  expect: { poll: { timeout: 60_000 } },
};

const setupFiles = ["./test/seed.ts"];

/**
 * For the processes and threads that tests start. The tests themselves always import the source
 * (test/bundles.ts).
 */
const { TESTS_BUNDLES_OPTION: option, NODE_OPTIONS = "" } = process.env;
const env = option === undefined ? {} : { NODE_OPTIONS: `${NODE_OPTIONS} ${option}`.trim() };

/**
 * Node loads the modules itself. Through Vite, each call of an imported function is slower, which
 * costs a sixth of the time. No test replaces a module, so vitest's own loader is not needed
 * either.
 */
const experimental = { viteModuleRunner: false, nodeLoader: false };

/** Fewer garbage collections in processes that run hundreds of files. */
const LARGE_HEAP = [
  "--min-semi-space-size=64",
  "--max-semi-space-size=64",
  "--initial-old-space-size=700",
];

/**
 * Loads each module once per worker instead of once per file, which saves a third of the time. So
 * tests must restore every global that they change.
 */
const shared = { ...timeouts, setupFiles, env, experimental, isolate: false };

/**
 * Each further worker would load and optimize the same code again. `scripts/test` runs the types or
 * the tarballs beside them.
 */
const FIRST_GROUP = { maxWorkers: 2, sequence: { groupOrder: 0 } };
const withoutCluster = { ...shared, ...FIRST_GROUP, execArgv: LARGE_HEAP };
const withCluster = { ...shared, maxWorkers: 3, sequence: { groupOrder: 1 } };

export default defineConfig({
  test: {
    sequence: { sequencer: InOrder },
    projects: [
      {
        test: {
          ...withoutCluster,
          name: "cores",
          include: ALL,
          exclude: [...ELSEWHERE, ...COMMANDS, ...FAKE_TIMERS, ...VIRTUAL_TIME],
        },
      },
      {
        test: {
          ...withoutCluster,
          name: "virtual-time",
          include: VIRTUAL_TIME,
          exclude: [...ELSEWHERE, ...COMMANDS],
        },
      },
      {
        test: {
          ...withoutCluster,
          name: "fake-timers",
          isolate: true,
          include: FAKE_TIMERS,
          exclude: [...ELSEWHERE, ...COMMANDS],
        },
      },
      { test: { ...withoutCluster, name: "commands", include: COMMANDS, exclude: ELSEWHERE } },
      { test: { ...withoutCluster, name: "long-runs", isolate: true, include: LONG_RUNS } },
      // It mostly waits, so another file runs beside it.
      { test: { ...shared, ...FIRST_GROUP, name: "end-to-end", include: END_TO_END } },
      {
        test: {
          ...withCluster,
          name: "processes",
          include: PROCESSES,
          exclude: ["**/node_modules/**", ...EXPERIMENTS, ...END_TO_END],
        },
      },
      {
        test: {
          ...timeouts,
          name: "mutants",
          include: MUTANTS,
          maxWorkers: 2,
          sequence: { groupOrder: 2 },
        },
      },
      {
        test: {
          ...timeouts,
          name: "experiments",
          include: EXPERIMENTS,
          maxWorkers: 1,
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
});
