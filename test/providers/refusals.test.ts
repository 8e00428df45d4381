/**
 * No request ends a conversation: a simulated provider refuses by a hidden rule, fails at
 * summaries, or gives answers that are of no use.
 */
import { ReadableStream } from "node:stream/web";
import { setTimeout as sleep } from "node:timers/promises";
import { type AnyModel, defineAgent, defineTeam, defineTool } from "@triad/agent-worker";
import { type TestConversation, testConversation } from "@triad/agent-worker/testing";
import { roundWords } from "@triad/protocol/words";
import { APICallError } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { clusterOf } from "../../packages/agent-worker/test/support/replays.ts";
import { oneOf, randomOf } from "../steps/random-program.ts";

type Options = Parameters<MockLanguageModelV4["doGenerate"]>[0];
type Said = { readonly text?: string; readonly call?: object; readonly isCut?: true };

const usage = {
  inputTokens: { total: 2, noCache: 2, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 1, text: 1, reasoning: 0 },
};
const refusal = (message: string, statusCode = 400): Error =>
  new APICallError({ message, url: "simulated", requestBodyValues: {}, statusCode });
const asksSummary = (sent: string): boolean => sent.includes("Sum up the conversation");

function simulated(
  answer: (sent: string, options: Options) => Said | Promise<Said>,
  modelId = "simulated",
): MockLanguageModelV4 {
  let calls = 0;
  return new MockLanguageModelV4({
    modelId,
    async doGenerate(options) {
      const { text = "", call, isCut } = await answer(JSON.stringify(options.prompt), options);
      return {
        content: [
          call === undefined
            ? { type: "text", text }
            : {
                type: "tool-call",
                toolCallId: `c${++calls}`,
                toolName: "work",
                input: JSON.stringify(call),
              },
        ],
        finishReason: { unified: isCut ? "length" : "stop", raw: undefined },
        usage,
        warnings: [],
      };
    },
  });
}

const RESULTS = {
  short: [{ type: "text", text: "done" }],
  long: [{ type: "text", text: "a long receipt ".repeat(150) }],
  word: [{ type: "text", text: "a page with BANNED words" }],
  picture: [{ type: "file", mediaType: "image/png", data: { type: "data", data: "iVBORw0KGgo=" } }],
} as const;
/** A result with audio is not stored, so the provider gets the tool's own bytes. */
const WITH_AUDIO = [
  ...RESULTS.picture,
  { type: "file", mediaType: "audio/ogg", data: { type: "data", data: "T2dnUw==" } },
];
type Kind = keyof typeof RESULTS;

function chatWith(
  model: AnyModel | readonly object[],
  execute: (job: string, key: string) => unknown = () => 1,
  more: object = {},
): TestConversation {
  const work = {
    ...defineTool({
      description: "Does a job.",
      inputSchema: z.object({ job: z.string(), kind: z.string() }),
      execute: async ({ job }, { key }) => execute(job, key),
    }),
    toModelOutput: ({ input }: { readonly input: { readonly kind: Kind | "withAudio" } }) => ({
      type: "content",
      value: input.kind === "withAudio" ? WITH_AUDIO : RESULTS[input.kind],
    }),
  };
  const agent = defineAgent({ name: "clerk", instructions: "Help.", tools: { work }, ...more });
  return testConversation(defineTeam({ name: "desk", model: model as AnyModel, agents: [agent] }));
}

const RULES: readonly ((sent: string) => Error | undefined)[] = [
  (sent) => (sent.includes("BANNED") ? refusal("No.") : undefined),
  (sent) => (sent.includes("image/png") ? refusal("No.", 422) : undefined),
  (sent) => (sent.length > 4_000 ? refusal("No.", 413) : undefined),
  (sent) =>
    sent.length > 4_000
      ? refusal("This model's maximum context length is 1000 tokens.")
      : undefined,
  (sent) => (asksSummary(sent) ? refusal("No.") : undefined),
  (sent) => (asksSummary(sent) ? new Error("The answer broke off.") : undefined),
];

test("the next message is answered if the provider's hidden rule accepts it, and no tool runs twice", async () => {
  const isAnswered = fc.asyncProperty(fc.nat(), async (seed) => {
    const random = randomOf(seed);
    const rules = [oneOf(random, RULES), oneOf(random, RULES)];
    const keys = new Map<string, Set<string>>();
    let jobs: { readonly job: string; readonly kind: Kind }[] = [];
    let input = "";
    const crashOr = <T>(value: T): T | Promise<never> =>
      random() < 0.06 ? new Promise(() => clusterOf(chat).lose()) : value;
    const model = simulated((sent) => {
      const refused = rules.map((rule) => rule(sent)).find((error) => error !== undefined);
      if (refused !== undefined) throw refused;
      if (asksSummary(sent)) return { text: `These were done: ${[...keys.keys()].join(" ")}` };
      // It does each job that its request does not show.
      const call = jobs.find(({ job }) => !sent.includes(job));
      return crashOr(
        call === undefined ? { text: sent.includes(input) ? "Done." : "Which message?" } : { call },
      );
    });
    const chat = chatWith(
      model,
      (job, key) => crashOr(keys.set(job, (keys.get(job) ?? new Set<string>()).add(key)).size),
      {
        contextTokens: 2_000,
      },
    );
    for (let n = 0; n < 6; n++) {
      input = `Message ${n}. ${oneOf(random, ["", "", "", "BANNED", "words ".repeat(150), "words ".repeat(900)])}`;
      jobs = Array.from({ length: oneOf(random, [0, 1, 3]) }, (_, i) => ({
        job: `job_${n}_${i}_`,
        kind: oneOf(random, Object.keys(RESULTS) as Kind[]),
      }));
      const { output, error } = await chat.say(input);
      expect(output, error?.message).toBe(
        rules.every((rule) => rule(input) === undefined) ? "Done." : "",
      );
    }
    expect([...keys].filter(([, used]) => used.size > 1)).toEqual([]);
  });
  await fc.assert(isAnswered, { numRuns: Number(process.env["RUNS"] ?? 20), endOnFailure: true });
});

test("a refused picture is left out for good, the rest stays, and people are told", async () => {
  const all: string[] = [];
  const chat = chatWith(
    simulated((sent) => {
      all.push(sent);
      if (sent.includes("image/png")) throw refusal("The image is too large.");
      return sent.includes("Look.") && !sent.includes("shot")
        ? { call: { job: "shot", kind: "withAudio" } }
        : { text: "Fine." };
    }),
    undefined,
    // Otherwise the refusal may be an outage, and the request is repeated more often.
    { outageWaitMs: 0 },
  );
  for (const input of ["I am Ada.", "Look.", "Thanks."])
    expect((await chat.say(input)).output).toBe("Fine.");
  // Twice before the request without it, and once afterwards.
  expect(all.filter((sent) => sent.includes("image/png"))).toHaveLength(3);
  expect(all.at(-1)).toMatch(/I am Ada.*shot.*could not be sent/);
  const remarks = clusterOf(chat)
    .events(clusterOf(chat).leader.task("task-1").conversation)
    .flatMap(({ type, text }) => (type === "round" ? (roundWords(text).remarks ?? []) : []));
  expect(remarks).toEqual([
    expect.stringMatching(/^Left out: the files of event \d+\. .*The image is too large/),
  ]);
});

test("a wrong setting costs no history", async () => {
  let [isWrong, last] = [false, ""];
  const chat = chatWith(
    simulated((sent) => {
      if (isWrong) throw refusal("Unknown parameter.");
      last = sent;
      return { text: "Fine." };
    }),
  );
  await chat.say("I am Ada.");
  isWrong = true;
  expect((await chat.say("And now?")).error?.message).toContain("Unknown parameter");
  isWrong = false;
  await chat.say("Again.");
  expect(last).toMatch(/I am Ada.*And now.*Again/);
});

test("a summary has no output limit, is asked for again if it is cut off, and leaves the running request whole", async () => {
  const request = `${"The heating is cold. ".repeat(250)}Reply in French.`;
  const limits: unknown[] = [];
  const model = simulated((sent, { maxOutputTokens }) => {
    if (asksSummary(sent))
      return limits.push(maxOutputTokens) === 1
        ? { text: "Half a", isCut: true }
        : { text: "Pages were read." };
    return sent.includes("Pages were read.")
      ? { text: String(sent.includes(request) && !sent.includes("Half a")) }
      : { call: { job: `page ${sent.length}`, kind: "long" } };
  });
  const chat = chatWith(model, undefined, {
    contextTokens: 6_000,
    settings: { outputTokensMax: 20 },
  });
  expect([(await chat.say(request)).output, limits]).toEqual(["true", [undefined, undefined]]);
});

test("a single result may have the whole third of its round", async () => {
  const model = simulated((sent) =>
    sent.includes("receipt")
      ? { text: String(sent.split("receipt").length - 1) }
      : { call: { job: "read", kind: "long" } },
  );
  expect((await chatWith(model, undefined, { contextTokens: 3_000 }).say("Read.")).output).toBe(
    "150",
  );
});

describe("a list of models", () => {
  const spare = (): MockLanguageModelV4 =>
    simulated(() => ({ text: "The spare answers." }), "spare");
  const streaming = (chunks: Iterable<object> | AsyncIterable<object>): MockLanguageModelV4 =>
    new MockLanguageModelV4({
      doStream: async () => ({ stream: ReadableStream.from(chunks) as never }),
    });
  const word = (delta: string): object => ({ type: "text-delta", id: "t", delta });

  test.each([
    ["an empty answer", simulated(() => ({}))],
    ["thoughts up to the output limit", simulated(() => ({ isCut: true }))],
    [
      "a stream that breaks after a word",
      streaming([word("Good"), { type: "error", error: new Error("broken") }]),
    ],
  ])("goes to the next one after %s", async (_what, first) => {
    expect((await chatWith([first, spare()]).say("Hello.")).output).toBe("The spare answers.");
  });

  test("waits beyond withinMs for a typed answer that has begun with a thought", async () => {
    // The first piece needs no timer, so it comes before that of `withinMs`, however busy the
    // machine is.
    async function* answer(): AsyncGenerator<object> {
      yield { type: "reasoning-start", id: "r" };
      await sleep(300);
      yield word('{"is":1}');
      yield { type: "finish", finishReason: { unified: "stop", raw: "stop" }, usage };
    }
    const chat = chatWith([{ model: streaming(answer()), withinMs: 250 }, spare()], undefined, {
      output: z.object({ is: z.number() }),
    });
    expect((await chat.say("Hello.")).output).toBe('{"is":1}');
  });
});
