/**
 * Tests that the generated parts of docs/ (commands, settings, routes and metrics) match the code,
 * and that the dashboard shows every metric.
 */
import { describe, expect, it } from "vitest";
import { referencePages } from "../scripts/reference/pages.ts";

const pages = await referencePages();

describe("the generated reference", () => {
  it.each(
    pages.map(({ file, is, shouldBe }) => [file.slice(file.lastIndexOf("/") + 1), is, shouldBe]),
  )("is up to date in %s; otherwise run `node scripts/reference/main.ts`", (_, is, shouldBe) =>
    expect(is).toBe(shouldBe),
  );
});
