import { expect, it } from "vitest";
import { FINDINGS } from "./script/findings.ts";
import { generateStory } from "./script/generate.ts";
import { listKinds, listSampleSeeds } from "./script/samples.ts";
import { shrink } from "./script/shrink.ts";
import { DISRUPTIONS, EDITS, listCalls, listJobs, type Story } from "./script/story.ts";
import { parseStories } from "./script/story-file.ts";
import { AGENTS } from "./world/contract.ts";

const stories = Array.from({ length: 100 }, (_, index) => generateStory(index + 1));

it("gives a seed the same story each time", () => {
  expect(generateStory(7)).toEqual(stories[6]);
  expect(generateStory(8)).not.toEqual(stories[6]);
});

it("has each channel, place, disruption, kind of tool and edit among its samples", () => {
  const seen = listSampleSeeds().flatMap((seed) => listKinds(generateStory(seed)));
  const channels = ["tasks", "storedChat", "keptChat", "ownRoute", "completions", "responses"];
  const others = ["workflow", "mcp", "browser", "guarded", "large", "actors"];
  const kinds = [...channels, ...Object.keys(AGENTS), ...DISRUPTIONS, ...EDITS, ...others];
  expect(new Set(seen)).toEqual(new Set(kinds));
});

it("shrinks a story to what its failure needs", async () => {
  const fails = ({ tools, actions }: Story): boolean =>
    Object.values(tools).some(({ once }) => once) && actions.some((one) => one.do === "cancel");
  const { story } = await shrink({ story: stories.find(fails)! }, async (candidates) => {
    const found = candidates.find(fails);
    return found && { story: found };
  });
  expect(Object.values(story.tools)).toEqual([{ once: true }]);
  expect(story.actions).toHaveLength(2);
  expect(listJobs(story.actions).flatMap(listCalls)).toHaveLength(1);
});

it("reads each story back from a file with empty lines", () => {
  const lines = [...stories, ...Object.values(FINDINGS)].map((story) => JSON.stringify(story));
  const read = parseStories(`\uFEFF${lines.join("\r\n\r\n")}\n`);
  expect([...read.values()].map((story) => JSON.stringify(story))).toEqual(lines);
  expect([...read.keys()].slice(0, 2)).toEqual(["line 1", "line 3"]);
});

it.each([
  ["", /no story/],
  ["\nnot JSON", /line 2 is not a story/],
  ['{\n  "channel": "tasks"\n}', /on one line/],
  [
    '{"channel":"tasks","tools":{},"actions":[{"do":"say","job":{"id":"job1","rounds":[{"calls":["pay1"]}]}}]}',
    /"pay1", which is missing/,
  ],
  ['{"channel":"task","tools":{},"actions":[]}', /at channel/],
  ['{"channel":"tasks","tools":{"pay1":{"aproval":"user"}},"actions":[]}', /"aproval"/],
  ['{"channel":"tasks","tools":{},"actions":[{"do":"sya"}]}', /at actions\[0\]\.do/],
])("names the mistake in the file %j", (text, message) => {
  expect(() => parseStories(text)).toThrow(message);
});
