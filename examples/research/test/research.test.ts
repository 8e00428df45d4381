/** Tests the team with scripted answers instead of a model. */
import { type ModelScript, testConversation } from "triad/testing";
import { expect, it } from "vitest";
import team from "../team.ts";

const ask = (agent: string, ...inputs: string[]) => ({
  calls: inputs.map((input) => ({ name: `ask_${agent}`, input: { input } })),
});

/** Returns what the editor has been told when it asks the writer, and when it answers. */
async function research(read: () => string): Promise<readonly string[]> {
  const moves = [
    ask("reader", "Do bees dance?", "Do bees sleep?"),
    ask("writer", "the notes"),
    "Here it is.",
  ];
  const model: ModelScript = (_request, { agent }) =>
    agent === "editor" ? (moves.shift() ?? "") : agent === "reader" ? read() : "A paragraph.";
  const chat = testConversation(team, { model });
  expect(await chat.say("bees")).toMatchObject({
    status: "completed",
    agent: "editor",
    output: "Here it is.",
  });
  const requests = chat.modelRequests.filter(({ agent }) => agent === "editor");
  return requests.slice(1).map(({ messages }) => JSON.stringify(messages));
}

it("the editor gets an answer to each question, and then the writer's paragraph", async () => {
  const [notes, paragraph] = await research(() => "They do.");
  expect(notes?.match(/They do\./g)).toHaveLength(2);
  expect(paragraph).toContain("A paragraph.");
});

it("the editor is told if readers fail, and continues", async () => {
  const [notes] = await research(() => {
    throw new Error("the library is closed");
  });
  expect(notes).toContain("the library is closed");
});
