/**
 * Keeps the user and the password of an address, `https://user:password@host`, out of requests and
 * out of messages.
 */

declare function btoa(bytes: string): string;

/** The second form is a password with an unescaped /, ? or #. A port is none. */
const LOGIN = /:\/\/(?:[^\s/?#]*|[^\s/?#:@[]*:(?!\d*(?:[/?#]|[^\w@]*(?:\s|$)))\S*)@/g;

/**
 * A text, such as the message of an error, with each address in it left without its user and
 * password.
 */
export function withoutLogins(text: string): string {
  return text.replace(LOGIN, "://");
}

/**
 * For an error about something that should be an address. It may have any form, so all before its
 * last @ is left out.
 */
export function shownAddress(given: string): string {
  return given.replace(/^([\w:+.-]*:\/\/)?.*@/s, "$1…@");
}

export interface Login {
  /** Without user and password. `fetch` refuses an address that has them, and quotes it. */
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
