/**
 * What users have recorded with an earlier release answers today's requests, without a model.
 * released/recordings/make.ts has made the files.
 */
import { recordedAnswers, replayTask, testConversation } from "triad/testing";
import { describe, expect, test } from "vitest";
import team, { asked, MESSAGES } from "./released/recordings/team.ts";

const ANSWERS = ["Shall I pay it back?", "It is paid back.", "You are welcome."];

describe.each([
  "c4d135e1",
  "9db61c2e",
  "6bba3ddb",
  "435af713",
  "8654363c",
  "b6b20b4d",
  "cdcf2acc",
  "59c93e8c",
])("recorded by %s", (release) => {
  const file = (ending: string): URL =>
    new URL(`released/recordings/${release}${ending}`, import.meta.url);

  test("a file of recordedAnswers with a hand-off", async () => {
    const chat = testConversation(team, { model: recordedAnswers(file(".yaml")) });
    for (const [i, input] of MESSAGES.entries())
      expect(await chat.say(input)).toMatchObject({ output: ANSWERS[i], agent: "refunds" });
    expect(asked.count).toBe(0);
  });

  test.each([1, 2, 3])("the kept task %i", async (n) => {
    const replayed = await replayTask(team, file(`-${n}.json`), { model: [] });
    expect(replayed).toMatchObject({
      verdict: "same",
      live: { modelCalls: 0 },
      now: { output: ANSWERS[n - 1] },
    });
  });
});
