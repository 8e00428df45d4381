/** Uses of the types that compiled with b6b20b4d, and that a comparison of declarations can't check. Only the compiler reads this file. Never change a line. */
import type { SubmitRequest, TaskView, TriadClient, WithObjectInput } from "triad";
import type { TestConversation } from "triad/testing";

const requests: WithObjectInput<SubmitRequest>[] = [];
export const mock: Pick<TriadClient, "submit"> = {
  async submit(request) {
    requests.push(request);
    throw new Error(typeof request.input === "string" ? request.input : JSON.stringify(request.input));
  },
};
export const send = <Order extends object>(client: TriadClient, input: Order) => client.submit({ to: "card", input });
export const say = (chat: TestConversation, input: string | object) => chat.say(input);
// @ts-expect-error: a number is no input
export const wrong = (client: TriadClient) => client.submit({ input: 7 });

type Usage = NonNullable<TaskView["usage"]>;
export const flag = ({ lacksPrices }: Usage): true | undefined => lacksPrices;
export const partial: Usage = { tokensIn: 1, tokensOut: 1, costUsd: 1, lacksPrices: true };

type StepRun = import("triad/testing").StepRun;
export const fakeStep = (fields: Omit<StepRun, "unusedMocks">): StepRun => fields;
export const fakeChat = (fields: Omit<TestConversation, "unusedMocks">): TestConversation => fields;
