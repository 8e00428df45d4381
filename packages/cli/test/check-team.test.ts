/**
 * Tests what `up` reports about a team before it starts. A missing model key or file must be
 * reported then, not at the first question.
 */

import { mkdtempDisposableSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { freePorts } from "@triad/testkit";
import { expect, it } from "vitest";
import { checkTeam } from "../src/cluster/check-team.ts";
import { runTriad } from "./run-triad.ts";

it("check-team warns about every agent whose model can't answer", async () => {
  const folder = mkdtempSync(join(tmpdir(), "triad models "));
  try {
    const models = [
      "openai:any",
      "local:none.gguf",
      "gpt",
      "openai-compatible:http://127.0.0.1:9/v1#any",
      undefined,
      "openai-compatible:127.0.0.1:9#any",
      "openai-compatible:localhost:9/v1#any",
    ];
    const agents = models.map((model, i) => {
      const prompt = { template: "{{input:text:required}}", version: 1 };
      return `defineAgent({ name: "a${i}", prompt: ${JSON.stringify(prompt)}, model: ${JSON.stringify(model)}, step: (turn) => turn.finish() })`;
    });
    const team = join(folder, "team.ts");
    writeFileSync(
      team,
      `import { defineAgent, defineTeam } from "@triad/agent-worker";\nexport default defineTeam({ name: "x", agents: [${agents.join()}] });`,
    );
    const ran = await runTriad(["check-team", team], { env: { OPENAI_API_KEY: "" } });
    expect([ran.code, ran.out]).toEqual([0, ""]);
    expect(ran.err.trim().split("\n")).toEqual([
      expect.stringMatching(
        /^warning: agent a0 can't answer yet: openai:any has no key; set OPENAI_API_KEY /,
      ),
      `warning: agent a1 can't answer yet: local:none.gguf needs the file ${resolve(folder, "none.gguf")}, which does not exist`,
      expect.stringMatching(
        /^warning: agent a2 can't answer yet: gpt is not a model name; use openai:NAME/,
      ),
      // Without http://, it is not an address.
      expect.stringMatching(
        /^warning: agent a5 .* is not a model name; use .*openai-compatible:http/,
      ),
      expect.stringMatching(
        /^warning: agent a6 .* is not a model name; use .*openai-compatible:http/,
      ),
    ]);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

it.each([
  ["only the workers have", "", ["OPENAI_API_KEY"], "", false],
  ["only the shell has", "key", [], "", true],
  ["the team's code sets", undefined, [], 'process.env.OPENAI_API_KEY = "key";', false],
])("check-team for a deployment judges a key that %s", async (_, inShell, names, code, warns) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "triad key "));
  const team = join(folder.path, "team.ts");
  const agent = 'defineAgent({ name: "a", instructions: "Help.", model: "openai:any" })';
  writeFileSync(
    team,
    `import { defineAgent, defineTeam } from "@triad/agent-worker";\n${code}\nexport default defineTeam({ name: "x", agents: [${agent}] });`,
  );
  const { code: exit, err } = await runTriad(
    ["check-team", team, "--worker-variables", ["PATH", ...names].join(",")],
    { env: inShell === undefined ? {} : { OPENAI_API_KEY: inShell } },
  );
  expect([exit, err.includes("can't answer yet")]).toEqual([0, warns]);
});

it("check-team reports the place and the cause of an error in a team file, with a solution", async () => {
  const folder = mkdtempSync(join(tmpdir(), "triad broken "));
  const write = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  try {
    write("package.json", '{"type":"module"}');
    const cases = [
      [write("comma.ts", "export default {\n  a: 1 b: 2\n};"), [`${join(folder, "comma.ts")}:2`]],
      [
        write("agent.ts", 'export default { name: "alone" };'),
        ["must `export default defineTeam({…})`"],
      ],
      [
        write("plain.ts", 'export default { name: "x", agents: [{ name: "a" }] };'),
        ["must `export default defineTeam({…})`"],
      ],
      [
        write("throws.ts", '\n\nthrow new Error("no DATABASE_URL");'),
        ["no DATABASE_URL", `${join(folder, "throws.ts")}:3`],
      ],
    ] as const;
    const check = async (file: string, words: readonly string[]): Promise<void> => {
      const { code, err } = await runTriad(["check-team", file]);
      const line = err.split("\n").find((one) => one.startsWith("error TRIAD_TEAM_INVALID: "));
      expect([code, line]).toEqual([1, expect.any(String)]);
      for (const word of words) expect(line).toContain(word);
    };
    await Promise.all(cases.map(([file, words]) => check(file, words)));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

it("checkTeam returns the complete code of a large team", async () => {
  const folder = mkdtempSync(join(tmpdir(), "triad large "));
  try {
    writeFileSync(join(folder, "package.json"), '{"type":"module"}');
    writeFileSync(join(folder, "words.ts"), `export const words = "${"word ".repeat(800_000)}";`);
    const agent =
      'defineAgent({ name: "a", prompt: { template: words.slice(0, 4) }, step: (turn) => turn.finish() })';
    const team = join(folder, "team.ts");
    writeFileSync(
      team,
      `import { defineAgent, defineTeam } from "@triad/agent-worker";\nimport { words } from "./words.ts";\nexport default defineTeam({ name: "x", agents: [${agent}] });`,
    );
    const { code } = await checkTeam(team);
    expect(JSON.stringify(code).length).toBeGreaterThan(4_000_000);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

it("checkTeam fails with a clear message if the team file exits without one", async () => {
  const folder = mkdtempSync(join(tmpdir(), "triad silent "));
  try {
    const team = join(folder, "team.mts");
    writeFileSync(team, "process.exit(1);");
    await expect(checkTeam(team)).rejects.toMatchObject({
      code: "TRIAD_TEAM_INVALID",
      message: `${team} can't be loaded (no error message)`,
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

it.each(["up --team", "start"])(
  "`triad %s` ends a load after TRIAD_LOAD_TIMEOUT_MS, and names the setting",
  async (command) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "triad slow "));
    const team = join(folder.path, "team.mts");
    writeFileSync(team, "await new Promise((resolve) => setTimeout(resolve, 600_000));");
    const { code, out, err } = await runTriad(
      [
        ...command.split(" "),
        team,
        "--data-dir",
        join(folder.path, "data"),
        "--http",
        String(await freePorts(3)),
      ],
      { env: { TRIAD_LOAD_TIMEOUT_MS: "1000" } },
    );
    expect(code).toBe(1);
    expect(out + err).toContain(
      "did not load within 1 s; to allow more time, raise TRIAD_LOAD_TIMEOUT_MS",
    );
  },
);
