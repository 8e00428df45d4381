/** Sums the tokens of a chat agent's subagents, at any depth, for its `turn.usage()`. */
import { type Usage, withoutServer } from "@triad/protocol";
import { keys } from "../records/keys.ts";
import type { Application } from "../store/application.ts";
import { listCallChain } from "../store/callers.ts";

/** @param label as in `openai:gpt-5`, or `openai-compatible:URL#llama3` */
export function addCalledUsage({ tx }: Application, id: string, label: string, used: Usage): void {
  const task = used.tokensIn + used.tokensOut === 0 ? undefined : tx.task(id);
  if (task?.parent === undefined) return;
  const [called, root] = listCallChain(tx, task).slice(-2);
  if (called === undefined || root?.isForChatAgent !== true) return;

  const modelId = label.includes("#") ? withoutServer(label) : label.slice(label.indexOf(":") + 1);
  const model = modelId.slice(0, 128).toWellFormed();
  const key = keys.calledUsage(root.id);
  const { sums = [] } = tx.get(key) ?? {};
  const before = sums.find((one) => one.task === called.id && one.model === model);
  const tokensIn = (before?.tokensIn ?? 0) + used.tokensIn;
  const tokensOut = (before?.tokensOut ?? 0) + used.tokensOut;
  const others = sums.filter((one) => one !== before);
  tx.put(key, { sums: [...others, { task: called.id, model, tokensIn, tokensOut }] });
}
