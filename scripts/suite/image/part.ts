/** Builds and runs Triad's own image, and the image of `triad generate docker`. */
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { Checks } from "../checks.ts";
import { debianPackage } from "../debian-package.ts";
import { type Part, withScratch } from "../part.ts";
import { BaseImages } from "./base-images.ts";
import { BuildahEngine } from "./buildah-engine.ts";
import { DockerEngine } from "./docker-engine.ts";
import { type Engine, runProgram } from "./engine.ts";
import { checkImage } from "./image-checks.ts";
import { copyCheckout, createProject, type Project } from "./projects.ts";

export const image: Part = {
  name: "image",
  does: "only if named: builds and runs Triad's own image and the generated one, with npm and pnpm; needs Docker, Podman, or root on Debian",
  onRequest: true,
  run: (root) => withScratch((folder) => checkImages(root, folder)),
};

async function chooseEngine(folder: string): Promise<Engine> {
  for (const engine of [new DockerEngine("docker"), new DockerEngine("podman")])
    if (await engine.isWorking()) return engine;
  const buildah = { binary: "buildah", package: "buildah", usedBy: "the images" };
  assert(
    process.getuid?.() === 0 && (await debianPackage(buildah)),
    "neither Docker nor Podman works, and buildah needs root on Debian",
  );
  return new BuildahEngine(folder);
}

async function checkImages(root: string, folder: string): Promise<Checks> {
  const checks = new Checks();
  await using engine = await chooseEngine(folder);
  process.stdout.write(`Using ${engine.name}.\n`);
  const prefix = `triad-test-${randomUUID().slice(0, 8)}`;
  const baseImages = new BaseImages(engine, folder, prefix);
  const tarballs = join(folder, "tarballs");
  const pack = ["--filter", "triad", "pack", "--pack-destination", tarballs];
  await runProgram(join(root, "scripts/pnpm"), pack, { cwd: root });
  const check = async (
    title: string,
    create: (path: string) => Promise<Project>,
  ): Promise<void> => {
    let project: Project | undefined;
    await checks.check(`${title}: the project is created`, async () => {
      project = await create(join(folder, `shop-${title}`));
    });
    if (project !== undefined)
      await checkImage(title, { engine, baseImages, project, name: `${prefix}-${title}` }, checks);
  };
  await Promise.all([
    check("checkout", (path) => copyCheckout(root, path)),
    check("npm", (path) => createProject(root, path, "npm", tarballs)),
    check("pnpm", (path) => createProject(root, path, "pnpm", tarballs)),
  ]);
  return checks;
}
