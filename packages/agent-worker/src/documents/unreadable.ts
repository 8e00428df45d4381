/** A file that is whole, but can't be read. The message follows the word "because". */
export class Unreadable extends Error {
  override readonly name = "Unreadable";
}
