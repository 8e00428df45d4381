/**
 * Keeps a text from passing for the words of another speaker. In a prompt, a speaker's line begins
 * with `name:` at the left margin. If a text has such a line, all its lines are indented, so that
 * code and YAML in it keep their shape. Other texts stay as they are.
 */

const LINE_BREAK = /\r\n|[\n\v\f\r\u0085\u2028\u2029]/g;
/** What stands before the first colon of a line, and the character after it. */
const NAME = /^([^:：]{1,80})[:：](\s|$)?/u;
const INVISIBLE = /\p{Default_Ignorable_Code_Point}/gu;
/** The line with which a view counts what it leaves out. */
const NOT_SHOWN = /^\[\w+ earlier messages? \w+ not shown\]/;

type IsSpeaker = (name: string) => boolean;

function isOfSpeaker(line: string, isSpeaker: IsSpeaker): boolean {
  const name = NAME.exec(line)?.[1]?.replace(INVISIBLE, "");
  return name !== undefined && isSpeaker(name.trim());
}

/** Any single word before a colon may be taken for a name. */
function looksNamed(line: string): boolean {
  const [, name = " ", after] = NAME.exec(line) ?? [];
  return (after !== undefined && !/\s/.test(name)) || NOT_SHOWN.test(line);
}

const indented = (text: string): string => text.replace(LINE_BREAK, "$&  ");

/** For a text that follows `name: `. */
export function afterName(text: string, isSpeaker: IsSpeaker): string {
  const further = text.split(LINE_BREAK).slice(1);
  return further.some((line) => looksNamed(line) || isOfSpeaker(line, isSpeaker))
    ? indented(text)
    : text;
}

/**
 * For a text that stands beside speakers' lines without a name. Only the names of real speakers
 * count, because it is often a form or a document.
 */
export function withoutName(text: string, isSpeaker: IsSpeaker): string {
  return text.split(LINE_BREAK).some((line) => isOfSpeaker(line, isSpeaker))
    ? `  ${indented(text)}`
    : text;
}
