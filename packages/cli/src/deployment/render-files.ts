/**
 * Renders a project's deployment files for `triad generate`. The templates are the files of
 * deploy/, which the package contains. Only the passages that name Triad's own checkout are
 * replaced. If a template lacks such a passage, that is an error.
 */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { userInfo } from "node:os";
import { join, relative } from "node:path";
import { TriadError } from "@triad/protocol/words";
import { checkoutRoot } from "../files/checkout.ts";
import { PACKAGE_FOLDER } from "../init/project-files.ts";
import type { DeploymentPlan } from "./deployment-plan.ts";
import { renderBuildStage, renderDockerignore, toImagePath } from "./image.ts";

export type Target = "docker" | "compose" | "kubernetes" | "systemd";

const MONITORING = ["prometheus/rules.yml", "grafana/dashboards/", "grafana/provisioning/"];

/** How the paths of each target's files begin. */
const PATHS: Readonly<Record<Target, readonly string[]>> = {
  docker: ["docker/", "prometheus/one-process.yml"],
  systemd: ["systemd/", "prometheus/one-process.yml"],
  compose: ["docker/", "compose/compose.yaml", "nats/container.conf", "prometheus/compose.yml"],
  kubernetes: [
    "docker/",
    "kubernetes/",
    "prometheus/kubernetes.yml",
    "prometheus/kustomization.yaml",
    "grafana/",
  ],
};

type Edit = readonly [passage: string | RegExp, replacement: string];

/** Returns the texts by their path in the deployment's folder. */
export function renderFiles(target: Target, plan: DeploymentPlan): ReadonlyMap<string, string> {
  const source = findSource();
  const paths = readdirSync(source, { recursive: true, encoding: "utf8" })
    .filter((path) => [...PATHS[target], ...MONITORING].some((start) => path.startsWith(start)))
    .filter((path) => !path.includes("/secrets/") && statSync(join(source, path)).isFile())
    .sort();
  return new Map(
    paths.map((path) => [
      path.replace("triad.service", `${plan.name}.service`),
      renderFile(path, readFileSync(join(source, path), "utf8"), plan),
    ]),
  );
}

function findSource(): string {
  const source = [PACKAGE_FOLDER, checkoutRoot() ?? PACKAGE_FOLDER]
    .map((folder) => join(folder, "deploy"))
    .find(existsSync);
  if (source !== undefined) return source;
  throw new TriadError(
    "TRIAD_NOT_AVAILABLE",
    "this command needs the whole package `triad`, and not only @triad/cli",
  );
}

function renderFile(path: string, source: string, plan: DeploymentPlan): string {
  if (path.endsWith(".dockerignore")) return renderDockerignore(plan);
  let text = source
    .replaceAll(/(?:scripts\/bootstrap && \S+ )?deploy\/prepare\.ts/g, "npx triad generate")
    .replaceAll(/\bdeploy\//g, `${plan.out}/`)
    .replaceAll("triad:local", `${plan.name}:local`)
    .replaceAll(/(?<=namespace: |namespace `|kubectl -n )triad\b/g, plan.name);
  for (const [passage, replacement] of listEdits(path, plan)) {
    const isThere =
      typeof passage === "string" ? text.includes(passage) : text.search(passage) >= 0;
    if (!isThere) throw new TriadError("TRIAD_INTERNAL", `deploy/${path} lacks ${passage}`);
    text = text.replace(passage, () => replacement);
  }
  return text;
}

function listEdits(path: string, plan: DeploymentPlan): readonly Edit[] {
  const { project, name, out } = plan;
  const team = toImagePath(project, plan.team);
  const toRoot = relative(project.folder, project.root) || ".";
  const dockerfile = relative(project.root, join(project.folder, out, "docker/Dockerfile"));
  switch (path) {
    case "docker/Dockerfile":
      return [
        [":local .", `:local ${toRoot}`],
        [/^# The Node of the first stage.*^FROM debian\S+/ms, renderBuildStage(plan)],
        [
          /ln -s \/triad\/node_modules.*?\/entry/s,
          `ln -s ${toImagePath(project, `${out}/docker/entry`)}`,
        ],
        [
          "WORKDIR /var/lib/triad",
          `ENV NODE_ENV=production TRIAD_TEAM=${team} TRIAD_DRAIN=300s TRIAD_WORKER_PORT=7170\nWORKDIR ${toImagePath(project, ".")}`,
        ],
        // The hand-over is a flag of `start`, because the workers of a cluster use this image too.
        [
          'CMD ["--help"]',
          'CMD ["start", "--http", "7070", "--data-dir", "/var/lib/triad/data", "--hand-over", "2s"]',
        ],
      ];
    case "docker/entry":
      return [["node_modules/@triad/cli/bin/triad.js", plan.entry]];
    case "compose/compose.yaml":
      return [
        [/^name: triad$/m, `name: ${name}`],
        ["triad_c2", `${name}_c2`],
        [/context: .*Dockerfile/, `context: ${join("../..", toRoot)}, dockerfile: ${dockerfile}`],
        [/# For your own team.*OPENAI_API_KEY:-\}/s, `TRIAD_TEAM: ${team}`],
        // The application itself often has port 3000.
        [/(?<=Grafana: |127\.0\.0\.1:)3000/g, "3001"],
      ];
    case "kubernetes/cluster/kustomization.yaml":
      return [[/newName: triad/g, `newName: ${name}`]];
    case "kubernetes/cluster/namespace.yaml":
      return [["name: triad", `name: ${name}`]];
    case "kubernetes/cluster/workers.yaml":
      return [[/# For your own team.*?team\.ts/s, `- { name: TRIAD_TEAM, value: ${team}`]];
    case "systemd/triad.service":
      return listUnitEdits(plan);
    default:
      return [];
  }
}

function listUnitEdits({ project, name, entry, team }: DeploymentPlan): readonly Edit[] {
  const escapePercent = (text: string): string => text.replaceAll("%", "%%");
  const node = escapePercent(JSON.stringify(process.execPath));
  return [
    [/(?<=^Description=).*/m, `Triad for ${project.name}`],
    [/(?<=^User=).*/m, userInfo().username],
    [/(?<=StateDirectory=|=\/var\/lib\/)triad/g, name],
    [/\/opt\/triad/g, escapePercent(project.folder)],
    [/(?<=^ExecStart=).*/m, `${node} ${entry} start ${team}`],
  ];
}
