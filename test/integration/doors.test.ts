/** Other protocols, through their official clients. All use keys of a space. `scripts/test judges` tries more, with three coordinators. */
import { describe } from "vitest";
import { a2aSuite } from "./doors/a2a.ts";
import { chatPageSuite, openAiSuite, partsSuite } from "./doors/chats.ts";
import { House } from "./doors/house.ts";
import { mcpSuite, trustedModelSuite } from "./doors/mcp.ts";
import { ownChatsSuite } from "./doors/own-chats.ts";
import { randomChatsSuite } from "./doors/random-chats.ts";
import { remoteCallSuite } from "./doors/remote-calls.ts";

const house = new House();

describe("the parts of a task", () => partsSuite(house));
describe("OpenAI's client", () => openAiSuite(house));
describe("a chat page", () => chatPageSuite(house));
describe("a chat", () => ownChatsSuite(house));
describe("random chats of several people", () => randomChatsSuite(house));
describe("an MCP client", () => mcpSuite(house));
describe("an MCP client whose model may approve", () => trustedModelSuite(new House({ mcpModelApproves: true })));
describe("an A2A client", () => a2aSuite(house));
describe("a call of an agent elsewhere", () => remoteCallSuite(house));
