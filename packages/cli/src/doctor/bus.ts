/**
 * Checks the nats-server: the one that the user named, else the running cluster's, else the binary
 * that `up` would start.
 */
import { spawnSync } from "node:child_process";
import { limits, messageOf, TriadError } from "@triad/protocol/words";
import { type NatsInfo, probeOne, redactNatsUrl } from "../nats/nats-probe.ts";
import { findNatsServer } from "../nats/nats-server.ts";
import { apiToken } from "../settings/configuration.ts";
import { isLoopback } from "../settings/settings.ts";
import { type Finding, fail, ok, warn } from "./finding.ts";
import { judgeRoutes, reachedThrough } from "./nats-routes.ts";
import { compareVersions } from "./runtime.ts";

/** The oldest version that Triad was tested with (Debian 12). */
const TESTED_FROM = "2.9.10";
/** Limit for connecting, which takes several round trips. Each hop of a task also takes several. */
const CONNECT_MS_SLOW = 200;
const TRIES = 3;

/** `where` tells the reader whose address it is. */
export async function checkServers(addresses: string, where: string): Promise<Finding[]> {
  const servers = addresses.split(",").map((address) => address.trim());
  const findings = (
    await Promise.all(servers.map((address) => checkServer(address, addresses, where)))
  ).flat();
  if (servers.length === 1 || findings.some(({ status }) => status === "fail")) return findings;
  const partitionFinding = judgeRoutes(await reachedThrough(servers, addresses));
  return partitionFinding === undefined ? findings : [...findings, partitionFinding];
}

async function checkServer(
  address: string,
  allAddresses: string,
  where: string,
): Promise<Finding[]> {
  const shown = redactNatsUrl(address);
  try {
    let [info, rttMs] = await timeProbe(address, allAddresses);
    // Keeps the fastest of a few tries, because this process is busy while it starts.
    for (let more = 1; more < TRIES; more++) {
      const again = await timeProbe(address, allAddresses);
      if (again[1] < rttMs) [info, rttMs] = again;
    }
    return judgeServer(info, {
      shown,
      where,
      host: new URL(address).hostname,
      rttMs,
      hasToken: apiToken() !== undefined,
    });
  } catch (error) {
    const advice =
      error instanceof TriadError && error.code === "TRIAD_NATS_UNAUTHORIZED"
        ? "put the user and password, or the token, into the address: nats://user:password@host:4222"
        : "start it, or name another with --nats nats://host:4222 or TRIAD_NATS_URL";
    return [fail("nats", messageOf(error), advice, { url: shown })];
  }
}

async function timeProbe(address: string, allAddresses: string): Promise<[NatsInfo, number]> {
  const startedAt = performance.now();
  const info = await probeOne(address, allAddresses);
  return [info, performance.now() - startedAt];
}

export interface ServerFacts {
  /** The server's address without credentials. */
  readonly shown: string;
  readonly where: string;
  readonly host: string;
  /** Whether an API token is set. */
  readonly hasToken?: boolean;
  /** Time to connect, log in and ping once. */
  readonly rttMs: number;
}

export function judgeServer(
  info: NatsInfo,
  { shown, where, host, rttMs, hasToken }: ServerFacts,
): Finding[] {
  const values = { url: shown, ...info, connectMs: Math.round(rttMs * 10) / 10 };
  const serverLabel = `nats-server ${info.version} at ${shown} (${where})`;
  const problems: Finding[] = [];
  if (info.maxPayloadBytes < limits.FRAME_BYTES_MAX)
    problems.push(
      fail(
        "nats",
        `${serverLabel} accepts messages of up to ${info.maxPayloadBytes} bytes; Triad sends up to ${limits.FRAME_BYTES_MAX}`,
        "set max_payload: 1MB in its configuration",
        values,
      ),
    );
  if (compareVersions(info.version, TESTED_FROM) < 0)
    problems.push(
      warn(
        "nats",
        `${serverLabel} is older than ${TESTED_FROM}, the oldest tested version`,
        "install a newer one",
        values,
      ),
    );
  if (!info.authRequired && !isLoopback(host))
    problems.push(
      warn(
        "nats",
        `${serverLabel} requires no login and can be reached over the network`,
        "configure users or a token, and firewall its port: anyone who can reach it can run steps",
        values,
      ),
    );
  if (!info.authRequired && isLoopback(host) && hasToken)
    problems.push(
      warn(
        "nats",
        `${serverLabel} requires no login, so every user of this machine gets in without the API's token`,
        "configure users for it, or let `triad up` start a nats-server, which has them",
        values,
      ),
    );
  if (rttMs > CONNECT_MS_SLOW)
    problems.push(
      warn(
        "nats",
        `${serverLabel} took ${Math.round(rttMs)} ms to connect`,
        "run it near the coordinators and workers: every step sends several messages through it",
        values,
      ),
    );
  if (problems.length > 0) return problems;
  const auth = info.authRequired ? "credentials accepted" : "no login required, loopback only";
  return [
    ok(
      "nats",
      `${serverLabel}: max_payload ${info.maxPayloadBytes}, ${auth}, ${info.jetStream ? "JetStream on (not needed)" : "no JetStream (not needed)"}`,
      values,
    ),
  ];
}

const VERSION_MS = 5_000;

/** Checks the binary that `up` would start, while no server runs yet. */
export function checkBinary(): Finding {
  let file: string;
  try {
    file = findNatsServer();
  } catch {
    return fail(
      "nats",
      "no nats-server on PATH, and no address of a running one given",
      "Debian and Ubuntu: apt-get install nats-server; macOS: brew install nats-server; containers: the image nats:2; elsewhere: a binary from nats.io on PATH; or name a running one with --nats nats://host:4222 or TRIAD_NATS_URL",
    );
  }
  const result = spawnSync(file, ["--version"], { encoding: "utf8", timeout: VERSION_MS });
  const version = /v?(\d+\.\d+\.\d+\S*)/.exec(result.stdout ?? "")?.[1];
  if (version === undefined)
    return fail(
      "nats",
      `${file} does not run`,
      "install nats-server again, or name a running one with --nats",
    );
  const values = { file, version };
  if (compareVersions(version, TESTED_FROM) < 0)
    return warn(
      "nats",
      `nats-server ${version} (${file}) is older than ${TESTED_FROM}, the oldest tested version`,
      "install a newer one",
      values,
    );
  return ok("nats", `nats-server ${version} (${file}), which \`triad up\` starts`, values);
}
