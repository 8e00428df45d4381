/** Tests what `triad generate` writes. `scripts/test existing-app` runs these files. */
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runTriad } from "./run-triad.ts";

const folder = mkdtempSync(join(tmpdir(), "triad generate "));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const app = join(folder, "repo/apps/web");
mkdirSync(app, { recursive: true });
for (const name of [
  "triad.tgz",
  "repo/pnpm-lock.yaml",
  "repo/pnpm-workspace.yaml",
  "repo/apps/web/team.ts",
])
  writeFileSync(join(folder, name), "");
writeFileSync(
  join(app, "package.json"),
  '{ "dependencies": { "triad": "file:../../../triad.tgz" } }',
);

const generate = (...args: string[]) => runTriad(["generate", ...args], { cwd: app });
const read = (path: string): string => readFileSync(join(app, "ops", path), "utf8");

it("writes each target for a package of a monorepo, and overwrites nothing", async () => {
  for (const target of ["docker", "compose", "kubernetes"])
    expect(await generate(target, "--out", "ops")).toMatchObject({ code: 0, err: "" });
  const unit = await generate("systemd", "--out", "ops");
  expect(unit).toMatchObject({ code: 0, err: expect.stringMatching(/^(?:warning: .*\n)*$/) });
  expect(unit.err.includes("as root")).toBe(process.getuid?.() === 0);
  const dockerfile = read("docker/Dockerfile");
  expect(dockerfile).toContain('COPY ["apps/web/ops/docker/triad.tgz","/triad.tgz"]');
  expect(dockerfile).toContain("RUN npx --yes pnpm@latest install --frozen-lockfile");
  expect(dockerfile).toMatch(
    /^RUN npm install --no-save --prefix "\$\(realpath \/triad\/\S*node_modules\/triad\/lib\)".*client-s3@.*sdk-trace@.*unpdf@/ms,
  );
  expect(dockerfile).toContain("TRIAD_TEAM=/triad/apps/web/team.ts");
  expect(read("compose/compose.yaml")).toContain(
    "context: ../../../.., dockerfile: apps/web/ops/docker/Dockerfile",
  );
  for (const path of globSync("**/{*.*,Dockerfile,entry}", { cwd: join(app, "ops") }))
    expect(read(path), path).not.toMatch(
      /checkout|concierge|scripts\/|prepare\.ts|deploy\/|\/opt\/triad/,
    );

  const key = read("compose/secrets/context-key");
  writeFileSync(join(app, "ops/docker/Dockerfile"), "mine");
  expect((await generate("compose", "--out", "ops")).out).toContain(
    "Dockerfile: kept, but it differs",
  );
  expect([read("docker/Dockerfile"), read("compose/secrets/context-key")]).toEqual(["mine", key]);
});

it("gives the image the project's version of pnpm", async () => {
  const readInstall = async (out: string): Promise<string | undefined> => {
    await generate("docker", "--out", out);
    const dockerfile = readFileSync(join(app, out, "docker/Dockerfile"), "utf8");
    return /^RUN (.*) install --frozen/m.exec(dockerfile)?.[1];
  };
  expect(await readInstall("unknown")).toBe("npx --yes pnpm@latest");
  expect(readFileSync(join(app, "unknown/docker/Dockerfile"), "utf8")).toContain(
    "Replace `latest`",
  );
  mkdirSync(join(folder, "repo/node_modules"));
  writeFileSync(join(folder, "repo/node_modules/.modules.yaml"), "packageManager: pnpm@9.15.0\n");
  expect(await readInstall("installed")).toBe("npx --yes pnpm@9.15.0");
  writeFileSync(join(folder, "repo/package.json"), '{ "packageManager": "pnpm@10.1.0" }');
  expect(await readInstall("pinned")).toBe("corepack pnpm");
});

it.each([
  [["docker", "none.ts"], "TRIAD_TEAM_NOT_FOUND"],
  [["docker", "--out", "../elsewhere"], "TRIAD_USAGE"],
])("refuses %j", async (args, code) => {
  expect((await generate(...args)).err).toContain(`error ${code}: `);
});
