/**
 * Ids of tasks, conversations and messages. They are made from random bytes, opaque to users, and
 * safe in NATS subjects, URL paths and log lines. The random source is passed in, so that ids can
 * be reproduced.
 */
import { ID_LENGTH_MAX, NAME_LENGTH_MAX, SPACE_LENGTH_MAX } from "../limits.ts";

const ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz";
/** 5 bits per character, 130 bits in total. */
const ID_CHARACTERS = 26;

export type IdKind =
  | "task"
  | "conversation"
  | "request"
  | "boot"
  | "node"
  | "cluster"
  | "schedule"
  | "secret";

const PREFIX: Record<IdKind, string> = {
  task: "t",
  conversation: "c",
  request: "r",
  boot: "b",
  node: "n",
  cluster: "triad",
  schedule: "s",
  secret: "key",
};

/**
 * Creates an id of the form `t-…`. `randomBytes` must return at least `count` unpredictable bytes.
 */
export function mintId(kind: IdKind, randomBytes: (count: number) => Uint8Array): string {
  const bytes = randomBytes(ID_CHARACTERS);
  let id = `${PREFIX[kind]}-`;
  for (let i = 0; i < ID_CHARACTERS; i++) id += ALPHABET[(bytes[i] ?? 0) & 31];
  return id;
}

const NAME = /^[A-Za-z0-9][A-Za-z0-9._:~-]*$/;
const TOKEN = /^[A-Za-z0-9][A-Za-z0-9_-]*$/;
/** A name with `@`, such as an e-mail address. */
const ADDRESS = /^[A-Za-z0-9][A-Za-z0-9._:~+-]*(?:@[A-Za-z0-9][A-Za-z0-9._:~-]*)+$/;

/**
 * Valid as an id of a task or a conversation: printable, without separators of paths or subjects.
 * Clients may choose the ids of conversations. An id that belongs to a tenant (`space`) ends with
 * `@` and the tenant's name. The name before that may have `@` too: `ada@example.com@acme`.
 */
export function isId(text: string): boolean {
  const name = nameIn(text);
  return name.length <= ID_LENGTH_MAX && (NAME.test(name) || ADDRESS.test(name));
}

export function isSpace(text: string): boolean {
  return text.length <= SPACE_LENGTH_MAX && isToken(text);
}

/**
 * Returns the tenant of an id, or an empty text. A tenant's name has no dot, so `ada@example.com`
 * has no tenant.
 */
export function spaceOf(id: string): string {
  if (!id.includes("@")) return "";
  const last = id.slice(id.lastIndexOf("@") + 1);
  return isSpace(last) ? last : "";
}

/** The id without its tenant. */
export function nameIn(id: string): string {
  const { length } = spaceOf(id);
  return length === 0 ? id : id.slice(0, -length - 1);
}

/** Returns the id for a name within a tenant. An empty `space` means no tenant. */
export function idIn(space: string, name: string): string {
  return space === "" ? name : `${name}@${space}`;
}

/** Valid as a part of a NATS subject (cluster, worker, node, agent): no dots, no wildcards. */
export function isToken(text: string): boolean {
  return text.length > 0 && text.length <= NAME_LENGTH_MAX && TOKEN.test(text);
}

/**
 * What the secrets of keys begin with, so that people and scanners of source code recognise them.
 */
export const KEY_PREFIX = "triad_";
