/** A small bank. Each account is an actor, and a hand-written agent pays with it. */
import { defineActor, defineAgent, defineTeam, NonRetryableError } from "triad";
import { z } from "zod";

const APPROVAL_ABOVE_EUROS = 1_000;

const euros = z.number().int().positive();
const payment = z.object({ to: z.string().min(1), euros });
const needsApproval = (input: { euros: number }): boolean => input.euros > APPROVAL_ABOVE_EUROS;

function debit(state: { balance: number }, euros: number): number {
  if (euros > state.balance) throw new NonRetryableError(`The balance is ${state.balance} euros.`);
  state.balance -= euros;
  return state.balance;
}

export const account = defineActor({
  name: "account",
  state: z.object({ balance: z.number().int().min(0).default(0) }),
  handlers: (on) => ({
    deposit: on({
      inputSchema: z.object({ euros }),
      execute: (input, { state }) => (state.balance += input.euros),
    }),
    withdraw: on({
      inputSchema: z.object({ euros }),
      needsApproval,
      execute: (input, { state }) => debit(state, input.euros),
      undo: (input, { state }) => (state.balance += input.euros),
    }),
    // The debit and the send are committed together, so no crash can lose the money between them.
    transfer: on({
      inputSchema: payment,
      needsApproval,
      execute({ to, euros }, { state, turn }): number {
        turn.actor(account, to).send.deposit({ euros });
        return debit(state, euros);
      },
    }),
    // Each payee has one timer, so a new order replaces the earlier one.
    setStandingOrder: on({
      inputSchema: payment.extend({ every: z.string() }),
      execute({ every, ...input }, { turn }) {
        turn.setTimer(input.to, { every, handler: "transfer", input });
      },
    }),
    endStandingOrder: on({
      inputSchema: payment.pick({ to: true }),
      execute: ({ to }, { turn }) => turn.clearTimer(to),
    }),
  }),
});

/** If the customer takes no cash, this task fails, and the handler's `undo` returns the money. */
const cashMachine = defineAgent({
  name: "cash-machine",
  input: z.object({ account: z.string().min(1), euros }),
  async step(turn, input) {
    const balance = await turn.actor(account, input.account).withdraw({ euros: input.euros });
    const answer = await turn.ask("Did you take the cash?", {
      choices: ["yes", "no"],
      answeredBy: "user",
    });
    if (answer === "no") throw new NonRetryableError("The cash was not taken.");
    return turn.finish({ output: `The balance is ${balance} euros.` });
  },
});

export default defineTeam({ name: "bank", agents: [account, cashMachine] });
