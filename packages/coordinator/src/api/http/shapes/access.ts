/**
 * The schemas of API keys, tenants (`space`) and the audit log (`Deed`). tasks.ts explains how the
 * schemas are used.
 */
import { isId, isSpace, KEY_RIGHTS, limits, RIGHTS, spaceLimitsSchema } from "@triad/protocol";
import { z } from "zod";
import { ID_RULE, tokenRule } from "../request-rules.ts";
import { optional, time, whole } from "./parts.ts";

const can = z.array(z.enum(RIGHTS)).max(RIGHTS.length);
const chat = optional(z.literal(true)).describe(
  "It has the permission `chat` too. `can` may then be empty.",
);
const signal = optional(z.literal(true)).describe("It has the permission `signal` too.");
const space = z
  .string()
  .refine(isSpace, `must consist of at most ${limits.SPACE_LENGTH_MAX} letters, digits, _ and -`)
  .meta(tokenRule(limits.SPACE_LENGTH_MAX));
const LIFETIME_MS_MAX = 100 * 365 * 86_400_000;

export const keyRequest = z.strictObject({
  name: z
    .string()
    .refine(
      (name) => isId(name) && !name.includes("@"),
      "must be a name: letters, digits and ._:~-",
    )
    .meta({
      ...ID_RULE,
      description: "What the key is for. The audit log shows it with everything that the key does.",
      examples: ["web"],
    }),
  can: z
    .array(z.enum(KEY_RIGHTS))
    .min(1)
    .max(KEY_RIGHTS.length)
    .describe("What the key allows. `operate` includes all others."),
  space: optional(space).describe(
    "The only tenant that the key may use. Default: all tenants, and data without a tenant.",
  ),
  lifetimeMs: optional(z.number().int().min(1).max(LIFETIME_MS_MAX)).describe(
    "The key expires after this time, and at the latest with the key or the sign-in that makes it.",
  ),
});

export const accessKeyView = z
  .object({
    key: z.string().describe("Its name, with `@` and its tenant if it has one."),
    can,
    chat,
    signal,
    space: optional(z.string()),
    addedAt: time,
    expiresAt: optional(time),
    madeBy: optional(z.string()).describe(
      "`owner`, the name of a key, or a person. An old key may lack it.",
    ),
  })
  .meta({ id: "Key" });

export const newKeyView = z
  .object({
    ...accessKeyView.shape,
    secret: z.string().describe("Send it as `Authorization: Bearer …`. It is shown only now."),
  })
  .meta({ id: "NewKey" });

export const spaceWebhookRequest = z.strictObject({
  url: z
    .url({ protocol: /^https?$/ })
    .max(limits.WEBHOOK_URL_LENGTH_MAX)
    .describe("Gets the webhooks of this tenant. It may have a user and a password."),
  secret: optional(
    z
      .string()
      .regex(
        /^whsec_[A-Za-z0-9+/]{32,86}={0,2}$/,
        "must be `whsec_` and 24 to 64 random bytes in base64",
      ),
  ).describe("By default, a new one is made. The one before signs too, for 24 hours."),
});

export const spaceWebhookView = z
  .object({
    space: z.string(),
    url: z.string().describe("Without user and password."),
    secret: z.string().describe("It is shown only now."),
  })
  .meta({ id: "SpaceWebhook" });

export const spaceView = z
  .object({
    space: z.string(),
    limits: z.object(spaceLimitsSchema.shape),
    tasks: whole.describe("Unfinished tasks now."),
    usdThisMonth: z.number().describe("Cost of its calls of models in this calendar month (UTC)."),
    waiting: optional(whole).describe(
      "How many of `tasks` wait for a person. They don't count against `activeTasks`.",
    ),
    webhook: optional(z.string()).describe("The origin of its own address for webhooks."),
    steps: optional(whole).describe("Steps that run now."),
    queued: optional(whole).describe(
      "Tasks whose next step waits for a slot, or for a limit of the tenant.",
    ),
    queuedSince: optional(time).describe("Since when the first of them waits."),
  })
  .meta({ id: "Space" });

export const deedView = z
  .object({
    n: whole.describe("From 1, without gaps."),
    at: time,
    who: z
      .string()
      .describe(
        "`owner`, the name of a key, or the e-mail address or subject of a person, as checked when the request came.",
      ),
    did: z.string().describe("The command, such as `EndTask` for a cancellation."),
    on: z.string().describe("Id of what it changed."),
  })
  .meta({ id: "Deed" });

export const auditFilterSchema = z.strictObject({
  before: optional(
    z
      .string()
      .regex(/^\d{1,15}$/, "must be the number of an audit entry")
      .transform(Number),
  ).describe("Only audit entries before this one."),
});

export const callerIdentity = z
  .object({
    who: z.string(),
    can,
    chat,
    signal,
    space: optional(z.string()),
    user: optional(z.string()).describe("The person for whom it acts, with the permission `chat`."),
  })
  .describe("Who sends the request, and what it may do.")
  .meta({ id: "Caller" });

export const signInProvider = z
  .object({
    issuer: z.string(),
    clientId: z.string(),
    scope: z.string(),
    authorizationUrl: z.string().describe("Where a person's browser goes, with a PKCE challenge."),
    tokenUrl: z
      .string()
      .describe("Exchanges the code for tokens. Send the `id_token` to this API."),
    signOutUrl: optional(z.string()),
  })
  .describe("An OpenID Connect provider.")
  .meta({ id: "SignInProvider" });
