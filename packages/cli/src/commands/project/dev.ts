/**
 * `triad dev`: runs a team in one process while you write it. It shows what the agents do, and
 * reloads the team file when you save it.
 */
import { dirname, relative, resolve } from "node:path";
import { DRAIN_MS, messageOf, TriadError, untilStopped } from "@triad/protocol/words";
import type { Logger } from "pino";
import { type OneProcess, startOneProcess } from "../../cluster/one-process.ts";
import {
  type OneProcessFlags,
  readOneProcessSettings,
} from "../../cluster/one-process-settings.ts";
import { makeDataFolder } from "../../files/make-folder.ts";
import { SourceWatch } from "../../files/source-watch.ts";
import { type Layers, readConfigFile } from "../../settings/configuration.ts";
import {
  loadEnvFile,
  loadNamedEnvFiles,
  RETENTION_NAMES,
  unloadEnvFiles,
  withRetentionOf,
} from "../../settings/env-file.ts";
import * as settings from "../../settings/settings.ts";
import { parseIntegerInRange } from "../../settings/values.ts";
import { feedOf, showTasks } from "../../tasks/dev-feed.ts";
import { EXIT, errorLine } from "../../terminal/exit-code.ts";
import { data, note, styled } from "../../terminal/output.ts";

const PINO_WARN_LEVEL = 40;
const QUIET_STOP_MS = 2_000;
const INSPECTOR_PORT = 9229;

interface DevFlags extends OneProcessFlags {
  readonly envFile?: readonly string[];
  readonly inspect?: boolean;
  readonly inspectPort?: string;
}

/** Why the team could not be reloaded. The coordinator shows it. */
interface LoadState {
  error: string | undefined;
}

export async function runDev(team: string | undefined, devFlags: DevFlags): Promise<number> {
  const { envFile: envFiles = [], inspect, inspectPort, ...flags } = devFlags;
  const layers = {
    flags: { ...flags, team },
    env: withRetentionOf(".env", process.env),
    file: await readConfigFile(process.cwd()),
  };
  const options = readOneProcessSettings("dev", layers);
  const { files, token } = options;
  const isInspected = inspect === true || inspectPort !== undefined;
  const closeInspector = isInspected ? await openInspector(inspectPort) : undefined;
  for (const line of loadEnvFile(".env", process.env)) note(line);
  for (const line of warnOfIgnoredHoldLevel(layers)) note(line);
  const logFile = files.logFile("dev");
  const log = await createLogger(logFile);
  const onFatal = (error: Error): void => {
    note(errorLine(error));
    process.exit(EXIT.failed);
  };
  const load: LoadState = { error: undefined };
  const readLoadError = (): string | undefined => load.error;
  const running = await startOneProcess({
    ...options,
    coordinator: { ...options.coordinator, isDev: true, readLoadError },
    reloadDrainMs: DRAIN_MS,
    log,
    readableLog: true,
    logFile,
    onFatal,
  });
  const stop = new AbortController();
  const taskFeed = await showTasks({ ...feedOf(running.url, token, stop.signal), readLoadError });
  const unwatch = reloadOnSave(options.team, envFiles, running, load);
  const stopped = untilStopped(process, ["SIGINT", "SIGTERM", "SIGHUP"]);
  data(`${styled("green", "ready")}  ${running.url} serves the dashboard and the HTTP API`);
  note(`press Ctrl-C to stop; the data stays in ${files.dataDir}`);

  await stopped;
  setTimeout(
    note,
    QUIET_STOP_MS,
    "waiting for running steps; press Ctrl-C again to stop now",
  ).unref();
  // Node would not exit until the debugger has left.
  closeInspector?.();
  unwatch();
  stop.abort();
  await taskFeed.over;
  await running.close();
  return EXIT.done;
}

/**
 * Only on loopback, whatever `--host` says: a debugger can run any code. Call the returned function
 * to close it.
 */
async function openInspector(portText: string = `${INSPECTOR_PORT}`): Promise<() => void> {
  const port = parseIntegerInRange(portText, 0, settings.PORT_MAX);
  if (!port.ok) {
    throw new TriadError("TRIAD_USAGE", `the debugger's port ${port.problem}`);
  }
  const inspector = await import("node:inspector");
  if (inspector.url() === undefined) {
    inspector.open(port.value, "127.0.0.1");
  }
  if (inspector.url() === undefined) {
    throw new TriadError(
      "TRIAD_PORT_TAKEN",
      `port ${port.value} is in use; choose another one with --inspect-port`,
    );
  }
  return inspector.close;
}

/**
 * Returns a warning if `holdLevel` is set, which `triad dev` ignores. For that reason, an invalid
 * value is no error here.
 */
export function warnOfIgnoredHoldLevel({
  env,
  file,
}: Pick<Layers, "env" | "file">): readonly string[] {
  const { env: variable, key, parse } = settings.holdLevel;
  const parsed = parse(String(env[variable] || file[key] || false));
  if (parsed.ok && !parsed.value) return [];
  return [
    `${env[variable] ? variable : key} is ignored: \`triad dev\` always raises its data to the newest feature level; \`triad up\` can hold it`,
  ];
}

/**
 * Writes every line to the file. Warnings and errors are also shown in the terminal, with their
 * place in the source.
 */
async function createLogger(file: string): Promise<Logger> {
  const { pino } = await import("pino");
  makeDataFolder(dirname(file));
  const destination = pino.destination({ dest: file, sync: true });
  const write = (line: string): void => {
    destination.write(line);
    const { level, msg, stack, agent } = JSON.parse(line) as {
      level: number;
      msg?: string;
      stack?: string;
      agent?: string;
    };
    if (level < PINO_WARN_LEVEL || msg === undefined) return;
    const location = stack
      ?.split("\n")
      .find((text) => /^\s+at .*\/(?!node_modules)[^/]+\.\w+:\d+/.test(text));
    note(
      `${styled("red", agent ?? "triad")}  ${msg}${location === undefined ? "" : `\n${location}`}`,
    );
  };
  return pino({ level: "info" }, { write });
}

/** Reloads the team when one of its files was saved. Call the returned function to stop. */
function reloadOnSave(
  team: string,
  envFiles: readonly string[],
  running: OneProcess,
  load: LoadState,
): () => void {
  const envPaths = [...envFiles, ".env"].map((file) => resolve(file));
  const envAtStart = { ...process.env };
  let hasNewVariables = false;
  const saved = new Set<string>();
  let isReloading = false;
  const reload = async (): Promise<void> => {
    if (isReloading) return;
    isReloading = true;
    while (saved.size > 0) {
      const changed = [...saved].filter((file) => !sources.isLoaded(file));
      saved.clear();
      if (changed.length === 0) break;

      const cause = changed.map((file) => relative("", file)).join(", ");
      try {
        if (hasNewVariables) {
          unloadEnvFiles(process.env);
          for (const line of loadNamedEnvFiles(envFiles, process.env)) note(line);
          for (const line of loadEnvFile(".env", process.env)) note(line);
          const changedName = RETENTION_NAMES.find(
            (name) => process.env[name] !== envAtStart[name],
          );
          if (changedName !== undefined)
            throw new TriadError(
              "TRIAD_CONFIG_INVALID",
              `${changedName} has changed; restart \`triad dev\` to use it`,
            );
          hasNewVariables = false;
        }
        await running.reload();
        load.error = undefined;
        data(`${styled("green", "reloaded")}  ${cause} changed`);
      } catch (error) {
        // A broken file of variables stops the reload before the old team has ended.
        const isRunning = running.code().length > 0;
        const effect = isRunning
          ? "the team was not reloaded"
          : "no agent runs until the team loads";
        if (!isRunning) load.error = messageOf(error);
        note(`${errorLine(error)}\n${effect}; fix the file and save it again`);
      }
      sources.refresh();
    }
    isReloading = false;
  };
  const sources = new SourceWatch({
    team,
    files: envPaths,
    code: () => running.sources?.() ?? new Map(),
    changed: (files) => {
      for (const file of files) saved.add(file);
      hasNewVariables ||= files.some((file) => envPaths.includes(file));
      void reload();
    },
    ignored: (file) =>
      note(`${file} changes all the time; saving it does not reload the team any more`),
    unwatched: (folder) =>
      note(
        `the system can't watch more folders; saving a file in ${folder} does not reload the team`,
      ),
  });
  sources.catchUp(performance.timeOrigin);
  return () => sources[Symbol.dispose]();
}
