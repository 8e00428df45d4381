/**
 * The journal of a step that the staff tries again. Such a try must change nothing without their
 * yes. Tools ask for it in tool-call.ts, and all other calls here.
 */
import { TriadError } from "@triad/protocol";
import type { EffectCall } from "../effects/effect-call.ts";
import { checkCall } from "../effects/journal/check-call.ts";
import { EffectJournal } from "../effects/journal/effect-journal.ts";
import { enclosingTool } from "../effects/journal/enclosing-tool.ts";
import { serializeInput } from "../effects/replay/input-digest.ts";
import { askPerson, fitQuestion } from "./ask-person.ts";

export class OperatorTrialJournal extends EffectJournal {
  override async run(...given: Parameters<EffectJournal["run"]>): Promise<unknown> {
    const [call, , undoing] = given;
    // An undo takes back what the staff has allowed. A tool that writes has asked for its effects.
    const isAllowed = undoing === null || enclosingTool.getStore()?.isReadOnly === false;
    const question = isAllowed ? undefined : writeQuestion(call);
    if (question !== undefined) await this.askOperator(call, question);
    return super.run(...given);
  }

  private async askOperator(call: EffectCall, question: string): Promise<void> {
    checkCall(this, call);
    const options = { choices: ["yes", "no"], answeredBy: "staff" } as const;
    const answer = await askPerson(
      fitQuestion(question, this.defaults.allowsLargeValues),
      options,
      this,
    );
    if (answer === "yes") return;
    throw new TriadError("TRIAD_STEP_FAILED", `the staff did not allow the call "${call.name}"`, {
      retryable: false,
    });
  }
}

/** Undefined if the call changes nothing outside, or asks by itself. */
function writeQuestion(call: EffectCall): string | undefined {
  const { kind, name, input, readOnly, providerTools = [] } = call;
  if ((kind === "effect" || kind === "message") && readOnly !== true)
    return `May "${name}" be called with ${serializeInput(name, input).text}?`;
  const names = providerTools.filter(({ mayWrite }) => mayWrite).map((tool) => `"${tool.name}"`);
  if (names.length === 0) return undefined;
  return `May the model be called? Its provider may then run ${names.join(", ")} without asking.`;
}
