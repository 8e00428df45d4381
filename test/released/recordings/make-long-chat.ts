/** Run `node make-long-chat.ts REV URL` while that release serves `long-chat-team.ts` at `URL`. */
import { writeFileSync } from "node:fs";
import { TriadClient } from "triad/client";

const [release, url = ""] = process.argv.slice(2);
const client = await TriadClient.connect({ url });
let task = "";
for (const input of [..."abcdefghi", "Check it."]) {
  ({ task } = await (await client.submit({ input, conversation: "chat" })).result());
}
const recording = await fetch(`${url}/v1/tasks/${task}/recording`);
writeFileSync(new URL(`${release}-long-chat.json`, import.meta.url), await recording.text());
