/** The systems that Triad is compared with. Their programs are in `peers`. */
import { join } from "node:path";
import { createInterface } from "node:readline";
import { askEvents, askJson, askText } from "./http.ts";
import { type Answer, type Message, type Place, System } from "./system.ts";

/** A library behind the server of `peers/chat-server.ts`. */
export class LibrarySystem extends System {
  readonly #program: string;

  constructor(place: Place, program: string) {
    super(place);
    this.#program = program;
  }

  async start(env?: Readonly<Record<string, string>>): Promise<void> {
    this.run(process.execPath, [this.#program, String(this.place.port)], env);
    await this.ready(() => askText(this.url()));
  }

  async send({ to, conversation, input }: Message): Promise<Answer> {
    let streamed = "";
    let firstTextMs: number | undefined;
    let last = { event: "", text: "" };
    do {
      const order = last.event === "waiting" ? { to, conversation } : { to, conversation, input };
      last = { event: "", text: "the events ended early" };
      for await (const { event = "", data } of askEvents(this.url(), order)) {
        last = { event, text: JSON.parse(data) as string };
        if (event === "delta") streamed += last.text;
        if (streamed !== "") firstTextMs ??= performance.now();
      }
    } while (last.event === "waiting");
    if (last.event !== "completed") throw new Error(last.text);
    return { output: async () => last.text, streamed, firstTextMs };
  }

  async runEffects(count: number): Promise<number> {
    const answer = await this.send({ to: "chain", conversation: "", input: String(count) });
    return Number(await answer.output());
  }
}

const [INGRESS, ADMIN, FABRIC, SERVICE] = [0, 1, 2, 3] as const;

/** Restate's server, and a process with the agent. */
export class RestateSystem extends System {
  readonly #approvalFailed = Promise.withResolvers<never>();

  async start(): Promise<void> {
    const { peers, folder, port } = this.place;
    const { stdout } = this.run(process.execPath, [
      join(peers, "agents", "peers", "restate.mjs"),
      String(port + SERVICE),
    ]);
    if (stdout !== null) createInterface(stdout).on("line", (line) => this.#approve(line));
    const server = join(
      peers,
      "node_modules",
      "@restatedev",
      `restate-server-${process.platform}-${process.arch}`,
      "bin",
      "restate-server",
    );
    this.run(server, ["--base-dir", join(folder, "restate")], {
      RESTATE_INGRESS__BIND_ADDRESS: `127.0.0.1:${port + INGRESS}`,
      RESTATE_ADMIN__BIND_ADDRESS: `127.0.0.1:${port + ADMIN}`,
      RESTATE_BIND_ADDRESS: `127.0.0.1:${port + FABRIC}`,
      RESTATE_LISTEN_MODE: "tcp",
      RESTATE_DISABLE_TELEMETRY: "true",
      RUST_LOG: "error",
    });
    await this.ready(() => askJson(`${this.url(ADMIN)}/deployments`, { uri: this.url(SERVICE) }));
  }

  async send({ to, conversation, input }: Message): Promise<Answer> {
    const answer = askJson<string>(`${this.url(INGRESS)}/${to}/${conversation}/work`, input);
    const output = await Promise.race([answer, this.#approvalFailed.promise]);
    return { output: async () => output, streamed: "" };
  }

  runEffects(count: number): Promise<number> {
    return askJson(`${this.url(INGRESS)}/chain/run`, count);
  }

  override callActor(key: string): Promise<number> {
    return askJson(`${this.url(INGRESS)}/counter/${key}/add`, { amount: 1 });
  }

  #approve(line: string): void {
    const id = /^awakeable (\S+)$/.exec(line)?.[1];
    if (id !== undefined)
      askText(`${this.url(INGRESS)}/restate/awakeables/${id}/resolve`, true).catch(
        this.#approvalFailed.reject,
      );
  }
}
