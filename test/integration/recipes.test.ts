/** Runs the longer programs of docs/start/recipes.md, with simulated models. */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { type ModelQuestion, type ModelReply, ModelServer } from "@triad/testkit";
import { afterAll, expect, it } from "vitest";
import { startTriad } from "../../packages/cli/src/start.ts";

const root = resolve(import.meta.dirname, "../..");
const folder = mkdtempSync(join(root, ".examples-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const run = promisify(execFile);
const write = (file: string, text: string): void => writeFileSync(join(folder, file), text);

/** The block whose first line names the file. */
function readRecipe(file: string): string {
  const blocks = readFileSync(join(root, "docs/start/recipes.md"), "utf8").split(/^```\w*\n/m);
  const recipe = blocks.find((block) => block.split("\n", 1)[0]?.endsWith(` ${file}`));
  if (recipe === undefined) throw new Error(`there is no recipe ${file}`);
  return recipe;
}

/** Searches for the question and some of FTS5's syntax, and then quotes the best passage. */
function quoteBestPassage({ messages = [] }: ModelQuestion): ModelReply {
  const { role, content } = messages.at(-1) ?? {};
  if (role !== "tool")
    return { calls: [{ name: "search", input: { query: `${content} "NOT (*` } }] };
  const [{ source, text }] = JSON.parse(String(content));
  return { text: `${text} [${source}]` };
}

it("the data set passes with what the search finds, and fails for a wrong document", async () => {
  await using model = await ModelServer.start(quoteBestPassage);
  write(
    "handbook.ts",
    readRecipe("handbook.ts").replace(/openai:[^"]+/, `openai-compatible:${model.url}#m`),
  );
  write("handbook.test.ts", readRecipe("handbook.test.ts"));
  mkdirSync(join(folder, "handbook"));
  write("handbook/leave.md", "# Illness\nCall us.\n# Holidays\nYou get 30 days.");
  write("handbook/travel.md", "# Trains\nSecond class.\n# Hotels\nThey may cost 120 euros.");
  const runDataSet = () => run(process.execPath, ["handbook.test.ts"], { cwd: folder });
  await runDataSet();
  expect(model.requests).toHaveLength(4);
  write("handbook/travel.md", "# Hotels\nThey may cost 90 euros.");
  await expect(runDataSet()).rejects.toMatchObject({ stdout: expect.stringContaining("90 euros") });
});

it("the Python program submits, follows and approves", async () => {
  const token = "the-token-of-this-test-and-of-no-other";
  const team = join(root, "packages/cli/template/team.ts");
  await using triad = await startTriad({ team, folder: join(folder, "data"), token });
  write("desk.py", readRecipe("desk.py"));
  const env = { PATH: process.env["PATH"], TRIAD_URL: triad.url, TRIAD_API_TOKEN: token };
  const running = run("python3", ["desk.py", "I want a refund for order 7."], { cwd: folder, env });
  running.child.stdin?.end("yes\n");
  expect((await running).stdout).toMatch(/calls refund.*May the tool "refund".*paid back/s);
});
