/**
 * Serves the page, and passes its chats on to Triad. It decides who the user is, and which agent
 * answers. It stores nothing.
 */
import { readFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { build } from "esbuild";
import { startTriad } from "triad";
import { chatListener } from "triad/client";

const { PORT = "3000", TRIAD_URL, TRIAD_KEY } = process.env;
const here = (file: string): string => join(import.meta.dirname, file);

/**
 * Anybody can sign in under any name here. A real application asks its own sign-in who the user is.
 */
const userOf = (cookies: string | null | undefined): string | undefined =>
  new URLSearchParams(cookies?.replaceAll("; ", "&")).get("lumen-user") || undefined;

/** Without a name, it signs out. */
async function signIn(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const name = new URLSearchParams(await text(request)).get("name")?.trim() ?? "";
  const cookie = `${new URLSearchParams({ "lumen-user": name.slice(0, 40) })}; Path=/; HttpOnly; SameSite=Strict`;
  response.writeHead(303, { location: "/", "set-cookie": cookie }).end();
}

const { outputFiles } = await build({
  entryPoints: ["page.tsx", "page.css", "thread.css"].map((file) => here(`page/${file}`)),
  outdir: "/",
  bundle: true,
  minify: true,
  jsx: "automatic",
  write: false,
});
const files = new Map(outputFiles.map(({ path, contents }) => [path, contents]));
const page = readFileSync(here("page/index.html"));

const triad =
  TRIAD_URL === undefined
    ? await startTriad({ team: here("team.ts"), folder: here(".triad") })
    : undefined;
if (triad !== undefined) process.stderr.write(`Reviewers answer at ${triad.url}\n`);
const chat = chatListener({
  urls: (triad?.url ?? TRIAD_URL ?? "").split(","),
  ...(TRIAD_KEY === undefined ? {} : { token: TRIAD_KEY }),
  user: (request) => userOf(request.headers.get("cookie")),
  agents: ["assistant"],
  history: "stored",
});

createServer((request, response) => {
  const { url = "/", method, headers } = request;
  const send = (type: string, body: Uint8Array | string | undefined): unknown =>
    response
      .writeHead(200, { "content-type": `${type}; charset=utf-8`, "cache-control": "no-store" })
      .end(body);
  if (url.startsWith("/api/chat")) void chat(request, response);
  else if (url === "/api/me")
    send("application/json", JSON.stringify({ user: userOf(headers.cookie) }));
  else if (url === "/sign-in" && method === "POST")
    signIn(request, response).catch((error: Error) => response.destroy(error));
  else if (files.has(url))
    send(url.endsWith(".css") ? "text/css" : "text/javascript", files.get(url));
  else send("text/html", page);
}).listen(Number(PORT), "127.0.0.1", () => process.stdout.write(`http://127.0.0.1:${PORT}\n`));
