/**
 * Money: transfers and sagas keep the sum of the accounts. Sends: each arrives once, and in the order
 * of its sender. Only a message that needs approval may be overtaken.
 */
import { isDeepStrictEqual } from "node:util";
import type { TaskRow } from "triad/client";
import { type Audit, PLANNED, SECRETARY, type SentMessage } from "../actors/contract.ts";
import { ACCOUNTS, type Move, nameMove, OPENING_BALANCE, type Work } from "../actors/script.ts";
import type { Play } from "../play.ts";

type ActorPlay = Play & { readonly works: ReadonlyMap<string, Work> };

interface MadeMove {
  readonly id: string;
  readonly move: Move;
  readonly row: TaskRow;
  /** Undefined if the move may or may not have been committed. */
  readonly isCommitted: boolean | undefined;
}

function listMoves({ tasks, works }: ActorPlay): readonly MadeMove[] {
  return [...tasks.known.values()].flatMap((row) => {
    const { moves = [] } = works.get(/^\{"id":"(\w+)"/.exec(row.input)?.[1] ?? "") ?? {};
    // A model commits each round, and code each step.
    const lastStepFrom =
      row.firstAgent === SECRETARY
        ? moves.length
        : moves.findLastIndex((one) => one.do === "handsOff");
    return moves.map((move, position) => ({
      id: nameMove(row.task, position),
      move,
      row,
      isCommitted: row.status === "completed" || (position > lastStepFrom ? false : undefined),
    }));
  });
}

/** Its handler may fail, or a person may deny it. */
const mayFail = (move: Move): boolean =>
  "quirk" in move && ["fails", "needsApproval", "callsOther"].includes(move.quirk ?? "");

export function checkMoney(play: ActorPlay, { accounts }: Audit): void {
  const { trace } = play;
  const states = Object.values(accounts);
  const sum = states.reduce((total, { balance, reserved }) => total + balance + reserved, 0);
  if (sum !== ACCOUNTS.length * OPENING_BALANCE) trace.fail("money/sum-differs", `it is ${sum}`);

  const changes = new Map(states.flatMap((state) => Object.entries(state.changes)));
  for (const { id, move, row } of listMoves(play)) {
    if (move.do !== "saga") continue;
    const isOfModel = row.firstAgent === SECRETARY;
    // A model goes on after a call that has failed, and a steered task keeps what it has done so far.
    const mayLack = isOfModel && (mayFail(move) || row.steeredBy !== undefined);
    const expected = row.status === "completed" || row.steeredBy !== undefined ? 1 : 0;
    for (const part of isOfModel ? ["reservation"] : ["withdrawal", "deposit"]) {
      const count = changes.get(`${id} ${part}`) ?? 0;
      if (count !== expected && !(mayLack && count === 0))
        trace.fail("money/saga-differs", `the ${part} of ${id} counts ${count} times`);
    }
  }
}

export function checkMessages(play: ActorPlay, { accounts }: Audit): void {
  const { trace } = play;
  const received = Object.values(accounts).flatMap((state) => state.received);
  const sent = Object.values(accounts).flatMap((state) => state.sent);
  for (const { id, move, row, isCommitted } of listMoves(play)) {
    if (move.do === "transfer") {
      const count = sent.filter((message) => message.id === id).length;
      if (count > 1) trace.fail("sends/twice", `the transfer ${id}`);
      if (count === 0 && isCommitted && !mayFail(move))
        trace.fail("sends/lost", `the transfer ${id}`);
      if (count > 0 && move.isSent && isCommitted === false) trace.fail("sends/not-committed", id);
    }
    if (move.do !== "notes") continue;
    if (!(isCommitted ?? received.some((message) => message.id.startsWith(`${id}/`)))) continue;
    for (const n of [0, 1, 2]) {
      const needsApproval = n === 1 && move.quirk === "needsApproval";
      sent.push({ id: `${id}/${n}`, from: row.task, to: move.to, needsApproval });
    }
  }

  for (const message of [...sent, ...received]) {
    const count = (all: readonly SentMessage[]): number =>
      all.filter((other) => isDeepStrictEqual(other, message)).length;
    if (count(sent) === 0) trace.fail("sends/not-committed", message.id);
    else if (count(received) !== 1)
      trace.fail(count(received) === 0 ? "sends/lost" : "sends/twice", message.id);
  }
  for (const [position, earlier] of sent.entries()) {
    const findArrival = ({ id }: SentMessage): number => received.findIndex((one) => one.id === id);
    const overtaking = sent
      .slice(position + 1)
      .filter(({ from, to }) => from === earlier.from && to === earlier.to)
      .find((later) => findArrival(later) >= 0 && findArrival(later) < findArrival(earlier));
    if (overtaking !== undefined && !earlier.needsApproval)
      trace.fail("sends/out-of-order", `${overtaking.id} has overtaken ${earlier.id}`);
  }
}

export function checkFailures({ tasks, trace }: Play): void {
  const planned = new RegExp(`${PLANNED}|did not allow|wait for each other`);
  for (const { task, status, error, input } of tasks.known.values()) {
    if (status === "failed" && !planned.test(error?.message ?? ""))
      trace.fail("progress/fails-without-reason", `${trace.name(task)}: ${error?.message}`);
    if (input.startsWith('{"id":"job998') && status !== "completed")
      trace.fail("progress/next-message-fails", trace.name(task));
  }
}

/** During a canary, the new version may have migrated an actor's state. */
export function checkActorVersions({ trace }: Play, audit: Audit | undefined): void {
  for (const [key, { versions }] of Object.entries(audit?.accounts ?? {}))
    if (versions.some((version, n) => version < (versions[n - 1] ?? 0)))
      trace.fail("truth/actor-goes-back", `account ${key} ran on ${versions.join(", ")}`);
}
