/** Runs the team, the route and the hook of docs/start/add-to-an-application.md, as they are printed. */
import { mkdirSync, rmSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import type { ChatInit, UIMessage } from "ai";
import { build } from "esbuild";
import { afterAll, beforeAll, vi } from "vitest";
import { readBlocks } from "../../../scripts/suite/page-samples.ts";
import { World } from "../chat-agent/world.ts";
import { House, TOKEN } from "../protocols/house.ts";
import type * as application from "./lib/application.ts";
import type { MountedChat } from "./lib/hooks.ts";

const ROOT = resolve(import.meta.dirname, "../../..");

type Handler = (request: Request) => Promise<Response>;

/** The packages that take the place of `ai` and `@ai-sdk/openai`. */
export interface Sdk {
  readonly ai: string;
  readonly openai: string;
}

export class GuideApp {
  readonly house: House;
  world!: World;
  database!: typeof application;
  useResumedChat!: (options: ChatInit<UIMessage>) => MountedChat;
  /** The method and the status of each request of a page. */
  readonly requests: string[] = [];
  private readonly folder = join(ROOT, `.examples-${crypto.randomUUID()}`);
  private readonly sdk: Sdk;
  private route!: Readonly<Record<string, Handler>>;

  constructor(sdk: Sdk) {
    this.sdk = sdk;
    beforeAll(async () => {
      this.world = new World();
      mkdirSync(this.folder);
      await this.bundle("agents/team.ts", "team.ts");
    });
    this.house = new House({
      team: relative(join(import.meta.dirname, "../teams"), join(this.folder, "team.ts")),
    });
    beforeAll(async () => {
      vi.stubEnv("TRIAD_URL", this.house.url).stubEnv("TRIAD_KEY", TOKEN);
      vi.stubGlobal("fetchOfPage", (url: string, init: RequestInit) => this.answer(url, init));
      this.route = await import(await this.bundle("app/api/chat/route.ts", "route.mjs"));
      const page = await this.bundle("app/use-resumed-chat.ts", "page.mjs");
      this.useResumedChat = (await import(page)).useResumedChat;
      this.database = await import(await this.bundle(undefined, "database.mjs"));
    });
    afterAll(() => rmSync(this.folder, { recursive: true, force: true }));
  }

  private async answer(url: string, init: RequestInit): Promise<Response> {
    const request = new Request(new URL(url, "http://127.0.0.1"), init);
    const response = await (this.route[request.method] as Handler)(request);
    this.requests.push(`${request.method} ${response.status}`);
    // As over a network, an abort ends the body.
    const body = response.body?.pipeThrough(new TransformStream(), { signal: request.signal });
    return new Response(body, response);
  }

  /** @param sample the file name in the first line of a sample. Undefined for the application's own code */
  private async bundle(sample: string | undefined, name: string): Promise<string> {
    const contents =
      sample === undefined
        ? 'export * from "@/lib/chats";'
        : readBlocks(ROOT, "docs/start/add-to-an-application.md").find(({ text }) =>
            text.startsWith(`// ${sample}\n`),
          )?.text;
    if (contents === undefined) {
      throw new Error(`the guide has no file ${sample}`);
    }
    const lib = (file: string) => ({ path: join(import.meta.dirname, "lib", file) });
    const external = (path: string) => ({ path, external: true });
    const outfile = join(this.folder, name);
    await build({
      stdin: { contents, loader: "ts", resolveDir: ROOT },
      outfile,
      bundle: true,
      format: "esm",
      platform: "node",
      packages: "external",
      define: {
        FOLDER: JSON.stringify(this.folder),
        WORLD_URL: JSON.stringify(this.world.url),
        ...(name === "page.mjs" && { fetch: "fetchOfPage" }),
      },
      plugins: [
        {
          name: "application",
          setup: (bundler) => {
            bundler.onResolve({ filter: /^@\/lib\// }, () => lib("application.ts"));
            bundler.onResolve({ filter: /^(@ai-sdk\/)?react$/ }, () => lib("hooks.ts"));
            bundler.onResolve({ filter: /^ai$/ }, () => external(this.sdk.ai));
            bundler.onResolve({ filter: /^@ai-sdk\/openai$/ }, () => external(this.sdk.openai));
          },
        },
      ],
    });
    return outfile;
  }
}
