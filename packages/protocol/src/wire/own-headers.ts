/** Triad's own headers, such as `Triad-User`. They travel with requests and answers over NATS too. */
export const OWN_HEADER: RegExp = /^triad-[a-z-]+$/;

export function pickOwnHeaders(
  headers: Iterable<readonly [string, unknown]>,
): Record<string, string> {
  const own = [...headers].filter(([name]) => OWN_HEADER.test(name));
  return Object.fromEntries(own.map(([name, value]) => [name, String(value)]));
}
