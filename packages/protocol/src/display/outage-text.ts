import type { OutageView } from "../api/api-types.ts";

/** What a task waits for, as in "waits for openai:gpt-5". */
export function describeOutage({ services = ["a service"] }: OutageView): string {
  return `waits for ${services.join(" or ")}`;
}
