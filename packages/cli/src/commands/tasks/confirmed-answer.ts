/** Sends an answer from the terminal, and makes sure that the person has seen its question. */
import type { TriadClient } from "@triad/client";
import { TriadError, type WaitingView } from "@triad/protocol/words";
import { questionLines } from "../../tasks/standstill.ts";
import { confirm } from "../../terminal/confirm.ts";
import { note } from "../../terminal/output.ts";

type NamedQuestion = Partial<Pick<WaitingView, "n" | "step" | "member" | "questionId">>;

interface Answer<T> {
  readonly task: string;
  readonly n: number | undefined;
  readonly member: number | undefined;
  /** The answer in words, such as `Answer "yes"`. */
  readonly proposal: string;
  send(question: NamedQuestion): Promise<T>;
}

/**
 * If the cluster needs the question's id, this shows the open question and asks for a confirmation.
 * @throws TriadError TRIAD_QUESTION_REQUIRED without one, as in a script
 */
export async function sendConfirmed<T>(client: TriadClient, answer: Answer<T>): Promise<T> {
  try {
    return await answer.send({});
  } catch (error) {
    if (!(error instanceof TriadError && error.code === "TRIAD_QUESTION_REQUIRED")) throw error;
    const { waitingFor = [] } = await client.task(answer.task);
    const open = waitingFor.find(
      ({ n, member }) => (answer.n ?? n) === n && (answer.member ?? member) === member,
    );
    if (open === undefined) throw error;
    note(questionLines(answer.task, open).join("\n"));
    const { n, step, member, questionId = "" } = open;
    if (await confirm(`${answer.proposal}?`)) return answer.send({ n, step, member, questionId });
    const message = `nothing was answered, because task ${answer.task} has asked more than one question; to answer the one above, add --effect ${n} --question ${questionId}`;
    throw new TriadError("TRIAD_QUESTION_REQUIRED", message);
  }
}
