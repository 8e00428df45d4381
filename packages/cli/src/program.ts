/**
 * Defines every command with its flags. A command's module is loaded only when it runs, which keeps
 * `triad --help` and `triad status` fast.
 */
import { aggregateNames, TriadError, WHEN_BUSY } from "@triad/protocol/words";
import { Argument, Command, CommanderError, Option, type OutputConfiguration } from "commander";
import { addBackupCommands } from "./commands/data/backup-commands.ts";
import { addAccessCommands } from "./definitions/access-commands.ts";
import { addActorCommands } from "./definitions/actor-commands.ts";
import { addExamples } from "./definitions/help-examples.ts";
import { groupCommands } from "./definitions/help-groups.ts";
import { addReportCommands } from "./definitions/report-commands.ts";
import { addSignalCommands } from "./definitions/signal-commands.ts";
import { addStopCommands } from "./definitions/stop-commands.ts";
import { addScheduleCommands, addTaskCommands, withLabels } from "./definitions/task-commands.ts";
import { checkoutRoot } from "./files/checkout.ts";
import { collect, LOG_LEVELS } from "./settings/values.ts";
import { EXIT, errorLine, exitCodeOf } from "./terminal/exit-code.ts";
import { nameClusterInHints } from "./terminal/hints.ts";
import { note } from "./terminal/output.ts";
import { packageVersion } from "./version.ts";

const ERASE_INTERVAL_HELP =
  "shortest time between two erasures of deleted temporary chats, each of which rewrites the whole state, such as 6h (default: 5m)";
const HAND_OVER_HELP =
  "how long after the start of a drain steps stop making new calls and resume on another worker or after the restart, such as 2s (default: no hand-over)";

/** Runs `triad` with these arguments and returns its exit code. Never throws and never exits. */
export async function runCli(args: readonly string[]): Promise<number> {
  let code: number = EXIT.done;
  const program = buildProgram((result) => {
    code = result;
  });
  try {
    await program.parseAsync(expandInspect(args), { from: "user" });
    return code;
  } catch (error) {
    if (error instanceof CommanderError) return wrongUsage(error, findCommandName(program, args));
    note(errorLine(error));
    return exitCodeOf(error);
  } finally {
    nameClusterInHints({});
  }
}

/**
 * People write `--inspect=9230` or `--inspect 9230`. An optional value of commander would also take
 * the team in `--inspect team.ts`.
 */
function expandInspect(args: readonly string[]): readonly string[] {
  if (args[0] !== "dev") return args;
  return args.map((arg, i) => {
    const isFollowedByPort = arg === "--inspect" && /^\d+$/.test(args[i + 1] ?? "");
    return isFollowedByPort ? "--inspect-port" : arg.replace(/^--inspect=/, "--inspect-port=");
  });
}

/**
 * Requested help is a success. Help shown because no command was given is wrong usage, as is
 * anything else that commander rejects.
 */
function wrongUsage(error: CommanderError, command: string): number {
  if (error.exitCode === 0) return EXIT.done;
  if (error.code !== "commander.help") {
    const message = error.message
      .replace(/^error: /, "")
      .replace("\n", " ")
      // Commander suggests by spelling alone.
      .replace("'--port' (Did you mean --host?)", "'--port' (Did you mean --http?)");
    note(errorLine(new TriadError("TRIAD_USAGE", `${message} (see ${command} --help)`)));
  }
  return EXIT.usage;
}

/**
 * The command that these arguments name, such as `triad tasks list`, to point the user to its help.
 */
function findCommandName(program: Command, args: readonly string[]): string {
  let command = program;
  let name = program.name();
  for (const arg of args) {
    const next = command.commands.find(
      (each) => each.name() === arg || each.aliases().includes(arg),
    );
    if (next === undefined) break;
    command = next;
    name += ` ${next.name()}`;
  }
  return name;
}

type Done = (code: number) => void;

/** Commander prints help itself. Errors are printed by us, in our format. */
const OUTPUT: OutputConfiguration = { outputError: () => undefined };

export function buildProgram(done: Done): Command {
  const program = new Command("triad");
  program
    .description("Runs teams of agents as a durable, distributed cluster.")
    .version(packageVersion(), "-V, --version", "print the version")
    .exitOverride()
    .configureOutput(OUTPUT)
    .showSuggestionAfterError()
    .hook("preAction", (_, command) => nameClusterInHints(command.opts()))
    // All arguments after a benchmark's name belong to the benchmark.
    .enablePositionalOptions()
    .addHelpText(
      "after",
      "\nExit codes: 0 done, 1 the work failed, 2 wrong usage, 3 cluster not reachable.",
    );
  addOneProcessCommands(program, done);
  addTestCommand(program, done);
  addClusterCommands(program, done);
  addWorkCommands(program, done);
  addInspectionCommands(program, done);
  addProcessCommands(program, done);
  addMachineCommands(program, done);
  addBackupCommands(program, done);
  addAccessCommands(program, client, done);
  addEnvFileOptions(program);
  addExamples(program);
  groupCommands(program);
  return program;
}

/** Adds the options with which client commands find the cluster. */
function client(command: Command): Command {
  return command
    .option("--url <url>", "address of a coordinator, such as http://127.0.0.1:7070")
    .option(
      "--nats <url>",
      "reach the cluster over NATS instead of HTTP, such as nats://127.0.0.1:4222",
    )
    .option("--cluster <name>", "with --nats: the cluster to use if several answer")
    .option(
      "--data-dir <dir>",
      "data directory of a cluster that `triad up` started (default: .triad)",
    )
    .option("--json", "print JSON");
}

/** Adds what `dev` and `start` share. */
function addOneProcessOptions(command: Command, defaultPort: string): Command {
  return command
    .argument("[team]", "team file (default: team.ts)")
    .option(
      "--host <address>",
      "address to listen on; TRIAD_API_TOKEN is required beyond loopback (default: 127.0.0.1)",
    )
    .option("--http <port>", `port to listen on (default: ${defaultPort})`)
    .option(
      "--data-dir <dir>",
      "folder for the data; `triad up --from` can start a cluster from it (default: .triad)",
    )
    .option("--threads <n>", "threads for the agents (default: 1)")
    .option(
      "--retention <time>",
      "how long a task is kept after its end, such as 30d (default: 7d)",
    )
    .option(
      "--key-ttl <time>",
      "how long an idempotency key or a signal lasts at least (default: 24h)",
    )
    .option(
      "--drain <time>",
      "time that running steps get to finish when the process is stopped, such as 5m (default: 10s)",
    )
    .option("--hand-over <time>", HAND_OVER_HELP)
    .option(
      "--queue-wait <time>",
      "reject new tasks with 429 while a queued task has waited longer than this, such as 5m (default: no limit)",
    )
    .option("--erase-interval <time>", ERASE_INTERVAL_HELP);
}

function addOneProcessCommands(program: Command, done: Done): void {
  addOneProcessOptions(program.command("dev"), "the first free one from 7070 on")
    .description(
      "run a team in one process, without a nats-server, and reload it when you save one of its files",
    )
    .option("--inspect", "let a debugger attach on 127.0.0.1, for breakpoints in tools and steps")
    .option(
      "--inspect-port <port>",
      "the same on another port, as with --inspect=PORT (default: 9229)",
    )
    .action(async (team: string | undefined, options) => {
      done(await (await import("./commands/project/dev.ts")).runDev(team, options));
    });
  addOneProcessOptions(program.command("start"), "7070")
    .description("run a team in one process in production, with JSON logs and without reloading")
    .option(
      "--hold-level",
      "don't raise the feature level, so that you can still return to the previous version",
    )
    .addOption(
      new Option("--log-level <level>", "lowest level that is logged (default: info)").choices(
        LOG_LEVELS,
      ),
    )
    .action(async (team: string | undefined, options) => {
      done(await (await import("./commands/cluster/start.ts")).runStart(team, options));
    });
}

/** The commands that run a team's code. */
const READS_ENV_FILES = ["dev", "start", "test", "replay", "examples", "up", "deploy", "worker"];

function addEnvFileOptions(program: Command): void {
  for (const command of program.commands.filter((one) => READS_ENV_FILES.includes(one.name())))
    command
      .option(
        "--env-file <file>",
        "read variables from this file, such as .env.local; may be repeated, and the last one wins",
        collect,
      )
      .hook("preAction", async () => {
        const { envFile } = command.opts<{ envFile?: readonly string[] }>();
        if (envFile === undefined) return;
        const { loadNamedEnvFiles } = await import("./settings/env-file.ts");
        for (const line of loadNamedEnvFiles(envFile, process.env)) note(line);
      });
}

function addTestCommand(program: Command, done: Done): void {
  program
    .command("test")
    .description("run a project's tests, such as those of single steps; they need no cluster")
    .argument("[files...]", "test files (default: every *.test.ts and *.test.js below this folder)")
    .action(async (files: readonly string[]) =>
      done(await (await import("./commands/project/test.ts")).runTest(files)),
    );
}

function addClusterCommands(program: Command, done: Done): void {
  program
    .command("init")
    .description("create a project with a team and a test, or add both to an existing project")
    .argument("[dir]", "folder for the project (default: the current one)")
    .option(
      "--from <dir>",
      "folder with a tarball of Triad to install (default: the source of this installation)",
    )
    .option("--json", "print JSON")
    .action(async (dir: string | undefined, options) =>
      done(await (await import("./commands/project/init.ts")).runInit(dir, options)),
    );
  program
    .command("generate")
    .description(
      "write the files that deploy this project's team, with their secrets, alerts and dashboard",
    )
    .addArgument(
      new Argument("<target>", "docker and systemd run one process, the others a cluster").choices([
        "docker",
        "compose",
        "kubernetes",
        "systemd",
      ]),
    )
    .argument("[team]", "team file (default: the one of `triad init`)")
    .option("--out <name>", "folder in the project for the files (default: deploy)")
    .action(async (target, team: string | undefined, options) =>
      done(
        await (await import("./commands/project/generate.ts")).runGenerate(target, team, options),
      ),
    );
  program
    .command("up")
    .description("start a cluster on this machine")
    .option(
      "--team <file>",
      "team file (required, except in a checkout of Triad, which has an example team)",
    )
    .option(
      "--host <address>",
      "address for the coordinators to listen on; TRIAD_API_TOKEN is required beyond loopback (default: 127.0.0.1)",
    )
    .option("--coordinators <n>", "number of coordinators (default: 3)")
    .option("--workers <n>", "number of workers (default: 2)")
    .option("--pools <sizes>", "further workers for agents with a `pool`, such as gpu=2,browser=1")
    .option(
      "--threads <n>",
      "threads per worker (default: one per core, fewer in a container with little memory, at least 2)",
    )
    .option(
      "--http <port>",
      "port of the first coordinator; the others use the next ports (default: 7070)",
    )
    .option("--data-dir <dir>", "folder for the cluster's data (default: .triad)")
    .option(
      "--from <dir>",
      "continue with the data that `triad dev`, `triad start` or `startTriad` kept in this folder, with three coordinators",
    )
    .option("--nats <url>", "address of a running nats-server to use (default: start one)")
    .option(
      "--retention <time>",
      "how long a task is kept after its end, such as 30d (default: 7d)",
    )
    .option(
      "--key-ttl <time>",
      "how long an idempotency key or a signal lasts at least (default: 24h)",
    )
    .option(
      "--hold-level",
      "don't raise the feature level, so that you can still return to the previous version; see `triad level`",
    )
    .option(
      "--queue-wait <time>",
      "reject new tasks with 429 while a queued task has waited longer than this, such as 5m (default: no limit)",
    )
    .option("--erase-interval <time>", ERASE_INTERVAL_HELP)
    .option(
      "--drain <time>",
      "time that a worker's running steps get to finish in `scale` and `restart`, such as 5m (default: 10s)",
    )
    .option("--hand-over <time>", HAND_OVER_HELP)
    .option("--detach", "return once everything is ready; `triad down` stops the cluster")
    .option("--json", "print addresses and process ids as JSON")
    .action(async (options) =>
      done(await (await import("./commands/cluster/up.ts")).runUp(options)),
    );
  program
    .command("down")
    .description(
      "stop the cluster that `triad up` started, with all its processes; workers drain first",
    )
    .option(
      "--drain <time>",
      "time that a worker's running steps get to finish, such as 5m (default: 10s)",
    )
    .option("--data-dir <dir>", "the cluster's data directory (default: .triad)")
    .option("--json", "print JSON")
    .action(async (options) =>
      done(await (await import("./commands/cluster/down.ts")).runDown(options)),
    );
  client(
    program.command("status").description("show the cluster's coordinators, workers and tasks"),
  ).action(async (options) =>
    done(await (await import("./commands/cluster/status.ts")).runStatus(options)),
  );
  addChangeCommands(program, done);
  addMemberCommands(program, done);
}

function addChangeCommands(program: Command, done: Done): void {
  program
    .command("deploy")
    .description(
      "deploy a new version of the team without downtime: it gets tasks at once, and running steps finish on the old version",
    )
    .argument("[team]", "team file (default: the current team's file, as it is now)")
    .option(
      "--share <part>",
      "the new version's share of new conversations, such as 10%; deploy again to raise it, up to 100%",
    )
    .option("--skip-model-check", "accept the new version without testing its new models")
    .option("--back", "return to the previous version")
    .option(
      "--check",
      "deploy nothing, but check the waiting and scheduled tasks with the new code, and exit with 1 if one would stop. No effect runs, but a step's code outside of effects does",
    )
    .option("--strict", "with --check: also exit with 1 if the check can't verify a task")
    .option("--url <url>", "with --check: address of a coordinator, such as http://127.0.0.1:7070")
    .option("--data-dir <dir>", "the cluster's data directory (default: .triad)")
    .option("--json", "print JSON")
    .action(async (team: string | undefined, options) =>
      done(await (await import("./commands/cluster/deploy.ts")).runDeploy(team, options)),
    );
  program
    .command("restart")
    .description(
      "restart processes one at a time while work continues, for example to upgrade to a release in a new folder (--from-here)",
    )
    .argument(
      "[names...]",
      "processes to restart, such as c2 or w1 (default: all coordinators, then all workers)",
    )
    .option(
      "--from-here",
      "from now on, run this installation of Triad, with this project's team and this command's variables",
    )
    .option(
      "--team <file>",
      "with --from-here: the team's file (default: that of triad.config.ts, or team.ts)",
    )
    .option(
      "--drain <time>",
      "time that a worker's running steps get to finish, such as 5m (default: as for `triad up`)",
    )
    .option("--data-dir <dir>", "the cluster's data directory (default: .triad)")
    .option("--json", "print JSON")
    .action(async (names: readonly string[], options) =>
      done(await (await import("./commands/cluster/restart.ts")).runRestart(names, options)),
    );
  const level = program
    .command("level")
    .description(
      "show or raise the cluster's feature level, which decides which versions can open its data",
    );
  client(
    level
      .command("show", { isDefault: true })
      .description("show the level, and the level that each coordinator supports"),
  ).action(async (options) =>
    done(await (await import("./commands/cluster/level.ts")).runLevelShow(options)),
  );
  client(
    level
      .command("raise")
      .description(
        "raise the level to the highest that every coordinator supports; older versions can't open the data afterwards",
      ),
  ).action(async (options) =>
    done(await (await import("./commands/cluster/level.ts")).runLevelRaise(options)),
  );
  const scale = program
    .command("scale")
    .description("change the number of processes while the cluster runs");
  scale
    .command("workers")
    .description("run N workers; removed ones drain first")
    .argument("<n>", "number of workers")
    .option("--pool <name>", "the pool to scale (default: that of agents without a `pool`)")
    .option(
      "--drain <time>",
      "time that a worker's running steps get to finish, such as 5m (default: as for `triad up`)",
    )
    .option("--data-dir <dir>", "the cluster's data directory (default: .triad)")
    .option("--json", "print JSON")
    .action(async (count: string, options) =>
      done(
        await (await import("./commands/cluster/scale-workers.ts")).runScaleWorkers(count, options),
      ),
    );
  scale
    .command("coordinators")
    .description(
      "run N coordinators; new ones catch up before they vote, and a leader hands over before it is removed",
    )
    .argument("<n>", "number of coordinators; should be odd")
    .option("--data-dir <dir>", "the cluster's data directory (default: .triad)")
    .option("--json", "print JSON")
    .action(async (count: string, options) =>
      done(
        await (await import("./commands/cluster/coordinators.ts")).runScaleCoordinators(
          count,
          options,
        ),
      ),
    );
}

function addMemberCommands(program: Command, done: Done): void {
  const coordinators = program
    .command("coordinators")
    .description("list, add, replace and remove coordinators while the cluster runs");
  client(
    coordinators
      .command("list")
      .description(
        "list the coordinators as the leader knows them, with the progress of a new one",
      ),
  ).action(async (options) =>
    done(await (await import("./commands/cluster/coordinators.ts")).runCoordinatorsList(options)),
  );
  coordinators
    .command("add")
    .description("start another coordinator; it votes once it has caught up")
    .option("--data-dir <dir>", "the cluster's data directory (default: .triad)")
    .option("--json", "print JSON")
    .action(async (options) =>
      done(await (await import("./commands/cluster/coordinators.ts")).runCoordinatorsAdd(options)),
    );
  coordinators
    .command("replace")
    .description("replace a coordinator with a new one; the old one may be in any state")
    .argument("<id>", "the coordinator to replace, such as c2")
    .option("--data-dir <dir>", "the cluster's data directory (default: .triad)")
    .option("--json", "print JSON")
    .action(async (id: string, options) =>
      done(
        await (await import("./commands/cluster/coordinators.ts")).runCoordinatorsReplace(
          id,
          options,
        ),
      ),
    );
  client(
    coordinators
      .command("remove")
      .description("remove a coordinator permanently")
      .argument("<id>", "the coordinator to remove, such as c2"),
  )
    .option("--force", "remove it even if the remaining coordinators have no majority that is up")
    .action(async (id: string, options) =>
      done(
        await (await import("./commands/cluster/coordinators.ts")).runCoordinatorsRemove(
          id,
          options,
        ),
      ),
    );
}

function addWorkCommands(program: Command, done: Done): void {
  withLabels(
    client(
      program
        .command("submit")
        .description("submit a task and print its answer")
        .argument("<text>", "the input"),
    ),
    "note",
  )
    .option("--conversation <id>", "continue this conversation")
    .option(
      "--file <path>",
      "an image or a document that comes with the input; may be repeated",
      collect,
    )
    .option("--require <skill=weight>", "a skill that the agent needs; may be repeated", collect)
    .addOption(
      new Option("--strategy <kind>", "whether one agent or an ensemble answers")
        .choices(["single", "ensemble"])
        .default("single"),
    )
    .option("--agents <n>", "members of an ensemble (default: 3)")
    .addOption(
      new Option(
        "--aggregate <how>",
        "how to combine an ensemble's answers (default: weighted)",
      ).choices(aggregateNames()),
    )
    .option(
      "--by <who>",
      "who judges or merges the answers: an agent's name, or skill=weight; may be repeated",
      collect,
    )
    .option("--more-than <share>", "the share of the votes that an answer must exceed, such as 0.5")
    .option("--await-all", "wait for all members of a vote, and keep the facts of all that agree")
    .option("--quorum <n>", "number of answers that is enough if members fail or are late")
    .option("--deadline <duration>", "let the task expire after this time, such as 30s or 5m")
    .option("--to <agent>", "the agent of the first step (default: the router chooses)")
    .option(
      "--start-at <time>",
      'start the task later and do not wait for its answer, such as 2h or "tomorrow at 9 in Berlin"',
    )
    .addOption(
      new Option(
        "--when-busy <how>",
        "what to do if the conversation has an unfinished task (default: queue)",
      ).choices(WHEN_BUSY),
    )
    .option(
      "--key <key>",
      "idempotency key: the same task submitted again with the same key is not run again",
    )
    .option("--stream", "print the answer while it is written")
    .action(async (text: string, options) =>
      done(await (await import("./commands/tasks/submit.ts")).runSubmit(text, options)),
    );
  client(
    program
      .command("run")
      .description(
        "run a batch of tasks from a file; run the same command again to continue an interrupted batch",
      )
      .argument(
        "<file>",
        "tasks as JSON Lines, a JSON array, a table or a workbook with a column `input`, or a .txt file; - reads stdin",
      ),
  )
    .option("--concurrency <n>", "number of lines that run at the same time (default: 32)")
    .option("--encoding <name>", "encoding of the file, such as windows-1252 (default: detected)")
    .option(
      "--out <file>",
      "file for the results, one per line, or a table if it ends in .csv; lines with a result there are not run again (default: stdout)",
    )
    .option(
      "--fresh",
      "start over: delete the results in --out and start a new task for every line",
    )
    .option("--retry-failed", "run the lines again whose result in --out is not `completed`")
    .addHelpText(
      "after",
      `
A line:   {"input": "…", "id"?, "conversation"?, "requires"?, "strategy"?, "deadlineMs"?, "facts"?, "to"?, "startAt"?, "whenBusy"?, …}
A table:  its columns have the names of these fields; any other column is a fact. In a .txt file each line is an input.
A result: {"line", "id"?, "task", "conversation", "status", "output", "error"?, "ms"}, in the order in which the tasks end;
          status is completed, failed, cancelled, expired, or refused (no task was created).
All lines are checked before the first one is submitted. Lines of one conversation keep their order. Ctrl-C stops
submitting and waits for running tasks; a second Ctrl-C exits at once. Run the same command again to continue. The
progress is kept in FILE.run, beside the file of --out.`,
    )
    .action(async (file: string, options) =>
      done(await (await import("./commands/tasks/run.ts")).runRun(file, options)),
    );
}

function addInspectionCommands(program: Command, done: Done): void {
  addTaskCommands(program, client, done);
  addScheduleCommands(program, client, done);
  addSignalCommands(program, client, done);
  addActorCommands(program, client, done);
  addStopCommands(program, client, done);
  addReportCommands(program, client, done);
  client(
    program.command("agents").description("show the agents with their skills and measured results"),
  ).action(async (options) =>
    done(await (await import("./commands/agents.ts")).runAgents(options)),
  );
  client(
    program
      .command("explain")
      .description("show which agent would get this input, and why; changes nothing")
      .argument("<text>", "the input"),
  )
    .option("--require <skill=weight>", "a skill that the agent needs; may be repeated", collect)
    .option("--conversation <id>", "as the next message of this conversation")
    .action(async (text: string, options) =>
      done(await (await import("./commands/tasks/explain.ts")).runExplain(text, options)),
    );
  program
    .command("examples")
    .description(
      "let the team's model draft examples for the router, and show which agents it confuses",
    )
    .argument("[team]", "the team file (default: team.ts)")
    .option(
      "--language <name>",
      "a language of your users; may be repeated (default: English)",
      collect,
    )
    .option("--count <n>", "examples for each agent and language (default: 8)")
    .option("--model <name>", "the model that writes them (default: each agent's own)")
    .option("--out <file>", "the new file (default: examples.ts beside the team file)")
    .action(async (team: string | undefined, options) =>
      done(await (await import("./commands/project/examples.ts")).runExamples(team, options)),
    );
}

function addProcessCommands(program: Command, done: Done): void {
  program
    .command("mcp")
    .description("offer a running team as tools to an MCP client, over stdin and stdout")
    .option("--url <url>", "address of a coordinator, such as http://127.0.0.1:7070")
    .option(
      "--data-dir <dir>",
      "data directory of a cluster that `triad up` started (default: .triad)",
    )
    .action(async (options) => done(await (await import("./commands/mcp.ts")).runMcp(options)));
  program
    .command("worker")
    .description("run one worker in the foreground; it joins a cluster")
    .option("--nats <url>", "address of the cluster's nats-server (or TRIAD_NATS_URL)")
    .option(
      "--team <file>",
      "team file (required, except in a checkout of Triad, which has an example team)",
    )
    .option("--id <id>", "the worker's name in the cluster (default: a random one)")
    .option(
      "--pool <names>",
      "run only the agents of these pools, such as gpu or gpu,default (default: agents without a `pool`)",
    )
    .option("--cluster <name>", "the cluster to join if several answer")
    .option(
      "--threads <n>",
      "number of threads (default: one per core, fewer in a container with little memory, at least 2)",
    )
    .option(
      "--drain <time>",
      "time that running steps get to finish when the worker is stopped, such as 5m (default: 10s)",
    )
    .option("--hand-over <time>", HAND_OVER_HELP)
    .option(
      "--share <part>",
      "share of new conversations for a new version of the team, such as 10% (default: all)",
    )
    .option("--skip-model-check", "accept the new version without testing its new models")
    .option(
      "--http-host <address>",
      "address that serves /metrics and /healthz (default: 127.0.0.1)",
    )
    .option("--http-port <port>", "port that serves them (default: any free one)")
    .addOption(
      new Option("--log-level <level>", "lowest level that is logged (default: info)").choices(
        LOG_LEVELS,
      ),
    )
    .action(async (options) =>
      done(await (await import("./commands/cluster/worker.ts")).runWorker(options)),
    );
  program
    .command("coordinator")
    .description("run one coordinator in the foreground")
    .option("--nats <url>", "address of the cluster's nats-server (or TRIAD_NATS_URL)")
    .requiredOption(
      "--id <id>",
      "name of this coordinator: one from the cluster file, or a new one with --join",
    )
    .requiredOption("--data-dir <dir>", "folder for its data")
    .option("--cluster-file <file>", "the cluster's cluster.json; not needed with --join")
    .option(
      "--join",
      "join a running cluster, starting with an empty data folder; it votes once it has caught up",
    )
    .option("--replaces <id>", "with --join: the coordinator to remove once this one votes")
    .option("--cluster <name>", "with --join: the cluster to join if several answer")
    .option(
      "--advertise <url>",
      "address at which the other coordinators and the dashboard reach it (default: --http-host and --http-port)",
    )
    .option("--http-host <address>", "address to listen on (default: 127.0.0.1)")
    .option("--http-port <port>", "port to listen on (default: the one in the cluster file)")
    .option("--bootstrap", "first start of a new cluster: the data folder may be empty")
    .option(
      "--hold-level",
      "don't raise the cluster's feature level, so that you can still return to the previous version",
    )
    .option(
      "--queue-wait <time>",
      "reject new tasks with 429 while a queued task has waited longer than this, such as 5m (default: no limit)",
    )
    .option("--erase-interval <time>", ERASE_INTERVAL_HELP)
    .option("--check-store", "check the whole stored state in a separate process before starting")
    .addOption(
      new Option("--log-level <level>", "lowest level that is logged (default: info)").choices(
        LOG_LEVELS,
      ),
    )
    .action(async (options) =>
      done(await (await import("./commands/cluster/coordinator.ts")).runCoordinator(options)),
    );
  program
    .command("supervise", { hidden: true })
    .option("--adopt", "take over the processes of a supervisor that has ended")
    .requiredOption("--data-dir <dir>", "the cluster's data directory")
    .action(async (options) =>
      done(await (await import("./commands/cluster/supervise.ts")).runSupervise(options)),
    );
  program
    .command("check-team", { hidden: true })
    .argument("<file>")
    .option("--worker-variables <names>", "the workers' environment variables, separated by commas")
    .action(async (file: string, options) =>
      done(await (await import("./commands/cluster/check-team.ts")).runCheckTeam(file, options)),
    );
  program
    .command("check-waiting-tasks", { hidden: true })
    .argument("<file>")
    .argument("<urls...>")
    .action(async (file: string, urls: readonly string[]) =>
      done(
        await (await import("./commands/cluster/check-waiting-tasks.ts")).runCheckWaitingTasks(
          file,
          urls,
        ),
      ),
    );
}

function addMachineCommands(program: Command, done: Done): void {
  client(program.command("top").description("show the cluster live in the terminal"))
    .option("--interval <time>", "time between two updates, at least 1s (default: 1s)")
    .option("--once", "print the view once as text and exit; always so if stdout is not a terminal")
    .action(async (options) =>
      done(await (await import("./commands/cluster/top.ts")).runTop(options)),
    );
  program
    .command("doctor")
    .description(
      "check this machine (runtime, NATS, disk, clock, ports, limits) and its cluster, and say how to fix problems",
    )
    .option(
      "--nats <url>",
      "address of the nats-server to check (or TRIAD_NATS_URL; default: the cluster's own)",
    )
    .option(
      "--data-dir <dir>",
      "data directory whose disk and cluster are checked (default: .triad)",
    )
    .option("--url <url>", "address of a coordinator of the cluster to check")
    .option("--http <port>", "port of the first coordinator (default: 7070)")
    .option("--json", "print JSON")
    .action(async (options) =>
      done(await (await import("./commands/cluster/doctor.ts")).runDoctor(options)),
    );
  for (const [name, what] of [
    ["bench", "run a benchmark from the checkout; without a name, list the benchmarks"],
    ["experiment", "run an experiment from the checkout; without a name, list the experiments"],
  ] as const) {
    program
      .command(name, { hidden: checkoutRoot() === undefined })
      .description(what)
      .argument("[name]", "its name")
      .argument("[args...]", "its arguments; --help after the name lists them")
      .passThroughOptions()
      .action(async (which: string | undefined, args: readonly string[]) =>
        done(
          await (await import("./commands/checkout-script.ts")).runCheckoutScript(
            name,
            which === undefined ? [] : [which, ...args],
          ),
        ),
      );
  }
  program
    .command("completion")
    .description("print the completion script for a shell")
    .addArgument(new Argument("<shell>", "your shell").choices(["bash", "zsh", "fish"]))
    .addHelpText(
      "after",
      `
To load it:
  bash: eval "$(triad completion bash)" in ~/.bashrc
  zsh:  source <(triad completion zsh) in ~/.zshrc, after compinit
  fish: triad completion fish > ~/.config/fish/completions/triad.fish`,
    )
    .action(async (shell: string) =>
      done((await import("./commands/completion.ts")).runCompletion(shell, program)),
    );
}
