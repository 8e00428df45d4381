/**
 * The credentials of the nats-server that `up` starts. Anyone who may publish there can act as a
 * coordinator, and the API token protects HTTP only. So each role has its own password and
 * permissions.
 */
import { randomBytes } from "node:crypto";
import { NATS_ROLES, type NatsRole, natsPermissions } from "@triad/protocol/words";

export type NatsPasswords = Readonly<Record<NatsRole, string>>;

const SECRET_BYTES = 32;

/**
 * Starts with a letter, because nats-server would read some purely hexadecimal values as numbers.
 */
export const mintSecret = (): string => `k${randomBytes(SECRET_BYTES).toString("hex")}`;

export const mintPasswords = (): NatsPasswords => ({
  coordinator: mintSecret(),
  worker: mintSecret(),
  client: mintSecret(),
  owner: mintSecret(),
});

export const natsUrlOf = (
  port: number,
  role: NatsRole,
  passwords: NatsPasswords | undefined,
): string =>
  `nats://${passwords === undefined ? "" : `${role}:${passwords[role]}@`}127.0.0.1:${port}`;

/** The nats-server's configuration, with each role's password and permissions. */
export function natsConfig(cluster: string, passwords: NatsPasswords): string {
  const permissions = natsPermissions(cluster);
  const users = NATS_ROLES.map((role) => {
    const { publish, subscribe: allow, denied: deny = [] } = permissions[role];
    return {
      user: role,
      password: passwords[role],
      permissions: { publish, subscribe: { allow, deny } },
    };
  });
  return `authorization: ${JSON.stringify({ users }, undefined, 1)}\n`;
}
