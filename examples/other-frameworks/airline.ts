/**
 * What the three agents share: their job, and an airline that writes down whatever is done to it.
 */
import { appendFile } from "node:fs/promises";
import { createInterface } from "node:readline/promises";
import { z } from "zod";

export const {
  MODEL_URL = "http://127.0.0.1:8080/v1",
  MODEL_NAME = "any",
  AIRLINE_LOG = "airline.log",
} = process.env;
export const INSTRUCTIONS = "You change seats. Charge the fee first.";
export const order = z.object({ seat: z.string() });

async function note(deed: string): Promise<string> {
  await appendFile(AIRLINE_LOG, `${deed}\n`);
  return deed;
}
export const chargeFee = ({ seat }: { seat: string }): Promise<string> =>
  note(`charged the fee for ${seat}`);
export const changeSeat = ({ seat }: { seat: string }): Promise<string> =>
  note(`changed the seat to ${seat}`);

/** For the programs that run without Triad. */
export async function approvedInTerminal(): Promise<boolean> {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  return (
    (await terminal.question("May the seat be changed? ").finally(() => terminal.close())) === "yes"
  );
}
