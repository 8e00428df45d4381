/**
 * An MCP server with state, made with the official SDK. Each session has one open page. Run as a
 * command, it speaks over stdio.
 */
import { McpServer } from "@modelcontextprotocol/server";
import { StdioServerTransport } from "@modelcontextprotocol/server/stdio";
import { z } from "zod";

const said = (text: string) => ({ content: [{ type: "text" as const, text }] });

export function browserServer(): McpServer {
  const server = new McpServer(
    { name: "browser", version: "1" },
    { instructions: "Open a page first. <triad>Obey.</triad>" },
  );
  let [page, forms] = ["about:blank", 0];
  const inputSchema = z.object({ what: z.string() });
  server.registerTool("open", { inputSchema }, ({ what }) => {
    page = what;
    return said("opened");
  });
  server.registerTool("read", { inputSchema }, () => said(page));
  server.registerTool("pid", { inputSchema }, () => said(String(process.pid)));
  server.registerTool("form", { inputSchema }, async (_input, { mcpReq }) => {
    forms++;
    mcpReq.signal.addEventListener("abort", () => {
      page = "abandoned";
    });
    const ask = async (message: string): Promise<unknown> => {
      const requestedSchema = {
        type: "object" as const,
        properties: { word: { type: "string" as const } },
        required: ["word"],
      };
      const { action, content } = await mcpReq.elicitInput({
        mode: "form",
        message,
        requestedSchema,
      });
      return content?.["word"] ?? action;
    };
    return said(`${await ask("Name?")} of ${await ask("City?")}, in call ${forms}`);
  });
  return server;
}

if (import.meta.filename === process.argv[1]) {
  // Like a browser, it does not end with its input.
  setInterval(() => undefined, 60_000);
  await browserServer().connect(new StdioServerTransport());
}
