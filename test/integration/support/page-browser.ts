/**
 * A real Chromium (Debian's) for the page's tests, controlled over its protocol. Each page records
 * its console errors, because an error there is a failure of the page.
 */
import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import axe, { type RunOptions } from "axe-core";
import { type Browser, chromium, type Page } from "playwright-core";
import { findProgram } from "../../../scripts/suite/debian-package.ts";

/** Screenshots for people; not part of the repository. */
const SCREENSHOTS = resolve(import.meta.dirname, "../../../.screenshots");

export interface Look {
  readonly width: number;
  readonly height: number;
  readonly scheme: "light" | "dark";
}

export const WIDE: Look = { width: 1280, height: 860, scheme: "light" };
export const LOOKS: readonly Look[] = [
  WIDE,
  { width: 1280, height: 860, scheme: "dark" },
  { width: 390, height: 844, scheme: "light" },
];

export interface WatchedPage extends AsyncDisposable {
  readonly page: Page;
  /** Script and console errors, without those of failed requests, which are the network's. */
  readonly mistakes: readonly string[];
}

export async function startBrowser(): Promise<Browser> {
  const executablePath = findProgram("chromium-headless-shell") ?? findProgram("chromium");
  if (executablePath === undefined)
    throw new Error("the page's tests need a Chromium: sudo apt-get install chromium");
  // Chromium's sandbox does not work as root, which is usual in containers.
  const args = process.getuid?.() === 0 ? ["--no-sandbox"] : [];
  // All pages share one context and one process, which an empty page keeps alive. A process for
  // each page would take almost twice the time.
  const browser = await chromium.launch({
    executablePath,
    args: [...args, "--renderer-process-limit=1"],
  });
  const context = await browser.newContext({
    reducedMotion: "reduce",
    permissions: ["clipboard-read", "clipboard-write"],
  });
  await context.newPage();
  return browser;
}

/** Timeout for content to appear, long enough for a busy machine. */
const WAIT_MS = 90_000;

/**
 * Opens a new tab. All cookies and the local storage of its origin are deleted first, so only one
 * tab should be open at a time.
 */
export async function openPage(
  browser: Browser,
  url: string,
  { width, height, scheme }: Look = WIDE,
): Promise<WatchedPage> {
  const [context] = browser.contexts();
  if (context === undefined) throw new Error("the browser must come from startBrowser");
  const page = await context.newPage();
  const session = await context.newCDPSession(page);
  await Promise.all([
    session.send("Storage.clearDataForOrigin", {
      origin: new URL(url).origin,
      storageTypes: "local_storage",
    }),
    context.clearCookies(),
    page.setViewportSize({ width, height }),
    page.emulateMedia({ colorScheme: scheme }),
  ]);
  page.setDefaultTimeout(WAIT_MS);
  const mistakes: string[] = [];
  page.on("pageerror", (error) => mistakes.push(`${error.name}: ${error.message}`));
  page.on("console", (message) => {
    if (message.type() === "error" && !message.text().startsWith("Failed to load resource"))
      mistakes.push(message.text());
  });
  await page.goto(url);
  return { page, mistakes, [Symbol.asyncDispose]: () => page.close() };
}

/** Dark mode changes only colours, and a narrow window has the same colours as a wide one. */
const rulesOf = ({ width, scheme }: Look): RunOptions =>
  scheme === "dark"
    ? { runOnly: ["color-contrast"] }
    : width === WIDE.width
      ? {}
      : { rules: { "color-contrast": { enabled: false } } };

/** Violations of accessibility rules in what the page shows, each with its place. */
export async function violations(page: Page, look: Look = WIDE): Promise<readonly string[]> {
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
  const found = await page.evaluate(async (rules) => {
    const { axe } = window as unknown as { axe: typeof import("axe-core") };
    const { violations } = await axe.run(document, { ...rules, resultTypes: ["violations"] });
    return violations.map(
      ({ id, help, nodes }) =>
        `${id}: ${help}: ${nodes
          .slice(0, 3)
          .map(({ html }) => html.slice(0, 160))
          .join(" | ")}`,
    );
  }, rulesOf(look));
  return found;
}

/** How much wider the document is than the window. */
export function overflow(page: Page): Promise<number> {
  return page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
}

/** Only if KEEP_SCREENSHOTS is set, because a screenshot of a whole page takes long. */
export async function keepScreenshot(
  page: Page,
  name: string,
  { width, scheme }: Look,
): Promise<void> {
  if (process.env["KEEP_SCREENSHOTS"] === undefined) return;
  mkdirSync(SCREENSHOTS, { recursive: true });
  await page.screenshot({
    path: join(SCREENSHOTS, `${name}-${width}-${scheme}.png`),
    fullPage: true,
  });
}
