/**
 * The commands that control access: `triad keys` for API keys, `triad spaces` for tenants and their
 * limits, and `triad audit` for the audit log.
 */
import type { DeedView, KeyRequest, SpaceView } from "@triad/client";
import { duration, KEY_RIGHTS, TriadError, usd } from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../connection/connect.ts";
import { type Parsed, parseAgeMs, parseIntegerInRange } from "../settings/values.ts";
import { EXIT } from "../terminal/exit-code.ts";
import { data, json, note, table } from "../terminal/output.ts";

type Flags = ClusterFlags & { readonly json?: boolean };

interface CreateFlags extends Flags {
  readonly can: string;
  readonly space?: string;
  readonly expires?: string;
}

function unwrapFlag<T>(flag: string, parsed: Parsed<T>): T {
  if (parsed.ok) return parsed.value;
  throw new TriadError("TRIAD_USAGE", `${flag} ${parsed.problem}`);
}

function parsePermissions(list: string): KeyRequest["can"] {
  const wanted = list.split(",").map((word) => word.trim());
  const unknown = wanted.find((word) => !(KEY_RIGHTS as readonly string[]).includes(word));
  if (unknown !== undefined)
    throw new TriadError(
      "TRIAD_USAGE",
      `--can must be one of ${KEY_RIGHTS.join(", ")}, not "${unknown}"`,
    );
  return KEY_RIGHTS.filter((right) => wanted.includes(right));
}

/** The secret alone goes to stdout, so that scripts can store it. */
export async function runKeysCreate(name: string, flags: CreateFlags): Promise<number> {
  const { space, expires } = flags;
  const request = {
    name,
    can: parsePermissions(flags.can),
    ...(space === undefined ? {} : { space }),
    ...(expires === undefined ? {} : { lifetimeMs: unwrapFlag("--expires", parseAgeMs(expires)) }),
  };
  const client = await connectCluster(flags);
  const added = await client.addKey(request);
  if (flags.json === true) json(added);
  else {
    note(`The secret of ${added.key}. It can't be shown again:`);
    data(added.secret);
    if (added.expiresAt !== undefined)
      note(
        `It expires at ${added.expiresAt}. No key lasts longer than the key or the sign-in that made it.`,
      );
  }
  if ((await client.me()).who === "unchecked")
    note(
      "This cluster has no TRIAD_API_TOKEN, so everybody on its machine may do everything without a key.",
    );
  return EXIT.done;
}

export async function runKeysList(flags: Flags): Promise<number> {
  const keys = await (await connectCluster(flags)).keys();
  if (flags.json === true) json({ keys });
  else if (keys.length === 0) data("there are no keys");
  else
    data(
      table(
        ["KEY", "CAN", "ADDED", "EXPIRES", "MADE BY"],
        keys.map((key) => [
          key.key,
          [...(key.chat ? ["chat"] : []), ...(key.signal ? ["signal"] : []), ...key.can].join(" "),
          key.addedAt,
          key.expiresAt ?? "never",
          key.madeBy ?? "unknown",
        ]),
      ),
    );
  return EXIT.done;
}

export async function runKeysRevoke(names: readonly string[], flags: Flags): Promise<number> {
  const client = await connectCluster(flags);
  for (const name of names) {
    await client.removeKey(name);
    if (flags.json !== true) data(`${name} is revoked`);
  }
  if (flags.json === true) json({ keys: names });
  return EXIT.done;
}

const formatLimit = (
  limit: number | undefined,
  format: (value: number) => string = String,
): string => (limit === undefined ? "" : ` of ${format(limit)}`);

const formatTenantRow = ({
  space,
  tasks,
  usdThisMonth,
  limits,
  waiting = 0,
  steps = 0,
  queued = 0,
  queuedSince,
}: SpaceView): readonly string[] => [
  space,
  `${tasks}${formatLimit(limits.tasks)}`,
  limits.tasksPerMinute === undefined ? "" : `${limits.tasksPerMinute}`,
  `${usd(usdThisMonth)}${formatLimit(limits.usdPerMonth, usd)}`,
  `${tasks - waiting}${formatLimit(limits.activeTasks)}`,
  `${steps}${formatLimit(limits.steps)}`,
  `${queued}`,
  queuedSince === undefined ? "" : duration(Math.max(0, Date.now() - Date.parse(queuedSince))),
];

const SPACE_COLUMNS = [
  "SPACE",
  "TASKS",
  "NEW A MINUTE",
  "THIS MONTH",
  "ACTIVE",
  "STEPS",
  "QUEUED",
  "OLDEST WAIT",
];

export async function runSpacesList(flags: Flags): Promise<number> {
  const spaces = await (await connectCluster(flags)).spaces();
  if (flags.json === true) json({ spaces });
  else if (spaces.length === 0) data("no tenant has had tasks or limits");
  else data(table(SPACE_COLUMNS, spaces.map(formatTenantRow)));
  return EXIT.done;
}

interface LimitFlags extends Flags {
  readonly tasks?: string;
  readonly activeTasks?: string;
  readonly steps?: string;
  readonly tasksPerMinute?: string;
  readonly fileMib?: string;
  readonly usdPerMonth?: string;
}

const parseCount =
  (max: number) =>
  (word: string): Parsed<number> =>
    parseIntegerInRange(word, 0, max);

function parseUsd(word: string): Parsed<number> {
  return word.trim() !== "" && Number.isFinite(Number(word)) && Number(word) >= 0
    ? { ok: true, value: Number(word) }
    : { ok: false, problem: `must be an amount such as 50, not "${word}"` };
}

const LIMIT_FLAGS = [
  ["tasks", "--tasks", parseCount(65_536)],
  ["activeTasks", "--active-tasks", parseCount(65_536)],
  ["steps", "--steps", parseCount(65_536)],
  ["tasksPerMinute", "--tasks-per-minute", parseCount(1_000_000)],
  ["fileMib", "--file-mib", parseCount(1_000_000_000)],
  ["usdPerMonth", "--usd-per-month", parseUsd],
] as const;

export async function runSpacesLimit(name: string, flags: LimitFlags): Promise<number> {
  const changes: Record<string, number | undefined> = {};
  for (const [limit, flag, parse] of LIMIT_FLAGS) {
    const word = flags[limit];
    if (word !== undefined)
      changes[limit] = word === "none" ? undefined : unwrapFlag(flag, parse(word));
  }
  const client = await connectCluster(flags);
  // The request sets all limits, so it must repeat those that stay.
  const before = (await client.spaces()).find(({ space }) => space === name);
  const space = await client.limitSpace(name, { ...before?.limits, ...changes });
  if (flags.json === true) json(space);
  else data(table(SPACE_COLUMNS, [formatTenantRow(space)]));
  return EXIT.done;
}

/** The secret alone goes to stdout, so that scripts can store it. */
export async function runSpacesWebhook(
  name: string,
  url: string | undefined,
  flags: Flags & { readonly remove?: boolean },
): Promise<number> {
  if ((url === undefined) !== (flags.remove === true))
    throw new TriadError("TRIAD_USAGE", "give either an address or --remove");
  const client = await connectCluster(flags);
  const webhook = await (url === undefined
    ? client.removeSpaceWebhook(name)
    : client.setSpaceWebhook(name, { url }));
  if (flags.json === true) json(webhook);
  else if ("secret" in webhook) {
    note(`The webhooks of ${name} go to ${webhook.url}. Their secret can't be shown again:`);
    data(webhook.secret);
  } else data(`${name} has no address of its own`);
  return EXIT.done;
}

const AUDIT_ACTIONS: Readonly<Record<string, string>> = {
  RegisterTeam: "deployed a version",
  SetVariant: "stopped or started a variant of",
  ShareVersion: "shared the tasks with a version",
  DrainWorker: "drained a worker",
  EffectResolved: "answered",
  EndTask: "cancelled",
  FreeKey: "freed an idempotency key of",
  RetryTask: "retried",
  AddSchedule: "added a schedule",
  RemoveSchedule: "removed a schedule",
  AddKey: "made a key",
  RemoveKey: "revoked a key",
  LimitSpace: "limited a tenant",
  SetSpaceWebhook: "changed the webhook of a tenant",
  ForgetConversation: "deleted a conversation",
  SetUserFacts: "corrected the facts of a user",
  SendSignal: "sent a signal",
  RemoveSignals: "deleted the signals of a name",
  ForgetUploads: "deleted the uploads of a user",
  ForgetUser: "deleted the memory of a user",
  NoteExport: "exported",
  TryStep: "tried an internal agent in",
  TryInstructions: "tried other instructions in",
  RemoveChats: "removed old",
  NoteBackup: "downloaded a backup",
};

const auditEntryCells = ({ at, who, did, on }: DeedView): readonly string[] => [
  at,
  who,
  AUDIT_ACTIONS[did] ?? did,
  on,
];

export async function runAudit(flags: Flags & { readonly all?: boolean }): Promise<number> {
  const client = await connectCluster(flags);
  const entries = [...(await client.auditLog())];
  for (let oldest = entries.at(-1); flags.all === true && oldest !== undefined; ) {
    const earlier = await client.auditLog({ before: oldest.n });
    entries.push(...earlier);
    oldest = earlier.at(-1);
  }
  if (flags.json === true) json({ deeds: entries });
  else if (entries.length === 0) data("the audit log is empty");
  else data(table(["WHEN", "WHO", "DID", "WHAT"], entries.map(auditEntryCells)));
  return EXIT.done;
}
