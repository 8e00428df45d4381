/**
 * The journal for a step that an operator runs again as a trial. A trial must not change anything
 * outside without the operator's approval. tool-call.ts asks for that approval before a tool runs,
 * and this journal asks before every other call.
 */
import { TriadError } from "@triad/protocol";
import type { EffectCall } from "../effects/call.ts";
import { enclosingTool } from "../effects/enclosing-tool.ts";
import { serializeInput } from "../effects/input/call-input.ts";
import { EffectJournal } from "../effects/journal/effect-journal.ts";
import { askPerson, fitQuestion } from "./ask-person.ts";

export class OperatorTrialJournal extends EffectJournal {
  override async run(...args: Parameters<EffectJournal["run"]>): Promise<unknown> {
    const [call, , caller] = args;
    // An undo only takes back what the operator has allowed. And a tool that writes has already
    // been approved, together with the effects inside it.
    const isAllowed = caller === "undo" || enclosingTool.getStore()?.isReadOnly === false;
    const question = isAllowed ? undefined : writeQuestion(call);
    if (question !== undefined) await this.askOperator(call, question);
    return super.run(...args);
  }

  private async askOperator(call: EffectCall, question: string): Promise<void> {
    this.check(call);
    const options = { choices: ["yes", "no"], answeredBy: "staff" } as const;
    const answer = await askPerson(fitQuestion(question), options, this);
    if (answer === "yes") return;
    throw new TriadError("TRIAD_STEP_FAILED", `the staff did not allow the call "${call.name}"`, {
      retryable: false,
    });
  }
}

/** Returns undefined if the call changes nothing outside, or asks for approval by itself. */
function writeQuestion(call: EffectCall): string | undefined {
  const { name, input } = call;
  if (call.kind === "message" || (call.kind === "effect" && call.options.readOnly !== true))
    return `May "${name}" be called with ${serializeInput(name, input).text}?`;
  const { providerTools = [] } = (call.kind === "model" && call.request) || {};
  const names = providerTools.filter(({ mayWrite }) => mayWrite).map((tool) => `"${tool.name}"`);
  if (names.length === 0) return undefined;
  return `May the model be called? Its provider may then run ${names.join(", ")} without asking.`;
}
