import { expect, it } from "vitest";
import { generateStory } from "./script/generate.ts";
import { shrink } from "./script/shrink.ts";
import { findDisruption, listCalls, listJobs, type Story } from "./script/story.ts";

const stories = Array.from({ length: 100 }, (_, index) => generateStory(index + 1));

it("gives a seed the same story each time", () => {
  expect(generateStory(7)).toEqual(stories[6]);
  expect(generateStory(8)).not.toEqual(stories[6]);
});

it("has each channel, kind of tool and kill within the seeds of CI", () => {
  const seen = stories.flatMap((story) => [
    story.channel,
    findDisruption(story),
    ...Object.values(story.tools).map(({ kind }) => kind),
  ]);
  const channels = ["tasks", "storedChat", "keptChat", "ownRoute", "completions", "responses"];
  const others = [
    "workflow",
    "mcp",
    "browser",
    "kill",
    "deploy",
    "outage",
    "killLeader",
    "killWorker",
  ];
  expect([...new Set(seen)]).toEqual(expect.arrayContaining([...channels, ...others]));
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
