/** Which export of `triad` and `triad/testing` is explained on which page of the reference. */

export interface Entry {
  readonly name: string;
  /** The heading. Default: the name. */
  readonly title?: string;
  /** What a program writes before a member's name. Each method of such an entry has an example. */
  readonly receiver?: string;
}

/** Each member of these gets a heading. All other types are in types.md. */
export const LIBRARY_PAGES: Readonly<Record<string, readonly Entry[]>> = {
  "define-agent": [
    { name: "defineAgent", title: "Usage" },
    { name: "AgentOptions", title: "Options" },
    { name: "StepAgentOptions", title: "Options of a hand-written step" },
  ],
  "define-actor": [
    { name: "defineActor", title: "Usage" },
    { name: "ActorOptions", title: "Options" },
    { name: "Handler", title: "Options of a handler" },
    { name: "HandlerContext", title: "What a handler gets" },
  ],
  "define-chat-agent": [
    { name: "defineChatAgent", title: "Usage" },
    { name: "ChatAgentOptions", title: "Options" },
    { name: "ChatTurn", title: "Its turn", receiver: "turn" },
  ],
  "define-team": [
    { name: "defineTeam", title: "Usage" },
    { name: "TeamOptions", title: "Options" },
  ],
  "define-tool": [
    { name: "defineTool", title: "Usage" },
    { name: "ToolOptions", title: "Options" },
    { name: "ToolCallContext", title: "What a call gets", receiver: "call" },
    { name: "NonRetryableError", receiver: "error" },
    { name: "remember" },
    { name: "recall" },
  ],
  turn: [
    { name: "Turn", title: "Fields and methods", receiver: "turn" },
    { name: "Workspace", receiver: "workspace" },
  ],
  client: [
    { name: "TriadClient", receiver: "client" },
    { name: "ConnectOptions", title: "Options of connect" },
    { name: "SubmitFields", title: "Fields of a new task" },
    { name: "Task", receiver: "task" },
    { name: "Actors", receiver: "actors" },
    { name: "Chats", receiver: "chats" },
    { name: "Files", receiver: "files" },
    { name: "Users", receiver: "users" },
    { name: "TriadError", receiver: "error" },
    { name: "TaskFailedError", receiver: "error" },
  ],
  "start-triad": [
    { name: "startTriad", title: "Usage" },
    { name: "StartOptions", title: "Options" },
    { name: "Triad", title: "The running team", receiver: "triad" },
  ],
  "chat-handler": [
    { name: "chatHandler", title: "Usage" },
    { name: "chatListener" },
    { name: "ChatHandlerOptions", title: "Options" },
  ],
  "test-kit": [
    { name: "testConversation" },
    { name: "ConversationGiven", title: "Options of testConversation" },
    { name: "TestConversation", title: "The conversation", receiver: "chat" },
    {
      name: "TestConversationWithReports",
      title: "Its background tasks and actors",
      receiver: "chat",
    },
    { name: "runStep" },
    { name: "replayTask" },
    { name: "recordedAnswers" },
  ],
};
