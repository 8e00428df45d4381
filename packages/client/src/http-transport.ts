/** Reaches coordinators over HTTP at addresses that the caller gave. */
import { shownAddress, TriadError } from "@triad/protocol/words";
import type { Fetch, Transport } from "./transport.ts";

export function httpTransport(urls: readonly string[], fetch: Fetch | undefined): Transport {
  const addresses = baseUrls(urls);
  return {
    addresses,
    learn: (reportedUrls) => {
      // Add the reported addresses only if one of them is already known. Behind a proxy, the
      // coordinators' own addresses may not work from here.
      if (reportedUrls.some((one) => addresses.includes(one)))
        addresses.push(
          ...reportedUrls.filter((one) => URL.canParse(one) && !addresses.includes(one)),
        );
    },
    fetch: fetch ?? ((url, init) => globalThis.fetch(url, init)),
    close: () => Promise.resolve(),
  };
}

export function baseUrls(urls: readonly string[]): string[] {
  if (urls.length === 0)
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      "connect() needs `url` or `urls`, the http:// address of a coordinator, or `servers`, a nats:// address.",
    );
  return urls.map((text) => {
    const url = URL.canParse(text) ? new URL(text) : undefined;
    if (url?.protocol === "nats:" || url?.protocol === "tls:")
      throw new TriadError(
        "TRIAD_BAD_REQUEST",
        `${url.protocol}//${url.host} is the address of a nats-server. Pass it in \`servers\`.`,
      );
    if (url === undefined || (url.protocol !== "http:" && url.protocol !== "https:"))
      throw new TriadError(
        "TRIAD_BAD_REQUEST",
        `"${shownAddress(String(text))}" is not an http:// or https:// address.`,
      );
    return `${url.origin}${url.pathname.replace(/\/+$/, "")}`;
  });
}
