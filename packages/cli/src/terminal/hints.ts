/**
 * Formats `triad` commands that the user can paste. They select the cluster with the same flags as
 * the running command, such as `--url`.
 */
import { shellWord } from "@triad/protocol/words";
import type { ClusterFlags } from "../connection/connect.ts";

let clusterArguments = "";

/** Passwords in addresses are not repeated, because output ends up in logs. */
const withoutSecrets = (urls: string | undefined): string | undefined =>
  urls?.replaceAll(/(^|,)(\w+:\/\/)?[^,]*@/g, "$1$2");

export function nameClusterInHints({ url, nats, cluster, dataDir }: ClusterFlags): void {
  const flags = Object.entries({
    url: withoutSecrets(url),
    nats: withoutSecrets(nats),
    cluster,
    "data-dir": dataDir,
  });
  clusterArguments = flags
    .map(([flag, value]) => (value === undefined ? "" : ` --${flag} ${shellWord(value)}`))
    .join("");
}

export const hint = (commandLine: string): string => `triad ${commandLine}${clusterArguments}`;
