/** The tests of a travel agency, whose answers 0.6.0 has recorded. They lie in ../shared. */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { freePorts } from "@triad/testkit";
import { expect, it, onTestFinished } from "vitest";

const root = resolve(import.meta.dirname, "../..");
const programs = join(root, "../shared/release/programs");

/** By the name of the test. `events` is left out, because each note of Triad is an event. */
function parseResults(output: string): Record<string, unknown> {
  const lines = [...output.matchAll(/^([\w-]+): (.*)$/gm)];
  return Object.fromEntries(
    lines.map(([, name, json = ""]) => [
      name,
      JSON.parse(json.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, "TIME"), (field, value) =>
        field === "events" ? undefined : value,
      ),
    ]),
  );
}

it.runIf(existsSync(programs))("the recorded tests of 0.6.0 give what they gave then", async () => {
  // Inside the checkout, their imports of `triad` lead to today's code.
  const folder = mkdtempSync(join(root, ".examples-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  cpSync(programs, folder, { recursive: true });
  // The program listens on the port after PORT.
  const env = { ...process.env, TRIAD_RECORD: "", PORT: String((await freePorts()) - 1) };
  const output = execFileSync(process.execPath, [join(folder, "agency/main.mjs")], { env });
  const released = parseResults(readFileSync(join(programs, "seen/agency-0.6.0.txt"), "utf8"));
  expect(Object.keys(released)).toHaveLength(32);
  expect(parseResults(String(output))).toEqual(released);
});
