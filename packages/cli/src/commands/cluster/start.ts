/**
 * `triad start`: runs a team in one process, in production. It logs JSON to stderr, and exits with
 * an error when it can't go on, so that its supervisor starts it again.
 */
import { withUniqueKeys } from "@triad/protocol";
import { untilStopped } from "@triad/protocol/words";
import { type Logger, pino } from "pino";
import { PORT_DEFAULT, startOneProcess } from "../../cluster/one-process.ts";
import {
  type OneProcessFlags,
  readOneProcessSettings,
} from "../../cluster/one-process-settings.ts";
import { readConfigFile, resolveSettings } from "../../settings/configuration.ts";
import { loadEnvFile, withRetentionOf } from "../../settings/env-file.ts";
import { holdLevel, logLevel } from "../../settings/settings.ts";
import { workerHost, workerPort } from "../../settings/worker-settings.ts";
import { EXIT, errorLine } from "../../terminal/exit-code.ts";

const TOKEN_NAMES = ["TRIAD_API_TOKEN", "TRIAD_API_TOKEN_FILE"];

export interface StartFlags extends OneProcessFlags {
  readonly logLevel?: string;
  readonly holdLevel?: boolean;
}

export async function runStart(team: string | undefined, flags: StartFlags): Promise<number> {
  const file = await readConfigFile(process.cwd());
  const layers = { flags: { ...flags, team }, env: withRetentionOf(".env", process.env), file };
  const settings = resolveSettings({ logLevel, holdLevel, workerHost, workerPort }, layers);
  const log = pino(
    { level: settings.logLevel, hooks: { streamWrite: withUniqueKeys } },
    pino.destination({ dest: 2, sync: true }),
  );
  loadVariables(log);
  const options = readOneProcessSettings("start", layers);
  const workerEnd = Promise.withResolvers<Error>();
  const running = await startOneProcess({
    ...options,
    // Clients expect the server at one port, so it does not look for a free one.
    port: options.port ?? PORT_DEFAULT,
    coordinator: { ...options.coordinator, holdLevel: settings.holdLevel },
    workerHttp: { host: settings.workerHost, port: settings.workerPort },
    log,
    onWorkerEnd: workerEnd.resolve,
    onFatal: (error) => {
      log.fatal(errorLine(error));
      process.exit(EXIT.failed);
    },
  });
  const stopped = untilStopped(process, ["SIGINT", "SIGTERM", "SIGHUP"]);
  log.info({ url: running.url, dataDir: options.files.dataDir }, "ready");
  const cause = await Promise.race([stopped, workerEnd.promise]);
  if (cause instanceof Error) log.fatal(errorLine(cause));
  else log.info({ signal: cause }, "stopping");
  await running.close();
  return cause instanceof Error ? EXIT.failed : EXIT.done;
}

/** Reads `.env`. Of Triad's own settings, only the API token and the retention are taken. */
function loadVariables(log: Logger): void {
  const hasToken = TOKEN_NAMES.some((name) => process.env[name]);
  const tokens: Record<string, string> = {};
  const lines = loadEnvFile(".env", process.env, (name, value) => {
    if (!hasToken && TOKEN_NAMES.includes(name) && value !== "") tokens[name] = value;
    return name in tokens;
  });
  for (const line of lines) log.info(line);
  Object.assign(process.env, tokens);
}
