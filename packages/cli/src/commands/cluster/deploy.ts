/** `triad deploy`: deploys another version of the team without downtime. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { getDefaults, TriadError } from "@triad/protocol";
import { checkTeamWithDefaults } from "../../cluster/check-team.ts";
import { ClusterFiles } from "../../cluster/cluster-files.ts";
import {
  type Deploying,
  deploy,
  findSupervisor,
  removeNext,
  supervisorOf,
} from "../../cluster/deployment.ts";
import {
  type KeptVersion,
  keepCode,
  noteLeft,
  noteWanted,
  versionBefore,
} from "../../cluster/kept-versions.ts";
import { type ClusterPlan, readPlan } from "../../cluster/plan.ts";
import { takeUpLock } from "../../cluster/up-lock.ts";
import { connectCluster } from "../../connection/connect.ts";
import { checkBeforeDeploying, runCheck } from "../../deploy-check/check-command.ts";
import type { CheckReport } from "../../deploy-check/check-report.ts";
import { readConfigFile, resolveSettings } from "../../settings/configuration.ts";
import * as settings from "../../settings/settings.ts";
import { parsePart } from "../../settings/values.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, note } from "../../terminal/output.ts";
import { withProgress } from "../../terminal/progress.ts";
import { showVersions } from "./versions.ts";

const NAMES_SHOWN = 20;

export interface DeployFlags {
  readonly dataDir?: string;
  readonly share?: string;
  readonly skipModelCheck?: boolean;
  readonly back?: boolean;
  readonly check?: boolean;
  readonly url?: string;
  readonly json?: boolean;
}

export async function runDeploy(word: string | undefined, flags: DeployFlags): Promise<number> {
  const share = flags.share === undefined ? undefined : parsePart(flags.share);
  if (share?.ok === false) throw new TriadError("TRIAD_USAGE", `--share ${share.problem}`);
  checkCombination(word, flags);
  const layers = {
    flags: { dataDir: flags.dataDir, team: word, skipModelCheck: flags.skipModelCheck },
    env: process.env,
    file: await readConfigFile(process.cwd()),
  };
  const found = resolveSettings(
    { dataDir: settings.dataDir, team: settings.team, skipModelCheck: settings.skipModelCheck },
    layers,
  );
  const files = new ClusterFiles(found.dataDir);
  const named = word === undefined ? undefined : found.team;
  if (flags.check === true) {
    // Only `triad up` records its team file, and --url may name another cluster.
    const isUp = flags.url === undefined && findSupervisor(files) !== undefined;
    const team = isUp ? chooseTeamFile(readPlan(files), named) : (found.team ?? resolve("team.ts"));
    return runCheck(requireFile(team), files, flags);
  }

  const { variables } = supervisorOf(files);
  using _lock = takeUpLock(files.lockFile);
  const client = await connectCluster({ dataDir: files.dataDir });
  const part = share?.value;
  const plan = readPlan(files);
  // A share without a file applies to the version that is being tried.
  const tried = named === undefined && part !== undefined ? plan.next : undefined;
  let check: CheckReport | undefined;
  if (flags.back === true) {
    await withProgress("returning to the previous version", (say) =>
      goBack({ files, client, say }),
    );
  } else if (tried !== undefined && part !== undefined) {
    const next = { ...tried, workers: workersFor(plan, part), share: part };
    await withProgress("deploying", (say) => deploy({ files, client, say }, next));
  } else {
    const { kept, defaults } = await checkTeamWithDefaults(
      requireFile(chooseTeamFile(plan, named)),
      variables,
    );
    if (getDefaults({ defaults }).verifiesDeployments && kept.version !== plan.teamVersion)
      check = await checkBeforeDeploying(kept.team, files);
    await withProgress("deploying", (say) =>
      bring({ files, client, say }, kept, part ?? 1, found.skipModelCheck),
    );
  }
  const versions = await client.versions();
  const { warning, untestedAgents } = versions.find(({ current }) => current) ?? {};
  if (warning !== undefined) note(`warning: ${warning}`);
  if (untestedAgents !== undefined) note(describeUntested(untestedAgents));
  if (flags.json === true) json({ versions, check });
  else data(showVersions(versions));
  return EXIT.done;
}

function checkCombination(
  word: string | undefined,
  { back, check, share, url }: DeployFlags,
): void {
  if (back === true && (word !== undefined || share !== undefined))
    throw new TriadError("TRIAD_USAGE", "--back can't be combined with a team file or --share");
  if (check === true && (back === true || share !== undefined))
    throw new TriadError(
      "TRIAD_USAGE",
      "--check deploys nothing, so it can't be combined with --back or --share",
    );
  if (check !== true && url !== undefined)
    throw new TriadError(
      "TRIAD_USAGE",
      "--url requires --check; a deployment needs the data directory of `triad up`",
    );
}

const chooseTeamFile = (plan: ClusterPlan, named: string | undefined): string =>
  named ?? plan.next?.team ?? plan.team;

function requireFile(file: string): string {
  if (existsSync(file)) return file;
  throw new TriadError("TRIAD_TEAM_NOT_FOUND", `there is no team file ${file}`);
}

function describeUntested(agents: readonly string[]): string {
  const names = agents.slice(0, NAMES_SHOWN).join(", ");
  const more = agents.length > NAMES_SHOWN ? ` and ${agents.length - NAMES_SHOWN} more` : "";
  return `these agents have not run in this version yet: ${names}${more}. If they fail, run \`triad deploy --back\``;
}

async function bring(
  deploying: Deploying,
  kept: KeptVersion,
  share: number,
  skipModelCheck: boolean,
): Promise<void> {
  const { files } = deploying;
  const plan = readPlan(files);
  keepCode(files, kept);
  if (kept.version === plan.teamVersion) {
    await removeNext(deploying, plan);
    note(`version ${kept.version} of the team is already running`);
    return;
  }
  await deploy(deploying, { ...nextOf(plan, kept, share), skipModelCheck });
  noteWanted(files, kept.version);
}

async function goBack(deploying: Deploying): Promise<void> {
  const { files } = deploying;
  const plan = readPlan(files);
  const left = plan.next?.version ?? plan.teamVersion;
  if (plan.next !== undefined) await removeNext(deploying, plan);
  else {
    const before =
      plan.teamVersion === undefined ? undefined : versionBefore(files, plan.teamVersion);
    if (before === undefined)
      throw new TriadError(
        "TRIAD_VERSION_NOT_FOUND",
        `${files.dataDir} has no earlier version of the team to return to`,
      );
    await deploy(deploying, nextOf(plan, before, 1));
  }
  if (left !== undefined) noteLeft(files, left);
}

const nextOf = (plan: ClusterPlan, { team, version }: KeptVersion, share: number) => ({
  team,
  version,
  share,
  workers: workersFor(plan, share),
});

/** The share's part of the workers, but at least one. */
const workersFor = ({ workers }: ClusterPlan, share: number): number =>
  Math.max(1, Math.round(workers * share));
