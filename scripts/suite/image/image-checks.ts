/** Builds a project's image, and uses it as an operator and a customer of the shop would. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { messageOf } from "@triad/protocol/words";
import { eventually, freePorts } from "@triad/testkit";
import type { Checks } from "../checks.ts";
import type { BaseImages } from "./base-images.ts";
import type { Container, Engine } from "./engine.ts";
import type { Project } from "./projects.ts";

const WAIT_MS = 180_000;

export interface ImageTest {
  readonly engine: Engine;
  readonly baseImages: BaseImages;
  readonly project: Project;
  /** The name of the images and of the volume. */
  readonly name: string;
}

/** Each check continues from the one before, so the first failure ends them. */
export async function checkImage(title: string, test: ImageTest, checks: Checks): Promise<void> {
  await using shop = new Shop(test, await freePorts(2));
  let refund = "";
  const assertApprovalIsOpen = async (): Promise<void> => {
    const { questions } = await shop.client.questions();
    assert.deepEqual(
      questions.map(({ task }) => task),
      [refund],
    );
  };
  const steps: Readonly<Record<string, () => Promise<void>>> = {
    "the image is built": () => shop.build("first"),
    async "it starts as its own user, and is healthy"() {
      await shop.start();
      assert.equal(await shop.container.exec(["id", "-un"]), "triad");
      await shop.container.exec(shop.healthCheck);
    },
    async "it answers a task"() {
      const task = await shop.client.submit({ input: "Where is order 8?" });
      assert.match((await task.result({ timeoutMs: WAIT_MS })).output, /^Order 8 is a lamp/);
    },
    async "a refund waits for an approval"() {
      refund = (await shop.client.submit({ input: "I want a refund for order 7." })).id;
      await eventually("the approval", () => assertApprovalIsOpen().then(() => true));
    },
    async "the approval survives SIGTERM"() {
      assert.equal(await shop.container.stop("SIGTERM"), 0, "the exit code");
      await shop.start();
      await assertApprovalIsOpen();
    },
    async "the approval survives kill -9"() {
      await shop.container.stop("SIGKILL");
      await shop.start();
      await assertApprovalIsOpen();
    },
    async "the approval survives a rebuilt image, whose code then pays"() {
      await shop.container.stop("SIGTERM");
      const { teamFile } = test.project;
      const edited = readFileSync(teamFile, "utf8").replace("We have paid", "The new code paid");
      writeFileSync(teamFile, edited);
      await shop.build("second");
      await shop.start();
      await assertApprovalIsOpen();
      await shop.client.answer(refund, "yes");
      const task = await shop.client.follow(refund);
      assert.match((await task.result({ timeoutMs: WAIT_MS })).output, /^The new code paid back/);
      await shop.container.stop("SIGTERM");
    },
  };
  for (const [name, step] of Object.entries(steps))
    if (!(await checks.check(`${title}: ${name}`, () => shop.addLogToError(step)))) return;
}

/** The newest image of a project, and its container. */
class Shop implements AsyncDisposable {
  healthCheck: readonly string[] = [];
  readonly #test: ImageTest;
  readonly #port: number;
  #image = "";
  #container: Container | undefined;
  #client: TriadClient | undefined;

  constructor(test: ImageTest, port: number) {
    this.#test = test;
    this.#port = port;
  }

  get container(): Container {
    return this.#container ?? assert.fail("no container was started");
  }

  get client(): TriadClient {
    return this.#client ?? assert.fail("no container was started");
  }

  async build(version: string): Promise<void> {
    const { engine, baseImages, project, name } = this.#test;
    const dockerfile = join(project.folder, "deploy/docker/Dockerfile");
    const substitutes = await baseImages.prepare(dockerfile);
    this.#image = `${name}:${version}`;
    await engine.build({ dockerfile, context: project.folder, tag: this.#image, substitutes });
  }

  /** Starts a container on the same volume. Only the ports differ from the image's own. */
  async start(): Promise<void> {
    const { engine, project, name } = this.#test;
    const { Cmd, Healthcheck } = await engine.inspect(this.#image);
    this.healthCheck = Healthcheck.Test.slice(1);
    this.#container = await engine.start({
      image: this.#image,
      args: (project.args ?? Cmd).map((word) => word.replace("7070", String(this.#port))),
      env: { ...project.env, TRIAD_WORKER_PORT: String(this.#port + 1) },
      volume: name,
      port: this.#port,
    });
    const url = `http://127.0.0.1:${this.#port}`;
    const isReady = async (): Promise<boolean> => (await fetch(`${url}/readyz`)).ok;
    await eventually("the container is ready", isReady, { withinMs: WAIT_MS, everyMs: 200 });
    this.#client ??= await TriadClient.connect({
      url,
      token: project.env["TRIAD_API_TOKEN"] ?? "",
    });
  }

  async addLogToError(step: () => Promise<void>): Promise<void> {
    try {
      await step();
    } catch (cause) {
      const log = (await this.#container?.readLog()) ?? "";
      throw new Error(`${messageOf(cause)}\n${log.slice(-3000)}`, { cause });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client?.close();
  }
}
