/**
 * Runs the manifests of `triad generate kubernetes` under Kubernetes' real control plane, while
 * customers order. No task may fail, and the bank must get each call once.
 */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { parse } from "yaml";
import { Checks } from "../checks.ts";
import { findProgram } from "../debian-package.ts";
import type { Part } from "../part.ts";
import { ControlPlane, installKubernetes } from "./control-plane.ts";
import { Kubelet } from "./kubelet.ts";
import { listTasksOfWeek } from "./operator.ts";
import { PodNetwork } from "./pod-network.ts";
import { Shop } from "./shop.ts";

export const kubernetes: Part = {
  name: "kubernetes",
  does: "only if named: installs Kubernetes' control plane with micromamba, and runs rollouts, a drain and new secrets under load; takes up to 30 minutes",
  onRequest: true,
  async run(root) {
    if (findProgram("micromamba") === undefined)
      throw new Error("this part needs micromamba on the PATH");
    const folder = mkdtempSync(join(tmpdir(), "triad-kubernetes-"));
    const checks = await playWeek(root, folder);
    if (checks.failed === 0) rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
    else process.stdout.write(`The logs are in ${folder}.\n`);
    return checks;
  },
};

async function playWeek(root: string, folder: string): Promise<Checks> {
  using plane = new ControlPlane(await installKubernetes(root), folder);
  using network = new PodNetwork();
  using kubelet = new Kubelet({ root, folder, plane, network });
  const url = `http://${network.serviceAddress}:7070`;
  await using shop = new Shop(url);
  await shop.listen();
  const runTriad = (line: string) =>
    promisify(execFile)(
      process.execPath,
      [join(root, "packages/cli/src/main.ts"), ...line.split(" ")],
      {
        cwd: folder,
        env: { ...process.env, TRIAD_URL: url, TRIAD_API_TOKEN: shop.token },
      },
    );

  writeProject(root, folder, shop);
  await runTriad("generate kubernetes team.ts");
  const { namespace } = parse(
    readFileSync(join(folder, "deploy/kubernetes/cluster/kustomization.yaml"), "utf8"),
  );
  await plane.start(namespace);
  network.serve(4222, () => kubelet.listReady("triad-nats"));
  network.serve(7070, () => kubelet.listReady("triad-coordinator"));
  const syncing = kubelet.run();

  const checks = new Checks();
  for (const [name, play] of Object.entries(
    listTasksOfWeek({ folder, plane, kubelet, shop, runTriad }),
  )) {
    const hasPassed = await checks.check(name, () =>
      Promise.race([syncing, play().then(() => shop.verify())]),
    );
    if (!hasPassed) break;
  }
  process.stdout.write(`${shop.completed} orders have completed.\n`);
  return checks;
}

function writeProject(root: string, folder: string, shop: Shop): void {
  const teams = {
    ".": shop.writeTeam("Refund the order."),
    "images/local": shop.writeTeam("Refund the order."),
    "images/good": shop.writeTeam("Refund the order, and be kind."),
    "images/broken": shop.writeTeam("Refund the order.", "toolless"),
    "images/mistyped": shop.writeTeam("Refund the order.", "mistyped"),
  };
  for (const [path, team] of Object.entries(teams)) {
    mkdirSync(join(folder, path), { recursive: true });
    writeFileSync(join(folder, path, "team.ts"), team);
  }
  const manifest = { name: "shop", type: "module", dependencies: { triad: "*", zod: "*" } };
  writeFileSync(join(folder, "package.json"), JSON.stringify(manifest));
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(root, join(folder, "node_modules/triad"));
  symlinkSync(join(root, "node_modules/zod"), join(folder, "node_modules/zod"));
}
