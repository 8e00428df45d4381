/**
 * Composition root of a worker process: connects threads, NATS, registration and HTTP. The team is
 * loaded before the cluster is searched, so that a broken team file is reported even if nothing
 * else is up.
 */

import type { NatsConnection } from "@nats-io/transport-node";
import {
  DEFAULT_POOL,
  DRAIN_MS,
  errorFromBody,
  getPool,
  limits,
  listPools,
  mintId,
  type StoredBody,
  type TeamManifest,
  TriadError,
  withUniqueKeys,
} from "@triad/protocol";
import { IDS, startCacheSweeps } from "@triad/protocol/internal";
import { connectNats, ServerSearch } from "@triad/protocol/nats";
import pino, { type Level, type Logger } from "pino";
import { type LoopLag, watchLoopLag } from "./adapters/loop-lag.ts";
import { teamWarnings } from "./authoring/team-warnings.ts";
import { CLOCK } from "./clock.ts";
import type {
  CallEnd,
  EffectCommand,
  EffectRecorder,
  ModelTurns,
  StepSink,
  ThreadEvents,
  TranscriptReader,
} from "./ports.ts";
import { NatsBodyUploader } from "./process/cluster/body-uploader.ts";
import { CoordinatorDirectory, discoverCluster } from "./process/cluster/coordinator-directory.ts";
import { LeaderLink } from "./process/cluster/leader-link.ts";
import { ModelQueue } from "./process/cluster/model-queue.ts";
import { TextSharer } from "./process/cluster/text-sharer.ts";
import { createTranscriptReader } from "./process/cluster/transcript-source.ts";
import type { WorkerHealth, WorkerHttpSettings } from "./process/http/worker-http.ts";
import { serveWorkerHttp, type WorkerHttp } from "./process/http/worker-http.ts";
import { PrometheusMetrics } from "./process/http/worker-metrics.ts";
import { type NatsCredentials, readCredentials } from "./process/nats/credentials.ts";
import { NatsBus } from "./process/nats/nats-bus.ts";
import { AgentPool } from "./process/pool/agent-pool.ts";
import type { CheckModels } from "./process/pool/checked-registration.ts";
import { FullAgents } from "./process/pool/full-agents.ts";
import { createStepSettler } from "./process/pool/step-settler.ts";
import { WorkerSession } from "./process/pool/worker-session.ts";
import { threadsByDefault } from "./process/threads/memory-share.ts";
import { type LoadedTeam, PiscinaThreads } from "./process/threads/piscina-threads.ts";
import type { TeamCode } from "./process/threads/team-code.ts";

export interface WorkerOptions {
  /** Address of the nats-server. */
  readonly nats: string;
  readonly natsCredentials?: NatsCredentials;
  /** An existing connection to use instead of `nats`. The team loads while it is awaited. */
  readonly connection?: NatsConnection | Promise<NatsConnection>;
  /**
   * Id of the leading coordinator. With `connection` and `cluster`, it replaces the search for the
   * cluster.
   */
  readonly leader?: Promise<string>;
  /** Name of the cluster. Needed only if several share the nats-server. */
  readonly cluster?: string;
  /** Path of the team file. */
  readonly team: string;
  /** Saved code of the team. It runs instead of the current files. */
  readonly code?: TeamCode;
  /** Share of the tasks, in (0, 1], that a new version of the team gets. Default: all. */
  readonly share?: number;
  /** Joins a rollout without a test of the new models. */
  readonly skipModelCheck?: boolean;
  /** The pools whose agents it runs. Without this, it runs the agents that name no pool. */
  readonly pools?: readonly string[] | "all";
  /**
   * How long running steps may take after the worker is told to stop. Default: 10 s. The others
   * start again on another worker.
   */
  readonly drainMs?: number;
  /**
   * After this much of a drain, steps begin no new calls. A step that asks for one resumes on
   * another worker once its open calls have ended. Default: no hand-over.
   */
  readonly handOverMs?: number;
  /** How long a thread may take to start and load the team. Default: 60 seconds. */
  readonly loadTimeoutMs?: number;
  /**
   * Letters, digits, `_` and `-`. A worker that starts with a known id replaces the one that has
   * it.
   */
  readonly id: string;
  /** Default: the number of cores, or fewer in a container with little memory; at least 2. */
  readonly threads?: number;
  /**
   * Address of `/metrics` and `/healthz`. Port 0 chooses a free one. Without it, they are not
   * served.
   */
  readonly http?: WorkerHttpSettings;
  readonly log: Logger | Level | "silent";
  /** Write what steps log as plain text for a terminal instead of JSON. */
  readonly readableLog?: boolean;
  /** With `readableLog`: a file to which those lines are also appended, as JSON. */
  readonly logFile?: string;
  /** The environment of the team's threads. Default: that of the process. */
  readonly env?: NodeJS.ProcessEnv;
}

export interface RunningWorker {
  /** URL of `/metrics` and `/healthz`, or empty. */
  readonly http: string;
  /** URLs of the files that the team was loaded from, without packages. */
  readonly files: readonly string[];
  /** The text of these files as it was loaded, by their URLs. */
  readonly sources?: ReadonlyMap<string, string>;
  /**
   * Drains: takes no new work, waits for running steps up to `drainMs`, then ends the rest. `done`
   * resolves with 0.
   */
  stop(): Promise<void>;
  /** Like `stop`, but does not wait for running steps. It also ends a drain that is under way. */
  cut(): Promise<void>;
  /** Resolves with the exit code when the worker has ended or was stopped. */
  readonly done: Promise<number>;
  /** The error that ended the worker, if any. */
  readonly failure: () => TriadError | undefined;
}

/**
 * Starts a worker. Resolves when its team is loaded and its cluster found.
 * @throws TriadError with a one-line message for the user
 */
export async function runWorker(options: WorkerOptions): Promise<RunningWorker> {
  const log = createLogger(options);
  const closers: (() => Promise<void> | void)[] = [];
  const aborted = new AbortController();
  try {
    return await start(options, log, closers, aborted.signal);
  } catch (error) {
    aborted.abort();
    await closeAll(closers, log);
    throw error;
  }
}

/** Longer than a coordinator's, because nothing else of the worker waits for it. */
const CONNECT_MS = 5_000;

function connect(
  { id, nats, natsCredentials = {} }: WorkerOptions,
  search: ServerSearch,
): Promise<NatsConnection> {
  return connectNats(nats, {
    name: `triad-worker-${id}`,
    timeoutMs: CONNECT_MS,
    search,
    ...readCredentials(natsCredentials),
  });
}

async function start(
  options: WorkerOptions,
  log: Logger,
  closers: (() => Promise<void> | void)[],
  signal: AbortSignal,
): Promise<RunningWorker> {
  const lag = watchLoopLag();
  closers.push(() => lag.stop());
  const wiring = new Wiring();
  const threads = createThreads(options, log, wiring);
  closers.push(() => threads.close());
  const loaded = await threads.team;
  for (const warning of [...teamWarnings(loaded.manifest), ...loaded.warnings]) log.warn(warning);
  const metrics = createMetrics(threads, loaded.manifest, lag);
  const search = new ServerSearch();
  const connection = (await options.connection) ?? (await connect(options, search));
  void connection.closed().then((cause) => {
    wiring.fatal.resolve(
      new TriadError(
        "TRIAD_NATS_UNREACHABLE",
        "the connection to NATS was closed permanently",
        undefined,
        { cause },
      ),
    );
  });
  const bus = new NatsBus({ connection, log, search, frameDropped: () => metrics.frameDropped() });
  closers.push(() => bus.close());
  const directory = await findCoordinators(options, bus, signal);
  const link = new LeaderLink({
    clock: CLOCK,
    directory,
    worker: options.id,
    log,
    soon: (run) => CLOCK.soon(run),
  });
  closers.push(() => link.close());
  startCacheSweeps((intervalMs, run) => CLOCK.repeatUnref(intervalMs, run));
  const uploader = new NatsBodyUploader({ bus, clock: CLOCK, directory, log });
  const sink = createStepSettler({
    bus,
    link: new TextSharer(link),
    uploader,
    metrics,
    log,
    soon: (run) => CLOCK.soon(run),
    cluster: directory.cluster,
    settled: (fence) => pool.settled(fence),
  });
  const pool = createPool(options, threads, loaded.manifest, sink, metrics, log, () =>
    session.beatSoon(),
  );
  const modelQueue = new ModelQueue({
    clock: CLOCK,
    directory,
    worker: options.id,
    soon: (run) => CLOCK.soon(run),
  });
  closers.push(() => modelQueue.close());
  wiring.connect(pool, createTranscriptReader(bus, CLOCK, directory), modelQueue);
  const http = await startHttpServer(options, metrics, directory, () => ({
    // A worker that waits for its cluster is healthy. One whose NATS credentials keep being
    // rejected is not, because only a restart brings new ones.
    ok: !bus.refusal.isLasting,
    registered: session.isRegistered && bus.connected,
    ...(session.isVersionFailing && { versionFails: true }),
  }));
  if (http !== undefined) closers.push(() => http.close());
  const session = createSession(options, {
    http: http?.url ?? "",
    loaded,
    bus,
    directory,
    link,
    pool,
    metrics,
    log,
    threads,
    lag,
  });
  closers.push(() => session.close());
  session.start();
  const controls = createControls(
    session,
    closers,
    log,
    wiring.fatal.promise,
    options.drainMs ?? DRAIN_MS,
  );
  const { sources } = loaded;
  return { http: http?.url ?? "", files: [...sources.keys()], sources, ...controls };
}

async function findCoordinators(
  { cluster, leader }: WorkerOptions,
  bus: NatsBus,
  signal: AbortSignal,
): Promise<CoordinatorDirectory> {
  if (cluster === undefined || leader === undefined)
    return discoverCluster(bus, CLOCK, cluster, signal);
  const directory = new CoordinatorDirectory(bus, cluster, []);
  directory.hint(await leader);
  return directory;
}

function createControls(
  session: WorkerSession,
  closers: (() => Promise<void> | void)[],
  log: Logger,
  fatal: Promise<TriadError>,
  drainMs: number,
): Omit<RunningWorker, "http" | "files"> {
  const done = Promise.withResolvers<number>();
  let failure: TriadError | undefined;
  let ending: Promise<void> | undefined;
  const finish = (code: number): Promise<void> => {
    ending ??= closeAll(closers, log).then(() => done.resolve(code));
    return ending;
  };
  void session.ended.then((end) => {
    if (end.kind === "failed") failure = end.error;
    return finish(end.kind === "failed" ? 1 : 0);
  });
  void fatal.then((error) => {
    if (ending !== undefined) return undefined;
    failure = error;
    return finish(1);
  });
  let stopping: Promise<void> | undefined;
  return {
    done: done.promise,
    failure: () => failure,
    stop: () => {
      if (ending !== undefined) return ending;
      stopping ??= session.drain(drainMs).then(() => finish(0));
      return stopping;
    },
    cut: () => ending ?? session.drain(0).then(() => finish(0)),
  };
}

/**
 * Passes calls of the threads to services that are created after them. Until then, no step runs.
 */
class Wiring implements TranscriptReader, EffectRecorder, ModelTurns {
  /** Resolves with an error that must end the worker. */
  readonly fatal: PromiseWithResolvers<TriadError> = Promise.withResolvers<TriadError>();
  private pool: AgentPool | undefined;
  private reader: TranscriptReader | undefined;
  private modelQueue: ModelQueue | undefined;

  connect(pool: AgentPool, reader: TranscriptReader, modelQueue: ModelQueue): void {
    this.pool = pool;
    this.reader = reader;
    this.modelQueue = modelQueue;
  }

  enter(...call: Parameters<ModelTurns["enter"]>): ReturnType<ModelTurns["enter"]> {
    if (this.modelQueue === undefined) throw new TriadError("TRIAD_CLUSTER_UNREACHABLE");
    return this.modelQueue.enter(...call);
  }

  leave(model: string, call: number, end: CallEnd): void {
    this.modelQueue?.leave(model, call, end);
  }

  async read(
    conversation: string,
    from: number,
    to: number,
  ): Promise<Awaited<ReturnType<TranscriptReader["read"]>>> {
    if (this.reader === undefined) throw new TriadError("TRIAD_CLUSTER_UNREACHABLE");
    return this.reader.read(conversation, from, to);
  }

  async ask(request: Parameters<TranscriptReader["ask"]>[0]): ReturnType<TranscriptReader["ask"]> {
    if (this.reader === undefined) throw new TriadError("TRIAD_CLUSTER_UNREACHABLE");
    return this.reader.ask(request);
  }

  async readBody(body: StoredBody): Promise<string> {
    if (this.reader === undefined) throw new TriadError("TRIAD_CLUSTER_UNREACHABLE");
    return this.reader.readBody(body);
  }

  async record(
    command: EffectCommand,
    bytes: number,
    isLarge?: boolean,
  ): Promise<Awaited<ReturnType<EffectRecorder["record"]>>> {
    return this.pool === undefined
      ? { outcome: "fenced" }
      : this.pool.record(command, bytes, isLarge);
  }

  get events(): ThreadEvents {
    return {
      ready: (thread) => this.pool?.ready(thread),
      stalled: (thread, recalled) => this.pool?.stalled(thread, recalled),
      started: (fence) => this.pool?.started(fence),
      lacking: (fence) => this.pool?.lacking(fence),
      delta: (fence, text, event) => this.pool?.delta(fence, text, event),
      toolCalled: (run) => this.pool?.toolCalled(run),
      modelCalled: (call) => this.pool?.modelCalled(call),
      ended: (fence, outcome) => this.pool?.ended(fence, outcome),
      died: (thread, steps, reason) => this.pool?.died(thread, steps, reason),
    };
  }
}

function createThreads(options: WorkerOptions, log: Logger, wiring: Wiring): PiscinaThreads {
  const events = wiring.events;
  return new PiscinaThreads({
    count: options.threads ?? threadsByDefault(),
    team: options.team,
    ...(options.code === undefined ? {} : { code: options.code }),
    worker: options.id,
    logLevel: log.level,
    env: options.env,
    loadTimeoutMs: options.loadTimeoutMs,
    ...(options.readableLog === undefined ? {} : { readableLog: options.readableLog }),
    logFile: options.logFile,
    reader: wiring,
    recorder: wiring,
    turns: wiring,
    nowMs: () => CLOCK.monotonicMs(),
    events: {
      ...events,
      died: (thread, steps, reason) => {
        log.warn({ thread, steps }, `a thread ended: ${reason}`);
        events.died(thread, steps, reason);
      },
    },
    broken: (error, ready) => {
      log.error({ code: error.code, ready }, error.message);
      // Without a thread, no step would ever end. The process ends so that its supervisor sees the
      // reason.
      if (ready === 0) wiring.fatal.resolve(errorFromBody(error));
    },
  });
}

function createMetrics(
  threads: PiscinaThreads,
  manifest: TeamManifest,
  lag: LoopLag,
): PrometheusMetrics {
  const readings = {
    threads: () => threads.count,
    agents: () => manifest.agents.filter(({ scores }) => scores === undefined).length,
    stateBytes: () => threads.stateBytes,
    busyRatio: () => threads.busyRatio,
    lagSeconds: () => lag.recentMs() / 1000,
  };
  return new PrometheusMetrics(readings, manifest.agents);
}

function createPool(
  options: WorkerOptions,
  threads: PiscinaThreads,
  manifest: TeamManifest,
  sink: StepSink,
  metrics: PrometheusMetrics,
  log: Logger,
  onIncompleteDispatch: () => void,
): AgentPool {
  const timeouts = new Map(manifest.agents.map((agent) => [agent.name, agent.timeoutMs]));
  const timeoutMsOf = (agent: string): number => timeouts.get(agent) ?? limits.TIMEOUT_MS_DEFAULT;
  const fullAgents = new FullAgents(manifest, (agent, message) => log.warn({ agent }, message));
  return new AgentPool({
    warn: (details, message) => log.warn(details, message),
    worker: options.id,
    threads,
    sink,
    metrics,
    clock: CLOCK,
    fullAgents,
    timeoutMsOf,
    lacking: onIncompleteDispatch,
  });
}

async function startHttpServer(
  options: WorkerOptions,
  metrics: PrometheusMetrics,
  directory: CoordinatorDirectory,
  readHealth: () => WorkerHealth,
): Promise<WorkerHttp | undefined> {
  if (options.http === undefined) return undefined;
  const { cluster } = directory;
  const health = () => ({ worker: options.id, cluster, ...readHealth() });
  return serveWorkerHttp({ ...options.http, registry: metrics.registry, health });
}

interface SessionParts {
  readonly http: string;
  readonly loaded: LoadedTeam;
  readonly bus: NatsBus;
  readonly directory: CoordinatorDirectory;
  readonly link: LeaderLink;
  readonly pool: AgentPool;
  readonly metrics: PrometheusMetrics;
  readonly log: Logger;
  readonly threads: PiscinaThreads;
  readonly lag: LoopLag;
}

function createSession(options: WorkerOptions, parts: SessionParts): WorkerSession {
  const { loaded, threads, lag, ...rest } = parts;
  const pools = choosePools(options, loaded.manifest, parts.log);
  const checkModels: CheckModels = (labels) =>
    threads.checkModels({ labels, ...(pools && { pools }) });

  return new WorkerSession({
    ...rest,
    pools,
    models: loaded.models,
    uncheckableAgents: loaded.uncheckableAgents,
    checkModels: options.skipModelCheck ? undefined : checkModels,
    worker: options.id,
    bootId: mintId("boot", IDS.bytes),
    pid: process.pid,
    threads: threads.count,
    manifest: loaded.manifest,
    digest: loaded.digest,
    version: loaded.version,
    checksMessages: loaded.checksMessages,
    ...(options.share === undefined ? {} : { share: options.share }),
    clock: CLOCK,
    lagMs: () => lag.takeMs(),
    stepsMax: () => threads.stepsMax,
    busyRatio: () => threads.recentBusyRatio,
    handOver:
      options.handOverMs === undefined
        ? undefined
        : { afterMs: options.handOverMs, begin: () => threads.handOver() },
  });
}

/** Undefined for the default pool alone, which a cluster of any feature level accepts. */
function choosePools(
  { pools = [] }: WorkerOptions,
  { agents }: TeamManifest,
  log: Logger,
): readonly string[] | undefined {
  if (pools === "all") return listPools(agents);
  for (const pool of pools)
    if (!agents.some((agent) => getPool(agent) === pool))
      log.warn({ pool }, `no agent of this team is in the pool "${pool}"`);
  return pools.every((pool) => pool === DEFAULT_POOL) ? undefined : pools;
}

function createLogger(options: WorkerOptions): Logger {
  if (typeof options.log !== "string") return options.log;
  const hooks = { streamWrite: withUniqueKeys };
  return pino(
    { level: options.log, base: { worker: options.id }, hooks },
    pino.destination({ dest: 2, sync: true }),
  );
}

/** Closes in reverse order. If one fails, the others are still closed. */
async function closeAll(closers: (() => Promise<void> | void)[], log: Logger): Promise<void> {
  for (const close of closers.splice(0).reverse()) {
    try {
      await close();
    } catch (error) {
      log.warn(
        { error: error instanceof Error ? error.message : String(error) },
        "a part of the worker did not close cleanly",
      );
    }
  }
}
