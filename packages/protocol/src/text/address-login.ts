/**
 * Removes the user and the password from a URL such as `https://user:password@host`, so that they
 * appear in no error message and in no request's URL. A request sends them as a header instead.
 */

declare function btoa(bytes: string): string;

/** The second alternative matches a password with an unescaped /, ? or #, but not a port. */
const LOGIN = /:\/\/(?:[^\s/?#]*|[^\s/?#:@[]*:(?!\d*(?:[/?#]|[^\w@]*(?:\s|$)))\S*)@/g;

/**
 * A text, such as the message of an error, with each address in it left without its user and
 * password.
 */
export function withoutLogins(text: string): string {
  return text.replace(LOGIN, "://");
}

/**
 * Formats an invalid address for an error message. It may have any form, so everything before its
 * last @ is left out.
 */
export function shownAddress(given: string): string {
  return given.replace(/^([\w:+.-]*:\/\/)?.*@/s, "$1…@");
}

export interface Login {
  /** Without user and password. `fetch` rejects a URL that has them, and quotes it in its error. */
  readonly url: string;
  /** Basic authentication, if the address has a user or a password. */
  readonly headers: { readonly authorization?: string };
}

/** @param address a URL object */
export function loginOf({
  href,
  username,
  password,
}: Readonly<Record<"href" | "username" | "password", string>>): Login {
  if (username === "" && password === "") return { url: href, headers: {} };
  const bytes = `${username}:${password}`.replace(/%([\da-f]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return {
    url: href.replace(/\/\/[^/]*@/, "//"),
    headers: { authorization: `Basic ${btoa(bytes)}` },
  };
}
