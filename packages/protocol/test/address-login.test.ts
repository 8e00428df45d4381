/** The password of an address becomes a header, and stands in no message. */
import { expect, it } from "vitest";
import { loginOf, shownAddress, withoutLogins } from "../src/words.ts";

it("a login becomes basic authentication, with its escapes read", () => {
  const authorization = `Basic ${Buffer.from("ädam:a@b/%").toString("base64")}`;
  expect(loginOf(new URL("https://ädam:a@b%2F%@host:8/a@b?c"))).toEqual({
    url: "https://host:8/a@b?c",
    headers: { authorization },
  });
  expect(loginOf(new URL("https://host/a@b"))).toEqual({ url: "https://host/a@b", headers: {} });
});

it.each(["u:secret", "secret", "u:se@cret", "u:se/cret", "u:se#cret"])(
  "the login %s is left out of a message",
  (login) => {
    expect(withoutLogins(`no answer from http://${login}@host/v1, ask a@b.org`)).toBe(
      "no answer from http://host/v1, ask a@b.org",
    );
    expect([shownAddress(`htp://${login}@host`), shownAddress(`${login}@host`)]).toEqual([
      "htp://…@host",
      "…@host",
    ]);
  },
);

it.each([
  "openai-compatible:http://host:8080/v1#@cf/llama",
  "openai-compatible:http://[::1]:80/v1#m@2",
  "openai:model@2030",
])("the name %s stays as it is", (name) => expect(withoutLogins(name)).toBe(name));
