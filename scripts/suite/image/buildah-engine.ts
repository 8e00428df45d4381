/**
 * Builds and runs images with buildah and `--isolation chroot`, which needs root but no container
 * runtime. A container has the image's files, user and variables, but shares the machine's network
 * and process ids. All images lie in the given folder, so removing the folder removes them.
 */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { commandOf, killMarked, MARK_VARIABLE, marked, strike } from "@triad/testkit";
import {
  type BuildOptions,
  type Container,
  type ContainerOptions,
  DATA_FOLDER,
  type Engine,
  type ImageConfig,
  runProgram,
  toBuildFlags,
  toEnvFlags,
} from "./engine.ts";

export class BuildahEngine implements Engine {
  readonly name = "buildah";
  readonly #folder: string;
  readonly #storageFlags: readonly string[];
  /** By image. A restart reuses its container, because a new one copies all of the image's files. */
  readonly #containers = new Map<string, string>();
  /** Each marks the processes of one start of a container. */
  readonly #marks: string[] = [];

  constructor(folder: string) {
    this.#folder = folder;
    this.#storageFlags = [
      "--storage-driver=vfs",
      `--root=${join(folder, "images")}`,
      `--runroot=${join(folder, "run")}`,
    ];
  }

  async pull(image: string): Promise<void> {
    await this.#run("pull", image);
  }

  async build(options: BuildOptions): Promise<void> {
    const own = ["--isolation=chroot", "--format=docker", "--pull-never"];
    await this.#run("bud", ...own, ...toBuildFlags(options), options.context);
  }

  async inspect(image: string): Promise<ImageConfig> {
    return JSON.parse(await this.#run("inspect", "--type=image", image)).Docker.config;
  }

  async start({ image, args, env, volume }: ContainerOptions): Promise<Container> {
    const { Entrypoint } = await this.inspect(image);
    const name = this.#containers.get(image) ?? (await this.#run("from", "--pull-never", image));
    this.#containers.set(image, name);
    const mark = randomUUID();
    this.#marks.push(mark);
    const run = [
      "run",
      "--isolation=chroot",
      `--volume=${await this.#prepareVolume(volume, name)}:${DATA_FOLDER}`,
      ...toEnvFlags({
        ...env,
        [MARK_VARIABLE]: mark,
        // The image listens on all addresses, which here would be those of the machine.
        TRIAD_HOST: "127.0.0.1",
        TRIAD_WORKER_HOST: "127.0.0.1",
        // tini is not process 1 here.
        TINI_SUBREAPER: "1",
      }),
      name,
      "--",
    ];
    const child = spawn("buildah", [...this.#storageFlags, ...run, ...Entrypoint, ...args], {
      stdio: ["ignore", "pipe", "pipe"],
    });
    const exited = once(child, "exit");
    let log = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (log += text));
    return {
      exec: (command) => this.#run(...run, ...command),
      readLog: async () => log,
      stop: async (signal) => {
        // Docker signals the first process, and the kernel kills the others when that one ends.
        if (signal === "SIGKILL") await killMarked(mark);
        for (const pid of marked(mark))
          if (commandOf(pid).startsWith(Entrypoint.join(" "))) strike(pid, signal);
        const [exitCode] = await exited;
        await killMarked(mark);
        return exitCode;
      },
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const mark of this.#marks) await killMarked(mark);
  }

  /** Like Docker, begins a new volume as a copy of the image's folder, with that folder's owner. */
  async #prepareVolume(volume: string, container: string): Promise<string> {
    const folder = join(this.#folder, volume);
    if (!existsSync(folder))
      await runProgram("cp", [
        "-a",
        join(await this.#run("mount", container), DATA_FOLDER),
        folder,
      ]);
    return folder;
  }

  #run(...args: readonly string[]): Promise<string> {
    return runProgram("buildah", [...this.#storageFlags, ...args]);
  }
}
