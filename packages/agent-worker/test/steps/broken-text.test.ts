/** Texts that the step has cut within a character, or read in the wrong encoding. */
import { describe, expect, test } from "vitest";
import { defineAgent, defineTeam, type Turn } from "../../src/index.ts";
import { runStep, type StepRun } from "../../src/testing.ts";

const text = "Nice 👍 work";
const cut = text.slice(0, 6);

function run(step: (turn: Turn) => unknown, input = "hello"): Promise<StepRun> {
  const agent = defineAgent({
    name: "a",
    prompt: { template: "{{input:text}}" },
    step: step as never,
  });
  return runStep(defineTeam({ name: "t", agents: [agent] }), "a", {
    input,
    model: ["hi", "hi"],
    secondRun: false,
  });
}

test("an output, facts and live text never hold half a character", async () => {
  const step = await run((turn) => {
    for (const unit of text.split("")) turn.emit(unit);
    return turn.finish({ output: cut, facts: { title: cut, more: [{ title: cut }], whole: text } });
  });
  expect([step.output, step.facts]).toEqual([
    "Nice ",
    { title: "Nice ", more: [{ title: "Nice " }], whole: text },
  ]);
  expect([step.deltas.join(""), step.deltas.every((delta) => delta.isWellFormed())]).toEqual([
    text,
    true,
  ]);
  expect((await run((turn) => turn.finish({ output: [cut] }))).output).toBe('["Nice "]');
  expect((await run((turn) => turn.ask(cut))).question).toBe("Nice ");
});

describe("a text in another encoding", () => {
  const windows = new TextDecoder().decode(Buffer.from("Grüße den Gast höflich.", "latin1"));
  const wide = Buffer.from("Grüße", "utf16le").toString();
  const ways: Readonly<Record<string, (turn: Turn, words: string) => Promise<unknown>>> = {
    system: (turn, system) => turn.generate({ system }),
    prompt: (turn, prompt) => turn.generate({ prompt }),
    messages: (turn, content) => turn.generate({ messages: [{ role: "user", content }] }),
    "a system message": (turn, content) =>
      turn.generate({
        messages: [
          { role: "system", content },
          { role: "user", content: "hello" },
        ],
      }),
    question: (turn, question) => turn.ask(question),
    "model of the SDK": (turn, words) =>
      turn
        .model("openai:any")
        .doGenerate({ prompt: [{ role: "system", content: words }] }) as Promise<unknown>,
  };

  test.each(Object.keys(ways))(
    "is refused as %s before a model or a person gets it",
    async (way) => {
      for (const words of [windows, wide]) {
        const step = await run(async (turn) =>
          turn.finish({ output: await ways[way]?.(turn, words) }),
        );
        expect(step.error).toMatchObject({
          code: "TRIAD_STEP_INVALID",
          message: expect.stringContaining("save it as UTF-8"),
        });
        expect(step.modelRequests).toEqual([]);
      }
    },
  );

  test("is passed on if it may come from the user or from another call", async () => {
    const asks = async (turn: Turn): Promise<unknown> =>
      turn.finish({ output: (await turn.generate({ system: windows })).text });
    expect((await run(asks, windows)).output).toBe("hi");
    const reads = async (turn: Turn): Promise<unknown> => {
      await turn.effect("page", {}, () => windows);
      return asks(turn);
    };
    expect((await run(reads)).output).toBe("hi");
  });

  test("is not what a text only speaks of", async () => {
    for (const way of ["system", "a system message", "model of the SDK"])
      expect(
        (
          await run(async (turn) =>
            ways[way]?.(turn, "Remove \\u0000.").then(() => turn.finish({ output: "fine" })),
          )
        ).output,
      ).toBe("fine");
  });
});
