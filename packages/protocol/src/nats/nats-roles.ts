/**
 * Permissions on a cluster's nats-server. There is a role for coordinators, for workers and for
 * clients of the API, each with only the subjects that it needs. An `owner` started the cluster:
 * its programs are clients and may start workers.
 */
import { DISCOVER_SUBJECT, subjectsOf } from "./subjects.ts";

export const NATS_ROLES = ["coordinator", "worker", "client", "owner"] as const;
export type NatsRole = (typeof NATS_ROLES)[number];

interface NatsPermissions {
  readonly publish: readonly string[];
  readonly subscribe: readonly string[];
  /** Subjects that it may not read although `subscribe` covers them. */
  readonly denied?: readonly string[];
}

/** Subjects for replies. */
const INBOXES = "_INBOX.>";
/** The user of coordinators and of API clients in the configurations for containers. */
const CONTAINER_USER = "triad";

/** Where a user gets replies. Programs of the first two releases use "_INBOX" alone. */
export const inboxPrefix = (user: string | undefined): string =>
  user !== undefined && /^[\w-]{1,64}$/.test(user) ? `_INBOX.${user}` : "_INBOX";

/**
 * The reply subjects of all other roles, which `own` may not read. For example, a worker runs the
 * agents' code, which must not read the replies to clients.
 */
const repliesToOthers = (own: NatsRole): readonly string[] =>
  [...NATS_ROLES, CONTAINER_USER]
    .filter((user) => user !== own)
    .map((user) => `${inboxPrefix(user)}.>`);
/** Placeholder for any name, because the functions that build subjects reject wildcards. */
const ANY = "ANY";

/**
 * Coordinators may use all subjects of their cluster. Without `cluster`, the permissions cover
 * every cluster on the server.
 */
export function natsPermissions(cluster?: string): Readonly<Record<NatsRole, NatsPermissions>> {
  const subjects = subjectsOf(cluster ?? ANY);
  const all = (...names: readonly string[]): readonly string[] =>
    names.map((name) => name.replaceAll(ANY, "*"));
  const everything = [DISCOVER_SUBJECT, `triad.${cluster ?? "*"}.>`, INBOXES];
  const asWorker = all(
    subjects.propose(ANY),
    subjects.read(ANY),
    subjects.chunk(ANY),
    subjects.heartbeat(ANY),
    subjects.taskEvents(ANY),
  );
  const asClient = all(subjects.api(ANY));
  const toWorkers = [INBOXES, ...all(subjects.inbox(ANY))];
  return {
    coordinator: { publish: everything, subscribe: everything },
    worker: {
      publish: [DISCOVER_SUBJECT, ...asWorker],
      subscribe: toWorkers,
      denied: repliesToOthers("worker"),
    },
    client: {
      publish: [DISCOVER_SUBJECT, ...asClient],
      subscribe: [INBOXES],
      denied: repliesToOthers("client"),
    },
    owner: {
      publish: [DISCOVER_SUBJECT, ...asWorker, ...asClient],
      subscribe: toWorkers,
      denied: repliesToOthers("owner"),
    },
  };
}
