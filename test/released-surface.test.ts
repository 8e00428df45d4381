/**
 * Tests that this version still offers everything that a release offered to programs: command line,
 * HTTP, metrics and error codes. The compiler compares the types, in `kept-types.ts` beside each
 * snapshot.
 */
import { globSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { limits } from "@triad/protocol";
import { expect, it } from "vitest";
import { compareSurfaces } from "./released/surface/compare/surface.ts";
import { readSurface, type Surface } from "./released/surface/read/surface.ts";

const folder = join(import.meta.dirname, "released/surface");
const snapshots = globSync("*/surface.json", { cwd: folder });

/** Limits that the release already had but did not list in its /openapi.json. */
const TOLD_SINCE = [
  "/v1/tasks: `requires`",
  "/v1/tasks: `facts`",
  "/v1/routing/explain: `requires`",
].map((place) => {
  const bound = place.includes("facts") ? limits.FACT_NAMES_MAX : limits.SKILLS_MAX;
  return `POST ${place} of the request has maxProperties ${bound}, and had none`;
});

it("there are snapshots of released versions", () => expect(snapshots.length).toBeGreaterThan(0));

it.each(snapshots)(
  "this version still has the commands, routes, metrics and error codes of %s",
  async (snapshot) => {
    const was = JSON.parse(readFileSync(join(folder, snapshot), "utf8")) as Surface;
    const differences = compareSurfaces(was, await readSurface(resolve(import.meta.dirname, "..")));
    expect(differences.filter((difference) => !TOLD_SINCE.includes(difference))).toEqual([]);
  },
);
