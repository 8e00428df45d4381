/**
 * The requests that `triad backup` sends to a running cluster: it downloads the state and the
 * files, and pauses retention so that no file is deleted in the meantime.
 */
import type { FileSource } from "@triad/coordinator/backup";
import {
  describeProxyAnswer,
  errorFromBody,
  messageOf,
  readErrorPart,
  TriadError,
} from "@triad/protocol/words";
import { apiToken } from "../settings/configuration.ts";
import { note } from "../terminal/output.ts";

/** How often the pause is renewed. It lasts four times as long, so it survives an election. */
const PAUSE_RENEWAL_MS = 30_000;

/**
 * Returns the body from the first coordinator that delivers one. If none does, throws the last
 * error.
 */
async function fetchFromAnyCoordinator(
  urls: readonly string[],
  path: string,
  body?: object,
): Promise<ReadableStream<Uint8Array>> {
  const token = apiToken();
  const headers: Record<string, string> =
    token === undefined ? {} : { authorization: `Bearer ${token}` };
  const postInit = body && {
    method: "POST",
    headers: { ...headers, "content-type": "application/json" },
    body: JSON.stringify(body),
  };
  let lastError = new TriadError(
    "TRIAD_CLUSTER_UNREACHABLE",
    `no coordinator answers at ${urls.join(", ")}; start Triad with \`triad up\`, or back up the stopped cluster with --from DIR`,
  );
  for (const url of urls) {
    // Behind a proxy, the address may have a path of its own.
    const target = `${url.replace(/\/+$/, "")}${path}`;
    const response = await fetch(target, postInit ?? { headers }).catch(() => undefined);
    if (response === undefined) continue;
    if (response.ok && response.body !== null) {
      // Node cancels a body without a reader when its response is collected. The pipe is a reader.
      return response.body.pipeThrough(new TransformStream());
    }
    lastError = await readResponseError(response, url);
    if (!lastError.retryable) break;
  }
  throw lastError;
}

/**
 * Downloads the state. A coordinator may first have to catch up or finish deletions, so the request
 * is repeated for as long as the coordinator reports progress.
 */
export async function downloadBackup(
  urls: readonly string[],
  withFiles: boolean,
): Promise<AsyncIterable<Uint8Array>> {
  for (;;) {
    try {
      return wrapStreamError(
        await fetchFromAnyCoordinator(urls, withFiles ? "/v1/backup" : "/v1/backup?files=false"),
      );
    } catch (error) {
      if (!(error instanceof TriadError && "isProgressing" in Object(error.details))) throw error;
      note("waiting for the coordinator to catch up and finish its deletions");
    }
  }
}

async function* wrapStreamError(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    yield* body;
  } catch (cause) {
    const message = `the coordinator aborted the backup (${messageOf(cause)}); its log has the reason, such as a disk near its reserve`;
    throw new Error(message, { cause });
  }
}

async function readResponseError(response: Response, url: string): Promise<TriadError> {
  const error = readErrorPart(await response.text().catch(() => ""));
  return error === undefined
    ? new TriadError("TRIAD_BACKUP_FAILED", describeProxyAnswer(response.status, url))
    : errorFromBody(error);
}

export const filesOfCluster =
  (urls: readonly string[]): FileSource =>
  ({ id }) =>
    fetchFromAnyCoordinator(urls, `/v1/files/${encodeURIComponent(id)}`).catch((error: unknown) => {
      if (error instanceof TriadError && error.code === "TRIAD_FILE_NOT_FOUND") return undefined;
      throw error;
    });

/**
 * Keeps retention from removing files until the result is disposed of. If the pause fails, the
 * backup continues, and counts the files that it misses.
 */
export async function pauseRetention(urls: readonly string[]): Promise<Disposable> {
  let hasWarned = false;
  const pause = async (): Promise<void> => {
    try {
      await (await fetchFromAnyCoordinator(urls, "/v1/backup/pause-retention", {})).cancel();
    } catch (error) {
      if (!hasWarned)
        note(`warning: retention may remove files during the backup: ${messageOf(error)}`);
      hasWarned = true;
    }
  };
  await pause();
  const timer = setInterval(() => void pause(), PAUSE_RENEWAL_MS);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
