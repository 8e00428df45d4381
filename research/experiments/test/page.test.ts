/**
 * Tests that the pages match the committed results, and that these match their committed raw rows.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readRows } from "../harness/raw-rows.ts";
import { experimentByName } from "../harness/registry.ts";
import { renderPage } from "../harness/render.ts";
import { finished, readResult, resultsIn } from "../harness/result.ts";
import { HEADLINES } from "../headlines.ts";
import { indexOf, overviewOf, PAGE, PUBLISHED } from "../page.ts";

const AGAIN = "make it again: node research/experiments/page.ts --again";

it("the overview and the index match the committed results", () => {
  expect(readFileSync(PAGE, "utf8"), AGAIN).toBe(overviewOf(PUBLISHED));
  expect(readFileSync(join(PUBLISHED, "index.json"), "utf8"), AGAIN).toBe(indexOf(PUBLISHED));
});

describe.each(resultsIn(PUBLISHED))("the published result of %s", (name) => {
  it("has a page that matches it", () => {
    expect(readFileSync(join(PUBLISHED, `${name}.md`), "utf8"), AGAIN).toBe(
      renderPage(readResult(PUBLISHED, name)),
    );
  });

  it("matches its raw rows, passes its checks, and has the cells of the current plan", async () => {
    const published = readResult(PUBLISHED, name);
    const experiment = await experimentByName(name);
    const rows = readRows(join(PUBLISHED, published.raw));
    const again = finished(experiment, published, rows);
    expect(again.result, AGAIN).toEqual(published);
    expect(again.svg).toBe(readFileSync(join(PUBLISHED, `${name}.svg`), "utf8"));
    const planned = (await experiment.plan(published)).cells.map(({ id }) => id);
    expect([...new Set(rows.map(({ cell }) => cell))]).toEqual(planned);
    expect(published.summary.checks.filter(({ holds }) => !holds)).toEqual([]);
    const listFigures = (text: string): readonly string[] => text.match(/\d+(?:\.\d+)?/g) ?? [];
    expect(HEADLINES[name]?.split(". ")).toHaveLength(2);
    expect(listFigures(published.summary.sentence)).toEqual(
      expect.arrayContaining([...listFigures(HEADLINES[name] ?? "")]),
    );
  });
});
