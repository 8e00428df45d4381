/** The code that pays. Its traits say what else it does, and it runs in each place of a story. */
import { once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import { defineTool, type EffectOptions, NonRetryableError, type Tool, type Turn } from "triad";
import { z } from "zod";
import { TOOL_SLEEP_MS, type Traits } from "../script/story.ts";
import {
  CUT_VALUE,
  PADDING,
  type PaymentOrder,
  type Sender,
  type UndoOrder,
  USER_FACT,
  USER_LIST,
} from "../world/contract.ts";
import { GUARDED, get, post, VERSION } from "./settings.ts";

export const inputSchema = z.object({ order: z.string() });

/** The result after a no. Triad undoes such a call too, because it can't know that nothing was paid. */
const LEFT_OUT = "Left out.";
const CAUGHT = "The bank may have a problem.";

/** Triad waits two seconds for a report. On a stalled machine, the story must know of a later one. */
async function sendReport(space: string): Promise<void> {
  const sentAtMs = performance.now();
  await post(space, "report");
  if (performance.now() - sentAtMs > 1_500) await post(space, "late-report");
}

function reportError(space: string, traits: Traits, error: unknown): never {
  // The story may be over by then.
  if (traits.reportsErrors) void Promise.allSettled([sendReport(space)]);
  if (traits.givesUp) throw new NonRetryableError("The bank is in trouble.");
  throw traits.wrapsErrors ? new Error("The bank is in trouble.") : error;
}

const brokenTools = new Set<string>();

/** Throws an error that Triad does not recognize, after the payment was made. */
function breakOnce(tool: string, { breaksAfterPaying }: Traits, receipt: string): string {
  if (!breaksAfterPaying || brokenTools.has(tool)) return receipt;
  brokenTools.add(tool);
  throw Object.assign(new Error("The database is starting up."), { code: "57P03" });
}

const overrunTools = new Set<string>();
/** The keys of the calls that still run after their limit. */
const overdueKeys = new Set<string>();

async function overrunOnce(tool: string, key: string, signal: AbortSignal): Promise<void> {
  if (overrunTools.has(tool)) return;
  overrunTools.add(tool);
  if (!signal.aborted) await once(signal, "abort");
  overdueKeys.add(key);
  await pause(500);
  overdueKeys.delete(key);
}

/** For an approval, or a question with the choices yes and no. A reviewer is their default. */
const addressTo = (side: Traits["asks"]) =>
  side === "staff" ? {} : ({ answeredBy: side === "user" ? side : "anyone" } as const);

export const requireApproval = ({ approval }: Traits) =>
  approval && { needsApproval: true, ...addressTo(approval) };

/** Returns the data of the signal. */
async function wait(
  turn: Turn,
  name: string,
  { sleeps, asks, awaitsSignal }: Traits,
  isLarge: boolean,
): Promise<unknown> {
  if (sleeps) await turn.sleep(TOOL_SLEEP_MS);
  if (asks) {
    const addressee = asks === "inChat" ? { inChat: true } : addressTo(asks);
    await turn.ask(`Go on, question-for-${asks}?${isLarge ? PADDING.question : ""}`, {
      id: name,
      choices: ["yes", "no"],
      ...addressee,
    });
  }
  return awaitsSignal && turn.waitFor(name);
}

/** Each version has a patch of its own. Returns the newest one that the task has, or else 1. */
export function findPatchedVersion(turn: Turn, change: string): number {
  let version = VERSION;
  while (version > 1 && !turn.patched(`${change} in version ${version}`)) version--;
  return version;
}

/** Pays in an effect, as this version of the code does. */
async function transfer(
  turn: Turn,
  tool: string,
  { edit, ignoresKey }: Traits,
  input: object,
  pay: (key: string) => Promise<string>,
  options: EffectOptions,
): Promise<string> {
  if (edit === "addedWrite")
    for (let version = 2; version <= VERSION; version++)
      await turn.effect(`audit of ${tool}, version ${version}`, { version }, () => undefined);
  const version = edit === "patched" ? findPatchedVersion(turn, tool) : VERSION;
  const name = `transfer-${tool}${edit === "renamed" || edit === "patched" ? `-v${version}` : ""}`;
  const fields = { ...input, tool, ...(edit === "otherInput" && { version }) };
  return turn.effect(name, fields, ignoresKey ? () => pay("") : pay, options);
}

function append(facts: Record<string, unknown>, name: string, item: string): void {
  facts[name] = [...((facts[name] ?? []) as string[]), item];
}

export function createPayingTool(
  sender: Sender,
  name: string,
  traits: Traits,
  isLarge: boolean,
): Tool {
  const { space } = sender;
  const isWorkflow = traits.kind === "workflow";
  const undo = (result: string, key: string) =>
    ![LEFT_OUT, CAUGHT].includes(result) && post<UndoOrder>(space, "undo", { result, key });
  const effectOptions = {
    ...(traits.undo && { undo }),
    ...(traits.onDoubt && { onDoubt: traits.onDoubt }),
    ...(traits.isLimited && { limits: { key: space, concurrency: 1 } }),
    ...(traits.retries && { retry: { attempts: 3, backoffMs: 10 } }),
  };
  // Every other tool says "ask" in the words of the AI SDK.
  const usesReplay = traits.onDoubt === "ask" && /[13579]$/.test(name);
  const { onDoubt: _, ...otherOptions } = effectOptions;
  const toolOptions = usesReplay ? { ...otherOptions, replay: "never" as const } : effectOptions;
  return defineTool({
    description: `Pays, in version ${VERSION}.`,
    inputSchema,
    ...requireApproval(traits),
    ...(isWorkflow ? { effect: false } : toolOptions),
    ...(traits.once && { once: true }),
    ...(traits.readOnly && { readOnly: true }),
    ...(traits.failsStep && { onError: "fail" }),
    ...((traits.bank === "hangs" || traits.isSlow) && { timeoutMs: 3_000 }),
    async execute(input, options) {
      const { turn, facts, user, toolCallId: call, abortSignal, context } = options;
      const key = traits.ignoresKey ? "" : options.key;
      // No effect records the price, so each replay looks it up again.
      const price = traits.priceRises && (await get(space, "price", { call, tool: name }));
      if (price) {
        // Outside a tool call, neither a person nor a replay could tell equal parallel questions apart.
        const again = " again".repeat((context as { equals?: number } | undefined)?.equals ?? 0);
        const answer = await turn.ask(`Pay ${price} for ${name}${again}?`, {
          choices: ["yes", "no"],
          answeredBy: "anyone",
        });
        if (answer === "no") return LEFT_OUT;
      }
      const signal = traits.ignoresSignal ? null : abortSignal;
      const terms = price ?? (traits.isEdited && input.order.slice(0, 20));
      const order = { call, tool: name, sender: { ...sender, user }, terms };
      const pay = (key: string) =>
        post<PaymentOrder>(space, "pay", { ...order, key, sentAtMs: Date.now() }, signal).then(
          (paid) => breakOnce(`${space} ${name}`, traits, paid),
          (error: unknown) => reportError(space, traits, error),
        );
      let receipt = isWorkflow
        ? await transfer(turn, name, traits, { ...input, price }, pay, effectOptions)
        : undefined;
      const data = await wait(turn, name, traits, isLarge);
      if (key !== "" && overdueKeys.has(key)) await post(space, "overlap");
      if (traits.setsFacts && traits.notesCall && !isWorkflow) append(facts, "calls", call);
      // An operator may have skipped the transfer.
      if (traits.catchesErrors) receipt = await pay(key).catch(() => CAUGHT);
      else receipt = isWorkflow ? String(receipt) : await pay(key);
      if (receipt === CAUGHT) return receipt;
      if (traits.isSlow) await overrunOnce(`${space} ${name}`, key, abortSignal);
      const isWhole = (): boolean =>
        (traits.isEdited || input.order.endsWith(PADDING.question)) &&
        (!traits.awaitsSignal || data === PADDING.data) &&
        (facts["rows"] ?? PADDING.data) === PADDING.data;
      if (isLarge && !isWhole()) return `${receipt} ${CUT_VALUE}`;
      if (traits.notesSource) append(facts, "sources", name);
      if (traits.setsFacts) {
        if (isLarge) facts["rows"] = PADDING.data;
        facts[name] = receipt;
        append(facts, "cart", receipt);
        facts["count"] = Number(facts["count"] ?? 0) + 1;
        facts["newest"] = [receipt];
        if (facts["isOdd"]) delete facts["isOdd"];
        else facts["isOdd"] = true;
      }
      if (traits.isPrivate && GUARDED) {
        if (traits.setsFacts) append(facts, USER_LIST, receipt);
        receipt += ` secret-of-${user}`;
        facts[USER_FACT] = receipt;
      }
      return traits.isLong ? `${receipt} ${"and so on ".repeat(500)}` : receipt;
    },
  });
}
