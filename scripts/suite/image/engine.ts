/** What the test of the images needs from Docker, Podman or buildah. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { Variables } from "../existing-app/machine.ts";

export interface BuildOptions {
  readonly dockerfile: string;
  readonly context: string;
  readonly tag: string;
  /** Local images to use in place of the base images that the Dockerfile names. */
  readonly substitutes?: ReadonlyMap<string, string>;
}

export interface ContainerOptions {
  readonly image: string;
  /** Replaces the image's `CMD`. */
  readonly args: readonly string[];
  readonly env: Variables;
  /** The name of a volume, which is created at its first use and mounted at `DATA_FOLDER`. */
  readonly volume: string;
  /** A port of the container, which is reachable under the same number on 127.0.0.1. */
  readonly port: number;
}

export interface Container {
  /** Runs a command in the container, and returns its output. @throws if the command fails */
  exec(command: readonly string[]): Promise<string>;
  readLog(): Promise<string>;
  /** Sends the signal, waits until the container has ended, and returns its exit code. */
  stop(signal: "SIGTERM" | "SIGKILL"): Promise<number>;
}

/** The part of an image's configuration that the test reads. */
export interface ImageConfig {
  readonly Entrypoint: readonly string[];
  readonly Cmd: readonly string[];
  readonly Healthcheck: { readonly Test: readonly string[] };
}

/** Disposing of an engine removes the containers, volumes and images that it has made. */
export interface Engine extends AsyncDisposable {
  readonly name: string;
  /** @throws if the image can't be downloaded */
  pull(image: string): Promise<void>;
  build(options: BuildOptions): Promise<void>;
  inspect(image: string): Promise<ImageConfig>;
  start(options: ContainerOptions): Promise<Container>;
}

export const DATA_FOLDER = "/var/lib/triad";

/** A build on a busy machine can take this long. */
const COMMAND_MS = 45 * 60_000;

/** Runs a program and returns its stdout. @throws with the end of its output, if it fails */
export async function runProgram(
  program: string,
  args: readonly string[],
  { cwd, timeout = COMMAND_MS }: { readonly cwd?: string; readonly timeout?: number } = {},
): Promise<string> {
  const options = { cwd, timeout, maxBuffer: 2 ** 26 };
  const { stdout } = await promisify(execFile)(program, args, options).catch((cause) => {
    const output = `${cause.stdout}${cause.stderr}`.trim().slice(-4000) || cause.message;
    throw new Error(`${program} failed: ${output}`, { cause });
  });
  return stdout.trim();
}

/** The flags of a build, which are the same for all three programs. */
export const toBuildFlags = ({ dockerfile, tag, substitutes }: BuildOptions): readonly string[] => [
  `--file=${dockerfile}`,
  `--tag=${tag}`,
  ...[...(substitutes ?? [])].map(([base, own]) => `--build-context=${base}=docker-image://${own}`),
];

export const toEnvFlags = (env: Variables): readonly string[] =>
  Object.entries(env).map(([name, value]) => `--env=${name}=${value}`);
