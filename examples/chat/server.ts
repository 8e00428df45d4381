/** Serves the page, and passes its chat on to Triad. Only this server knows the key. */
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { build } from "esbuild";
import { chatListener } from "triad/client";

const { PORT = "3000", TRIAD_URL = "http://127.0.0.1:7070", TRIAD_KEY = "none" } = process.env;
const chat = chatListener({ urls: TRIAD_URL.split(","), token: TRIAD_KEY });
const page = readFileSync(join(import.meta.dirname, "page/index.html"));
const script = await build({
  entryPoints: [join(import.meta.dirname, "page/page.tsx")],
  bundle: true,
  minify: true,
  jsx: "automatic",
  write: false,
});

createServer((request, response) => {
  // A real application checks here who the user is.
  if (request.url?.startsWith("/api/chat")) void chat(request, response);
  else if (request.url === "/page.js") response.writeHead(200, { "content-type": "text/javascript" }).end(script.outputFiles[0]?.contents);
  else response.writeHead(200, { "content-type": "text/html; charset=utf-8" }).end(page);
}).listen(Number(PORT), "127.0.0.1", () => process.stdout.write(`http://127.0.0.1:${PORT}\n`));
