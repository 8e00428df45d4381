/** Builds and runs images with Docker, or with Podman, which has the same commands. */
import { randomUUID } from "node:crypto";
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

export class DockerEngine implements Engine {
  readonly name: "docker" | "podman";
  readonly #containers = new Set<string>();
  readonly #volumes = new Set<string>();
  readonly #images = new Set<string>();

  constructor(name: "docker" | "podman") {
    this.name = name;
  }

  /** False if the program is missing, or is only a client without a running engine. */
  isWorking(): Promise<boolean> {
    return runProgram(this.name, ["info"], { timeout: 30_000 }).then(
      () => true,
      () => false,
    );
  }

  async pull(image: string): Promise<void> {
    await this.#run("pull", image);
  }

  async build(options: BuildOptions): Promise<void> {
    // Podman's default format has no HEALTHCHECK. Docker would download the parser that the line
    // `# syntax` names, which needs a registry.
    const own =
      this.name === "podman"
        ? ["--format=docker"]
        : options.substitutes?.size
          ? ["--build-arg=BUILDKIT_SYNTAX=dockerfile.v0"]
          : [];
    await this.#run("build", ...own, ...toBuildFlags(options), options.context);
    this.#images.add(options.tag);
  }

  async inspect(image: string): Promise<ImageConfig> {
    const [found] = JSON.parse(await this.#run("image", "inspect", image));
    // Podman has the health check beside the configuration.
    return { Healthcheck: found.Healthcheck, ...found.Config };
  }

  async start({ image, args, env, volume, port }: ContainerOptions): Promise<Container> {
    const name = `triad-test-${randomUUID()}`;
    const flags = [
      `--name=${name}`,
      `--volume=${volume}:${DATA_FOLDER}`,
      `--publish=127.0.0.1:${port}:${port}`,
      ...toEnvFlags(env),
    ];
    await this.#run("create", ...flags, image, ...args);
    this.#containers.add(name);
    this.#volumes.add(volume);
    await this.#run("start", name);
    return {
      exec: (command) => this.#run("exec", name, ...command),
      readLog: () => runProgram("sh", ["-c", `${this.name} logs ${name} 2>&1`]),
      stop: async (signal) => {
        await this.#run("kill", `--signal=${signal}`, name);
        return Number(await this.#run("wait", name));
      },
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const name of this.#containers) await this.#run("rm", "--force", name);
    for (const name of this.#volumes) await this.#run("volume", "rm", name);
    for (const name of [...this.#images].reverse()) await this.#run("rmi", name);
  }

  #run(...args: readonly string[]): Promise<string> {
    return runProgram(this.name, args);
  }
}
