/**
 * What the tests of outages share: a cluster, and its nats-server with a password and a short write
 * deadline.
 */
import type { NatsServer, TestCluster } from "@triad/testkit";

export interface OutageTests {
  readonly cluster: TestCluster;
  readonly server: NatsServer;
}

const USER = "triad";
export const PASSWORD = "first-of-all-passwords";

/** @param publish the subjects that clients may publish on, in the syntax of nats-server */
export function configOf({ password = PASSWORD, publish = '">"' } = {}): string {
  return `write_deadline: "200ms"
max_pending: 8MB
authorization { users = [{ user: "${USER}", password: "${password}", permissions = { publish = ${publish}, subscribe = ">" } }] }`;
}

export const urlOf = (server: NatsServer): string =>
  server.url.replace("://", `://${USER}:${PASSWORD}@`);
