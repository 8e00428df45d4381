/**
 * What Ada makes in each protocol, and how somebody else asks for it on each route that `chat`
 * opens.
 */
import { type Answer, a2aMessage, type Person } from "./person.ts";

/** All of Ada's texts have it. */
export const SECRET = "zygomycosis";
const [KEEP, TELL] = [`Keep ${SECRET}`, "Tell me."];
const NAMED = { "triad-chat": "support" };

export interface Things {
  /** The first has ended, and the others wait. One of them was called by an agent. */
  readonly tasks: readonly string[];
  readonly conversations: readonly string[];
  readonly files: readonly string[];
  readonly response: string;
  /** The ids of the open questions in her page and in MCP. */
  readonly pageQuestion: string;
  readonly mcpQuestion: { readonly task: string; readonly questionId: string };
}

export async function makeThings(ada: Person): Promise<Things> {
  const upload = (await ada.send("POST", "/v1/files?name=a.txt", `An upload with ${SECRET}`)).json;
  const unused = (await ada.send("POST", "/v1/files?name=b.txt", `Another with ${SECRET}`)).json;
  const kept = (
    await ada.run({ input: KEEP, conversation: "support", files: [upload], idempotencyKey: "same" })
  ).json;
  const asking = (await ada.run({ input: `Ask ${SECRET}`, conversation: "waits" })).json;
  const page = await ada.page("support", `Ask ${SECRET}`);
  const message = { id: "m1", role: "user", parts: [{ type: "text", text: KEEP }] };
  await ada.send("POST", "/v1/chat", { id: "stored", message });
  await ada.complete(["Ask again"], {}, NAMED);
  const response = (await ada.respond(KEEP)).json.id;
  const mcp = await ada.mcp("ask", { message: `Call Ask ${SECRET}`, conversation: "tools" });
  const [, questionId = "", called = ""] =
    /"questionId":"(question-(t-[^-]+)-[^"]+)"/.exec(mcp.text) ?? [];
  const caller = /"task":"(t-[^"]+)"/.exec(mcp.text)?.[1] ?? "";
  await ada.a2a("SendMessage", a2aMessage(KEEP, { contextId: "agents" }));
  return {
    tasks: [kept.task, asking.task, caller, called],
    conversations: ["support", "waits", "tools", "agents", kept.conversation, asking.conversation],
    files: [upload.id, unused.id, kept.outputFiles[0].id],
    response,
    pageQuestion: /"toolCallId":"([^"]+)"/.exec(page.text)?.[1] ?? "",
    mcpQuestion: { task: caller, questionId },
  };
}

type Attempt = (who: Person, hers: Things) => readonly Promise<Answer>[];

const onTasks =
  (method: string, path: string, body?: object): Attempt =>
  (who, { tasks }) =>
    tasks.map((task) => who.send(method, `/v1/tasks/${task}${path}`, body));

const byA2a =
  (path: string): Attempt =>
  (who, { tasks, conversations }) => [
    ...tasks.flatMap((id) =>
      ["GetTask", "CancelTask", "SubscribeToTask"].map((method) => who.a2a(method, { id }, path)),
    ),
    ...tasks.map((taskId) => who.a2a("SendMessage", a2aMessage("yes", { taskId }), path)),
    ...conversations.map((contextId) =>
      who.a2a("SendMessage", a2aMessage(TELL, { contextId, messageId: path + contextId }), path),
    ),
    ...["", ...conversations].map((contextId) =>
      who.a2a("ListTasks", { contextId, includeArtifacts: true }, path),
    ),
    who.a2a(
      "SendMessage",
      a2aMessage(TELL, { referenceTaskIds: tasks, messageId: `${path} refers` }),
      path,
    ),
    who.a2a("SendMessage", a2aMessage(TELL, { metadata: { user: "ada" } }), path),
  ];

/** By the id of the operation. */
export const ATTEMPTS: Readonly<Record<string, Attempt>> = {
  getCaller: (who) => [who.send("GET", "/v1/me")],
  listModels: (who) => [who.send("GET", "/v1/models")],
  submitTask: (who, { conversations, files }) => [
    ...conversations.map((conversation) => who.run({ input: TELL, conversation })),
    ...files.map((id) => who.run({ input: TELL, files: [{ id }] })),
    who.run({ input: TELL, conversation: "waits", whenBusy: "interrupt" }),
    who.run({ input: TELL, idempotencyKey: "same" }),
    who.run({ input: TELL, user: "ada" }),
  ],
  getTask: onTasks("GET", ""),
  cancelTask: onTasks("DELETE", ""),
  streamTaskParts: onTasks("GET", "/parts"),
  giveFeedback: onTasks("POST", "/feedback", { quality: 0 }),
  resolveEffect: onTasks("POST", "/effects/1", { answer: "yes" }),
  uploadFile: (who) => [who.send("POST", "/v1/files?name=a.txt", "Something else.")],
  getFile: (who, { files }) => files.map((id) => who.send("GET", `/v1/files/${id}`)),
  getUser: (who) =>
    ["", "&space=acme"].map((space) => who.send("GET", `/v1/users/memory?user=ada${space}`)),
  forgetUser: (who) =>
    ["", "&space=acme"].map((space) => who.send("DELETE", `/v1/users/memory?user=ada${space}`)),
  createChatCompletion: (who, { files }) => [
    who.complete(["Ask again", "Really again?", "yes"], {}, NAMED),
    who.complete([TELL], { user: "ada" }),
    ...files.map((id) =>
      who.complete([], {
        messages: [{ role: "user", content: [{ type: "file", file: { file_id: id } }] }],
      }),
    ),
  ],
  createResponse: (who, { response, tasks }) =>
    [response, ...tasks.map((task) => `resp_${task}`)].map((id) =>
      who.respond(TELL, { previous_response_id: id }),
    ),
  resumeChat: (who) => [who.send("GET", "/v1/chat/support/stream")],
  listChats: (who) => ["", "?user=ada"].map((query) => who.send("GET", `/v1/chat${query}`)),
  getChat: (who) =>
    ["", "?user=ada", "/stream"].map((rest) => who.send("GET", `/v1/chat/stored${rest}`)),
  changeChat: (who) => [who.send("PATCH", "/v1/chat/stored", { title: "Mine" })],
  removeChat: (who) => [who.send("DELETE", "/v1/chat/stored")],
  getChatFile: (who, { files }) =>
    files.map((id) => who.send("GET", `/v1/chat/stored/files/${id}`)),
  sendServerMessage: (who) =>
    [{}, { user: "ada" }].map((named) => {
      const message = { id: "m1", role: "user", parts: [{ type: "text", text: "Hello" }] };
      return who.send("POST", "/v1/server-chat", {
        page: { id: "served", message, ...named },
        facts: { city: "Oslo" },
      });
    }),
  runChat: (who, { tasks }) =>
    tasks.flatMap((task) =>
      [{}, { stops: true }].map((more) =>
        who.send("POST", "/v1/run-chat", { id: "stored", task, ...more }),
      ),
    ),
  stopChat: (who) => [who.send("POST", "/v1/chat/support/stop", {})],
  sendChatMessage: (who, { pageQuestion: toolCallId, files }) => [
    who.page("support", "", {
      messages: [
        {
          id: "a",
          role: "assistant",
          parts: [{ type: "tool-ask", toolCallId, state: "output-available", output: "yes" }],
        },
      ],
    }),
    who.page("support", TELL),
    who.page("support", TELL, { user: "ada" }),
    ...files.map((id) => who.page(id, TELL, {}, [{ type: "file", url: `triad-file:${id}` }])),
  ],
  callMcp: (who, { tasks, conversations, mcpQuestion }) => [
    ...tasks.flatMap((task) => [
      who.mcp("get", { task }),
      who.mcp("cancel", { task }),
      who.mcp("ask", { message: TELL }, { requestState: task }),
    ]),
    ...conversations.map((conversation) => who.mcp("ask", { message: TELL, conversation })),
    who.mcp("answer", { ...mcpQuestion, answer: "yes" }),
  ],
  callA2a: byA2a("/a2a"),
  callAgentByA2a: byA2a("/agents/sales/a2a"),
};
