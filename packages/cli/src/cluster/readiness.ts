/**
 * Queries a cluster from outside. Each function asks once and never retries; callers poll while a
 * cluster starts or stops.
 */

import { existsSync } from "node:fs";
import { text } from "node:stream/consumers";
import type { ClusterMembersView, ClusterView, VersionView } from "@triad/client";
import { lightGet } from "../connection/light-get.ts";
import type { ClusterFiles } from "./cluster-files.ts";

/** A coordinator that does not answer within this time counts as not up. The caller asks again. */
const LOOK_MS = 2_000;
/** A busy leader may take up to 8 s for a change. */
const POST_MS = 10_000;

interface HttpResponse {
  readonly status: number | undefined;
  readonly body: string;
}

async function look(url: string, token: string | undefined): Promise<HttpResponse | undefined> {
  try {
    const response = await lightGet(url, token, AbortSignal.timeout(LOOK_MS));
    return { status: response.statusCode, body: await text(response) };
  } catch {
    return undefined; // not up yet, or the connection broke in the middle of the answer
  }
}

/** True if the coordinator knows a leader and has applied the leader's state. */
export async function coordinatorReady(base: string, token: string | undefined): Promise<boolean> {
  return (await look(`${base}/readyz`, token))?.status === 200;
}

export type CoordinatorStage = "silent" | "leaderless" | "applying" | "ready";

/** How far a coordinator has come in its start. */
export async function readStage(
  base: string,
  token: string | undefined,
): Promise<CoordinatorStage> {
  const response = await look(`${base}/readyz`, token);
  if (response === undefined) return "silent";
  if (response.status === 200) return "ready";
  return (await clusterView(base, token))?.leader ? "applying" : "leaderless";
}

export const clusterView = (
  base: string,
  token: string | undefined,
): Promise<ClusterView | undefined> => ask(`${base}/v1/cluster`, token);

export async function versionViews(
  base: string,
  token: string | undefined,
): Promise<readonly VersionView[] | undefined> {
  return (await ask<{ versions: readonly VersionView[] }>(`${base}/v1/versions`, token))?.versions;
}

/** The leader answers this, whichever coordinator is asked. */
export const membersView = (
  base: string,
  token: string | undefined,
): Promise<ClusterMembersView | undefined> => ask(`${base}/v1/coordinators`, token);

/** Asks for a higher feature level. The caller sees in the cluster's view whether it rose. */
export async function askToRaise(base: string, token: string | undefined): Promise<void> {
  await post(`${base}/v1/cluster/level`, token);
}

/** True if the cluster has accepted it. */
export const askToDrain = (
  base: string,
  token: string | undefined,
  worker: string,
): Promise<boolean> => post(`${base}/v1/workers/${worker}/drain`, token);

async function post(url: string, token: string | undefined): Promise<boolean> {
  const headers = {
    "content-type": "application/json",
    ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
  };
  try {
    const response = await fetch(url, {
      method: "POST",
      headers,
      body: "{}",
      signal: AbortSignal.timeout(POST_MS),
    });
    await response.text();
    return response.ok;
  } catch {
    return false; // no answer in time, as for any other question here
  }
}

async function ask<T>(url: string, token: string | undefined): Promise<T | undefined> {
  const answer = await look(url, token);
  if (answer?.status !== 200) return undefined;
  try {
    return JSON.parse(answer.body) as T;
  } catch {
    return undefined; // another program answers at this port
  }
}

/**
 * Whether a coordinator on this machine makes or sends a snapshot, which may take hours. It removes
 * its copy when no peer has used it for a minute.
 */
export function isSendingSnapshot(
  files: ClusterFiles,
  coordinators: readonly { readonly id: string }[],
): boolean {
  return coordinators.some(({ id }) =>
    existsSync(`${files.storeFolder(id)}/snapshot.out/data.mdb`),
  );
}
