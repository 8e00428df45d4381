/**
 * Keeps track of the coordinator that the dashboard talks to: first the one that served the page,
 * then others of the cluster if that one fails. cluster.ts sends the requests.
 *
 * - C1: Requests go only to the address that served the page, or to addresses that the cluster
 *   itself has listed.
 * - C2: Requests carry the user's API key, which must not reach a stranger. Behind a proxy, the
 *   cluster's addresses may name other machines, and loopback names the user's own. So a list is
 *   used only if it has an address that is already known, and a loopback address only if the page
 *   came from loopback.
 */

/**
 * Loopback has several names, and the page may have been opened under another one than the cluster
 * lists.
 */
const sameMachine = (host: string): string =>
  host === "localhost" || host === "[::1]" ? "127.0.0.1" : host;
const isOwnMachine = (url: string): boolean =>
  /^(?:127\.[\d.]+|0\.0\.0\.0|\[::1?\]|(?:.+\.)?localhost)$/.test(new URL(url).hostname);
const identity = (url: string): string => {
  const { protocol, hostname, port } = new URL(url);
  return `${protocol}//${sameMachine(hostname)}:${port}`;
};

export class Coordinators {
  #urls: readonly string[];
  #current = 0;

  constructor(home: string) {
    this.#urls = [home];
  }

  get current(): string {
    return this.#urls[this.#current] ?? "";
  }

  get all(): readonly string[] {
    return this.#urls;
  }

  /**
   * Takes the cluster's current list of coordinators. The first address always stays; coordinators
   * that are gone are removed.
   */
  learn(urls: readonly string[]): void {
    const usable = urls.filter((url) => URL.canParse(url)).map((url) => new URL(url).origin);
    const known = this.#urls.map(identity);
    if (!usable.some((url) => known.includes(identity(url)))) return; // Follows C2.
    const [home = ""] = this.#urls;
    const { current } = this;
    const others = usable.filter(
      (url) => identity(url) !== identity(home) && (isOwnMachine(home) || !isOwnMachine(url)),
    );
    this.#urls = [home, ...others];
    this.#current = Math.max(0, this.#urls.indexOf(current));
  }

  /**
   * Moves to the next coordinator. `failed` is the one that did not answer, so that two requests
   * that fail together move on only once.
   */
  moveOn(failed: string): void {
    if (failed === this.current) this.#current = (this.#current + 1) % this.#urls.length;
  }
}
