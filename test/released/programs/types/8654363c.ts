/** Uses of the types that compiled with 8654363c, and that a comparison of declarations can't check. Only the compiler reads this file. Never change a line. */
import type { SubmitRequest, TaskView, TriadClient } from "triad";
import type { TestConversation } from "triad/testing";

const requests: SubmitRequest[] = [];
const texts: string[] = [];
export const mock: Pick<TriadClient, "submit" | "addSchedule"> = {
  async submit(request) {
    requests.push(request);
    throw new Error(request.input.trim());
  },
  async addSchedule({ task }) {
    texts.push(task.input);
    throw new Error("offline");
  },
};
export const trimmed = (chat: TestConversation): TestConversation["say"] => (text, options) => chat.say(text.trim(), options);

type Usage = NonNullable<TaskView["usage"]>;
export const figures = (usage: Usage): Record<string, number> => ({ ...usage });
export const double = (usage: Usage, field: keyof Usage): number => 2 * usage[field];
