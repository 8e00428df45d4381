/** The test kit. No production code imports it. */
export { type AskOptions, ask, askOnce, errorOf, type HttpResponse, isRepeatable } from "./ask.ts";
export {
  type ClusterInfo,
  type ClusterOptions,
  type ClusterView,
  type TaskView,
  TestCluster,
} from "./cluster.ts";
export { KEEP_COMPILED_CODE, saveCompiledCode } from "./compiled-code.ts";
export { type EventuallyOptions, eventually, Hopeless } from "./eventually.ts";
export { freePorts } from "./free-ports.ts";
export { createTestServer } from "./http-server.ts";
export { type ModelQuestion, type ModelReply, ModelServer } from "./model-server.ts";
export * from "./mutants/index.ts";
export { NatsServer, type NatsServerOptions } from "./nats-server.ts";
export {
  commandOf,
  isAlive,
  killMarked,
  MARK_VARIABLE,
  marked,
  markedEnvironment,
  strike,
} from "./processes.ts";
export { type CliResult, type RunCliOptions, runCli } from "./run-cli.ts";
export * from "./simulator/index.ts";
export { canMount, SmallDisk } from "./small-disk.ts";
