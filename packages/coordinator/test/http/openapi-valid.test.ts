/**
 * /openapi.json is valid according to an independent validator of OpenAPI 3.1 (the official JSON
 * Schema, by @seriousme/openapi-schema-validator). openapi.test.ts compares the document with the
 * server.
 */
import { Validator } from "@seriousme/openapi-schema-validator";
import { expect, test } from "vitest";
import { harness } from "./harness.ts";

interface Document {
  info: { title?: string };
  paths: Record<string, Record<string, { responses?: unknown; parameters?: { in: string }[] }>>;
}

async function published(token?: string): Promise<Document> {
  await using h = harness(token === undefined ? {} : { token });
  return (await h.server.inject("/openapi.json")).json();
}

/** The validator's errors. Empty if the document is valid. */
async function problems(document: object): Promise<string> {
  const validator = new Validator();
  const result = await validator.validate({ ...structuredClone(document) });
  expect(validator.version).toBe("3.1");
  return result.valid ? "" : JSON.stringify(result.errors);
}

test("/openapi.json is valid OpenAPI 3.1, with and without a token", async () => {
  expect(await problems(await published())).toBe("");
  expect(await problems(await published("secret"))).toBe("");
});

test("the validator rejects an invalid document", async () => {
  const untitled = await published();
  delete untitled.info.title;
  expect(await problems(untitled)).toContain("title");

  const answerless = await published();
  Object.assign(answerless.paths["/v1/tasks"]?.["post"] ?? {}, { responses: "none" });
  expect(await problems(answerless)).toContain("responses");

  const misplaced = await published();
  for (const parameter of misplaced.paths["/v1/tasks/{id}"]?.["get"]?.parameters ?? [])
    parameter.in = "body";
  expect(await problems(misplaced)).toContain("/parameters/0");
});
