/** Serves the page, and passes its chat on to Triad. Only this server knows the key. It also decides who the user is, and which agent answers. */
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { build } from "esbuild";
import { chatListener } from "triad/client";

const { PORT = "3000", TRIAD_URL = "http://127.0.0.1:7070", TRIAD_KEY = "none" } = process.env;
/** Each browser is one visitor. A real application asks its own sign-in who the user is. */
const visitorOf = (cookies: string | null | undefined): string | undefined => /\bvisitor=([\w-]{36})/.exec(cookies ?? "")?.[1];
const chat = chatListener({
  urls: TRIAD_URL.split(","),
  token: TRIAD_KEY,
  user: (request) => visitorOf(request.headers.get("cookie")),
  agents: ["assistant"],
});
const page = readFileSync(join(import.meta.dirname, "page/index.html"));
const script = await build({
  entryPoints: [join(import.meta.dirname, "page/page.tsx")],
  bundle: true,
  minify: true,
  jsx: "automatic",
  write: false,
});

createServer((request, response) => {
  if (request.url?.startsWith("/api/chat")) void chat(request, response);
  else if (request.url === "/page.js") response.writeHead(200, { "content-type": "text/javascript" }).end(script.outputFiles[0]?.contents);
  else {
    const cookie = `visitor=${visitorOf(request.headers.cookie) ?? randomUUID()}; Path=/; HttpOnly; SameSite=Lax`;
    response.writeHead(200, { "content-type": "text/html; charset=utf-8", "set-cookie": cookie }).end(page);
  }
}).listen(Number(PORT), "127.0.0.1", () => process.stdout.write(`http://127.0.0.1:${PORT}\n`));
