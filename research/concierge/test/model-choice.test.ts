/**
 * Tests --model: what the agents declare, how the results are named, and the message if a file is
 * missing.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { modelChoice } from "../../shared/model-choice.ts";
import { parseFlags } from "../runner/flags.ts";

const folder = mkdtempSync(join(tmpdir(), "triad-model-choice-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test("--model local uses the only GGUF file in ./models, and is refused if there are none or several", () => {
  expect(modelChoice("local", folder)).toMatchObject({
    problem: expect.stringContaining("there is no GGUF file"),
  });
  mkdirSync(join(folder, "models"));
  writeFileSync(join(folder, "models/Small-135M.gguf"), "");
  writeFileSync(join(folder, "models/readme.txt"), "");
  const small = {
    declared: `local:${join(folder, "models/Small-135M.gguf")}`,
    label: "Small-135M (on the processor)",
    isLocal: true,
  };
  expect(modelChoice("local", folder)).toEqual(small);
  expect(modelChoice("local:models/Small-135M.gguf", folder)).toEqual(small);
  writeFileSync(join(folder, "models/other.gguf"), "");
  expect(modelChoice("local", folder)).toMatchObject({
    problem: expect.stringContaining("several GGUF files"),
  });
  expect(modelChoice("local:gone.gguf", folder)).toMatchObject({
    problem: expect.stringContaining("there is no file"),
  });
});

test("the label of other models contains their name but not their address", () => {
  const url = "openai-compatible:http://127.0.0.1:1/v1#tiny";
  expect(modelChoice(url)).toEqual({ declared: url, label: "tiny", isLocal: false });
  expect(modelChoice("openai:large")).toEqual({
    declared: "openai:large",
    label: "large",
    isLocal: false,
  });
  for (const wrong of ["", "gpt", "openai:", "local:"])
    expect(modelChoice(wrong)).toHaveProperty("problem");
});

test("with a local model, the demo runs as many conversations as workers, unless --concurrency is given", () => {
  const file = `local:${join(folder, "models/Small-135M.gguf")}`;
  expect(parseFlags(["--model", file])).toMatchObject({
    flags: { concurrency: 2, model: { isLocal: true } },
  });
  expect(parseFlags(["--model", file, "--concurrency", "5"])).toMatchObject({
    flags: { concurrency: 5 },
  });
  expect(parseFlags(["--model", "gpt"])).toMatchObject({
    problems: [expect.stringContaining("--model must be local")],
  });
});
