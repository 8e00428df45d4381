/**
 * Tests how `.env` is read, and what commands say about settings that they ignore. dev.test.ts
 * checks that the variables reach an agent.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { warnOfIgnoredHoldLevel } from "../src/commands/project/dev.ts";
import {
  loadEnvFile,
  loadNamedEnvFiles,
  unreadEnvFile,
  withRetentionOf,
} from "../src/settings/env-file.ts";

const folder = mkdtempSync(join(tmpdir(), "triad-env-"));
const file = join(folder, ".env");
afterAll(() => rmSync(folder, { recursive: true }));

function load(
  content: string | Buffer,
  env: Record<string, string> = {},
): { env: Record<string, string>; said: string } {
  writeFileSync(file, content);
  return { env, said: loadEnvFile(file, env).join("\n").replaceAll(file, ".env") };
}

it("takes the keys of models, but no setting, and lets the environment win", () => {
  const { env, said } = load(
    "TRIAD_MODEL_API_KEY=secret\nSHOP=file\nTRIAD_API_TOKEN=secret\nOTEL_SERVICE_NAME=x\n",
    { SHOP: "shell" },
  );
  expect(env).toEqual({ TRIAD_MODEL_API_KEY: "secret", SHOP: "shell" });
  expect(said.split("\n")).toEqual([
    "read .env: TRIAD_MODEL_API_KEY",
    "the environment wins over .env: SHOP",
    "settings are not taken from .env; set them in the environment: OTEL_SERVICE_NAME, TRIAD_API_TOKEN",
  ]);
});

it("takes the settings that delete data, unless the environment has them", () => {
  const { said } = load("TRIAD_RETENTION=180d\nTRIAD_KEY_TTL=2d\nTRIAD_HTTP=80\nSHOP=file\n");
  expect(said).toContain("read .env: SHOP, TRIAD_KEY_TTL, TRIAD_RETENTION\n");
  expect(withRetentionOf(file, { TRIAD_RETENTION: "", TRIAD_KEY_TTL: "3d" })).toEqual({
    TRIAD_RETENTION: "180d",
    TRIAD_KEY_TTL: "3d",
  });
});

it.each([
  ["a byte-order mark and Windows line ends", "\ufeffA=1\r\nB=two words\r\n"],
  ["UTF-16, as PowerShell writes it", Buffer.from("\ufeffA=1\r\nB=two words\r\n", "utf16le")],
  ["export, quotes, blanks and comments", '# keys\n\nexport A = 1 # one\nB="two words"'],
])("reads a file with %s", (_name, content) => {
  expect(load(content).env).toEqual({ A: "1", B: "two words" });
});

it("names an encoding that it has guessed", () => {
  const guess = /\.env is not Unicode, and was read as Windows-125\d$/;
  expect(load(Buffer.from("A=1\nB=caf\xe9\n", "latin1"))).toEqual({
    env: { A: "1", B: "café" },
    said: expect.stringMatching(guess),
  });
  expect(loadNamedEnvFiles([file], {})).toEqual([expect.stringMatching(guess)]);
});

it("says what it can't read, without the values", () => {
  expect(load(Buffer.alloc(100))).toEqual({
    env: {},
    said: expect.stringMatching(/not read: no text encoding was detected/),
  });
  expect(load("set A=secret\nB=2\n")).toEqual({
    env: { B: "2" },
    said: "read .env: B\n.env has lines that are left out; write each as NAME=value",
  });
  expect(load("B=2\nA: secret\n").said).toContain("left out");
  expect(load('B="Say:\nNote: hello"\n').said).toBe("read .env: B");
});

it("warns about a line that it leaves out of a named file", () => {
  writeFileSync(file, "B=2\nA: secret\n");
  const env = {};
  expect(loadNamedEnvFiles([file], env)).toEqual([
    `${file} has lines that are left out; write each as NAME=value`,
  ]);
  expect(env).toEqual({ B: "2" });
});

it("says nothing if there is no such file, or a folder of that name", () => {
  expect([loadEnvFile(join(folder, "none"), {}), loadEnvFile(folder, {})]).toEqual([[], []]);
});

it("says that another command does not read the file", () => {
  writeFileSync(file, "A=1\n");
  expect([file, folder, join(folder, "none")].map(unreadEnvFile)).toEqual([
    [expect.stringContaining("the team does not get")],
    [],
    [],
  ]);
});

it.each([
  [{ TRIAD_HOLD_LEVEL: "1" }, {}, ["TRIAD_HOLD_LEVEL is ignored"]],
  [{}, { holdLevel: true }, ["holdLevel is ignored"]],
  [{ TRIAD_HOLD_LEVEL: "0" }, { holdLevel: true }, []],
  [{}, {}, []],
])("triad dev says whether it ignores a held level: %j, %j", (env, config, said) => {
  expect(warnOfIgnoredHoldLevel({ env, file: config }).map((line) => line.split(":")[0])).toEqual(
    said,
  );
});
