/**
 * Adds a local cluster's credentials to the address of its nats-server, for commands that got only
 * the address.
 *
 * A1: an address with its own credentials stays as it is. The exception is the owner's address of
 * this same server.
 */
import { type NatsRole, parseNatsAddress, TriadError } from "@triad/protocol/words";
import { ClusterFiles } from "../cluster/cluster-files.ts";
import { readConfigFile, resolveSettings } from "../settings/configuration.ts";
import { dataDir, isLoopback } from "../settings/settings.ts";
import { natsUrlOf } from "./nats-access.ts";

/**
 * The address with the role's credentials, if it is the address of the nats-server that belongs to
 * the cluster in `folder` (A1).
 * @param folder absent: the data directory from the settings
 */
export async function withOwnCredentials(
  address: string,
  role: NatsRole,
  folder?: string,
): Promise<string> {
  const { servers, user, token, tls } = parseNatsAddress(address);
  const [server = "", ...others] = servers;
  const [host = "", port] = server.split(/:(?=\d+$)/);
  if (
    (user !== undefined && user !== "owner") ||
    token !== undefined ||
    tls !== undefined ||
    others.length > 0 ||
    !isLoopback(host)
  )
    return address;
  const layers = { flags: {}, env: process.env, file: await readConfigFile(process.cwd()) };
  const files = new ClusterFiles(folder ?? resolveSettings({ dataDir }, layers).dataDir);
  try {
    const { port: localPort, passwords } = files.readNats();
    // `up --json` prints the address with the owner's credentials.
    const isLocalServer =
      localPort === Number(port) &&
      (user === undefined || address === natsUrlOf(localPort, "owner", passwords));
    return isLocalServer ? natsUrlOf(localPort, role, passwords) : address;
  } catch (cause) {
    // The file belongs to another user, and so do the credentials.
    if (cause instanceof Error && "code" in cause && cause.code === "EACCES") {
      const message = `${files.natsFile} has the credentials of the nats-server at ${server}, but belongs to another user; run this command as that user`;
      throw new TriadError("TRIAD_NATS_UNAUTHORIZED", message, undefined, { cause });
    }
    throw cause;
  }
}
