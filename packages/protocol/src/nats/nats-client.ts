/** The calls of the NATS client. Only `connectNats` imports this, when it is first called. */
import {
  AuthorizationError,
  type ConnectionOptions,
  connect,
  type NatsConnection,
  UserAuthenticationExpiredError,
} from "@nats-io/transport-node";
import { TriadError } from "../errors.ts";
import { tlsProblem } from "./nats-address.ts";

export { credsAuthenticator } from "@nats-io/transport-node";

/** @param shown the servers, as errors name them */
export async function connectOnce(
  shown: string,
  options: ConnectionOptions,
): Promise<NatsConnection> {
  try {
    return await connect(options);
  } catch (cause) {
    if (cause instanceof AuthorizationError || cause instanceof UserAuthenticationExpiredError)
      throw new TriadError(
        "TRIAD_NATS_UNAUTHORIZED",
        `the nats-server at ${shown} refused the credentials`,
        undefined,
        { cause },
      );
    const why = tlsProblem(shown, cause) ?? `no nats-server answers at ${shown}`;
    throw new TriadError("TRIAD_NATS_UNREACHABLE", why, undefined, { cause });
  }
}
