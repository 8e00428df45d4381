/**
 * `triad generate`: writes the files that deploy this project's team, and their secrets. It never
 * overwrites a file, and says which ones differ from what it would write.
 */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { messageOf, TriadError } from "@triad/protocol/words";
import { type DeploymentPlan, planDeployment } from "../../deployment/deployment-plan.ts";
import { listOutsideTarballs } from "../../deployment/image.ts";
import { renderFiles, type Target } from "../../deployment/render-files.ts";
import { prepareCompose, prepareKubernetes, prepareOneProcess } from "../../deployment/secrets.ts";
import { makeFolder } from "../../files/make-folder.ts";
import { readConfigFile, resolveSettings } from "../../settings/configuration.ts";
import * as settings from "../../settings/settings.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, note } from "../../terminal/output.ts";

export async function runGenerate(
  target: Target,
  named: string | undefined,
  { out = "deploy" }: { readonly out?: string },
): Promise<number> {
  const layers = { flags: { team: named }, env: process.env, file: await readConfigFile(".") };
  const { team } = resolveSettings({ team: settings.team }, layers);
  const plan = planDeployment(process.cwd(), team, out);
  const files = new Map<string, string | Buffer>(renderFiles(target, plan));
  files.set(`${target}/.gitignore`, "secrets/\n.env\n");
  if (target !== "systemd")
    for (const path of listOutsideTarballs(plan.project))
      files.set(`docker/${basename(path)}`, readFileSync(path));
  const secrets = join(out, target, target === "kubernetes" ? "cluster/secrets" : "secrets");
  try {
    for (const [path, content] of files) writeIfMissing(join(out, path), Buffer.from(content));
    if (target === "compose") prepareCompose(dirname(secrets));
    else if (target === "kubernetes") prepareKubernetes(secrets, plan.name);
    else prepareOneProcess(secrets);
  } catch (cause) {
    throw new TriadError("TRIAD_USAGE", `${out} can't be written: ${messageOf(cause)}`, undefined, {
      cause,
    });
  }
  if (target === "systemd") warnOfUnit();
  data(`\nPut your team's variables into ${secrets}/team.env. Then:`);
  for (const command of listNextCommands(target, plan, secrets)) data(`  ${command}`);
  return EXIT.done;
}

/**
 * Warns if the systemd unit would run as root or with a Node in a cache. The unit uses the same
 * user and the same Node as this command.
 */
function warnOfUnit(): void {
  if (process.getuid?.() === 0)
    note(
      "warning: the unit runs your agents' code as root; generate it as another user, or change `User=`",
    );
  if (process.execPath.includes("/.cache/"))
    note(
      `warning: the unit's Node is ${process.execPath}, and a cache may be emptied; install Node elsewhere, and change \`ExecStart=\``,
    );
}

function writeIfMissing(file: string, content: Buffer): void {
  if (existsSync(file)) {
    const remark = readFileSync(file).equals(content)
      ? ""
      : ", but it differs; remove it to get a new one";
    data(`${file}: kept${remark}`);
    return;
  }
  makeFolder(dirname(file));
  writeFileSync(file, content, { flag: "wx", mode: basename(file) === "entry" ? 0o755 : 0o644 });
  data(`${file}: written`);
}

function listNextCommands(
  target: Target,
  { project, name, out }: DeploymentPlan,
  secrets: string,
): readonly string[] {
  const context = relative(project.folder, project.root) || ".";
  const build = `docker build -f ${out}/docker/Dockerfile -t ${name}:local ${context}`;
  switch (target) {
    case "docker":
      return [
        build,
        "docker run --detach --restart unless-stopped --stop-timeout 315 \\",
        `  -p 127.0.0.1:7070:7070 -p 127.0.0.1:7170:7170 -v ${name}:/var/lib/triad \\`,
        `  --env-file ${secrets}/triad.env --env-file ${secrets}/team.env ${name}:local`,
      ];
    case "compose":
      return [
        `cd ${out}/compose`,
        "TRIAD_BOOTSTRAP=1 docker compose up --build --detach --wait   # only the first time",
        "docker compose up --detach --wait",
      ];
    case "kubernetes":
      return [
        build,
        `# push the image, and name it in ${out}/kubernetes/cluster/kustomization.yaml`,
        `# name a storage class for uploads in ${out}/kubernetes/files/volume.yaml`,
        `kubectl apply -k ${out}/kubernetes/first-start   # only the first time`,
        `kubectl -n ${name} rollout status statefulset/triad-coordinator`,
        `kubectl apply -k ${out}/kubernetes/cluster`,
        `kubectl apply -k ${out}/kubernetes/monitoring`,
      ];
    case "systemd":
      return [
        `sudo cp ${out}/systemd/${name}.service /etc/systemd/system/`,
        `sudo systemctl enable --now ${name}`,
      ];
  }
}
