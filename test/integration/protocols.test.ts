/**
 * Other protocols, through their official clients. All use keys of a space. `scripts/test judges`
 * tries more, with three coordinators.
 */
import { describe } from "vitest";
import { a2aSuite } from "./protocols/a2a.ts";
import { a2aDetailsSuite, signInCardSuite } from "./protocols/a2a-details.ts";
import { allPartsSuite } from "./protocols/all-parts.ts";
import { chatPageSuite, openAiSuite, partsSuite } from "./protocols/chats.ts";
import { House } from "./protocols/house.ts";
import { internalAgentSuite } from "./protocols/internal-agent.ts";
import { leavingSuite } from "./protocols/leaving.ts";
import { mcpSuite, trustedModelSuite } from "./protocols/mcp.ts";
import { provider, requestSuite, strictSuite } from "./protocols/mcp-requests.ts";
import { ownChatsSuite } from "./protocols/own-chats.ts";
import { randomChatsSuite } from "./protocols/random-chats.ts";
import { remoteCallSuite } from "./protocols/remote-calls.ts";
import { checkedAnswersSuite, roundsSuite } from "./protocols/rounds.ts";
import { typingSuite, windowSuite } from "./protocols/windows.ts";

const house = new House();

describe("the parts of a task", () => partsSuite(house));
describe("OpenAI's client", () => openAiSuite(house));
describe("a chat page", () => chatPageSuite(house));
describe("a chat window", () => windowSuite(house));
describe("a person in a chat page", () => typingSuite(house));
describe("a closed connection", () => leavingSuite(house, false));
describe("a chat", () => ownChatsSuite(house));
describe("random chats of several people", () => randomChatsSuite(house));
describe("an MCP client", () => mcpSuite(house));
describe("an MCP request", () => requestSuite(house));
describe("with other settings", () => {
  const other = new House({
    mcpModelApproves: true,
    mcpStrict: true,
    team: "impatient.ts",
    signIn: provider({ spaceClaim: "*" }),
  });
  describe("an MCP client whose model may approve", () => trustedModelSuite(other));
  describe("the card", () => signInCardSuite(other));
  describe("the strict MCP server", () => strictSuite(other));
  describe("a closed connection", () => leavingSuite(other, true));
});
describe("an A2A client", () => a2aSuite(house));
describe("A2A", () => a2aDetailsSuite(house));
describe("an internal agent", () => internalAgentSuite(house));
describe("a call of an agent elsewhere", () => remoteCallSuite(house));
describe("a team with instructions", () => roundsSuite(new House({ team: "rounds.ts" })));
describe("a team with instructions whose answers are checked", () =>
  checkedAnswersSuite(new House({ team: "checked-rounds.ts" })));
describe("all that a model makes", () => allPartsSuite(new House({ team: "studio.ts" })));
