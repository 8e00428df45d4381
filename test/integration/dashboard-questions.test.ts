/**
 * Tests how the page takes a person's answers: a click answers the question that the person aimed
 * at, whatever happens meanwhile, and the page says what became of the answer. A fake coordinator
 * plays the cluster and the colleagues.
 */
import { type TaskRow, TriadError } from "@triad/protocol";
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Harness } from "../../packages/coordinator/test/http/harness.ts";
import {
  keepScreenshot,
  LOOKS,
  openPage,
  overflow,
  startBrowser,
  violations,
  WIDE,
} from "./support/page-browser.ts";
import { overviewOf, played } from "./support/played-coordinator.ts";

let browser: Browser;

beforeAll(async () => {
  browser = await startBrowser();
});

afterAll(async () => {
  await browser?.close();
});

const AT = "2026-01-01T00:00:00.000Z";
type Kind = "buttons" | "text" | "tool";

/** A desk with refunds to approve. Customer N's question belongs to task t-N. */
class Desk {
  readonly h: Harness = played();
  readonly answered: {
    readonly task: string;
    readonly questionId: string | undefined;
    readonly word: unknown;
  }[] = [];
  readonly #open = new Map<string, TaskRow>();
  #isCrashed = false;
  #url = "";
  #timer: NodeJS.Timeout | undefined;
  #leader: string | null = "c1";
  #at = Date.now();

  constructor(customers: number, kind: Kind = "buttons") {
    for (let n = 1; n <= customers; n++) this.#open.set(`t-${n}`, rowOf(n, kind));
    this.h.api.resolveEffect = async (task, { questionId }, word) => {
      this.answered.push({ task, questionId, word });
      this.#open.delete(task);
      this.tell();
      return this.h.api.addTask(task);
    };
    this.h.api.questions = async ({ limit }) => {
      const all = [...this.#open.values()].flatMap(
        ({ task, conversation, input, waitingFor: waiting }) =>
          waiting === undefined ? [] : [{ task, conversation, input, waiting, askedAt: AT }],
      );
      return {
        questions: all.slice(0, limit),
        total: all.length,
        agents: [{ agent: "refund", questions: all.length }],
      };
    };
    this.h.api.step = async (task) => {
      const effect = { n: 1, member: 0, name: "ask", attempt: 1, question: "Refund?" };
      const answered = { state: "done", output: "no", answeredBy: "Ben" } as const;
      const step = {
        task,
        conversation: `c-${task}`,
        n: 1,
        outcome: "open",
        input: "",
        agent: "refund",
        failedAttempts: [],
      } as const;
      return {
        ...step,
        effects: [{ ...effect, ...(this.#open.has(task) ? { state: "waiting" } : answered) }],
      };
    };
  }

  async url(): Promise<string> {
    if (this.#url === "") {
      this.#url = await this.h.open();
      this.#timer = setInterval(() => this.tell(), 1_000);
    }
    return this.#url;
  }

  /** What the coordinator sends every second. */
  tell(): void {
    const crashed = this.#isCrashed
      ? ({ crashed: true, startedAt: new Date(this.#at).toISOString() } as const)
      : {};
    const coordinators = this.h.api
      .cluster()
      .coordinators.map((one) => ({ ...one, http: this.#url, ...crashed }));
    this.h.observer.tell(
      overviewOf(this.h, this.#at++, { coordinators, leader: this.#leader }, [
        ...this.#open.values(),
      ]),
    );
  }

  /** A colleague answers elsewhere. */
  colleague(customer: number): void {
    this.#open.delete(`t-${customer}`);
    this.tell();
  }

  loseLeader(): void {
    this.#leader = null;
    this.tell();
  }

  /** The page then shows a warning above the questions. */
  crash(): void {
    this.#isCrashed = true;
    this.tell();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    await this.h[Symbol.asyncDispose]();
  }
}

const PAY = { name: "pay", arguments: { order: "18", amount: 650 }, schema: {} };

function rowOf(n: number, kind: Kind): TaskRow {
  const choices =
    kind === "text"
      ? {}
      : { choices: ["yes", "no"], ...(kind === "tool" && n > 1 ? { tool: PAY } : {}) };
  return {
    task: `t-${n}`,
    conversation: `c-${n}`,
    status: "waiting",
    queued: false,
    input: `a refund for customer ${n}`,
    firstAgent: "refund",
    lastAgent: "refund",
    steps: 0,
    handoffs: 0,
    openedAt: AT,
    waitingFor: {
      n: 1,
      questionId: `q-${n}`,
      name: "ask",
      step: 1,
      member: 0,
      agent: "refund",
      question: `Refund ${n}?`,
      ...choices,
    },
  };
}

const questionOf = (page: Page, customer: number): Locator =>
  page.getByRole("group", { name: `refund asks: Refund ${customer}?` });

async function open(desk: Desk, look = WIDE, hash = "#/") {
  const watched = await openPage(browser, `${await desk.url()}/${hash}`, look);
  // After 3 s without an overview, a warning would move the questions. So the page's clock stands
  // still, and a stall does not count.
  const clock = await watched.page.evaluateHandle(() => {
    const { now } = Date;
    const at = now();
    Date.now = () => at;
    return { now };
  });
  await watched.page.getByText("live, from c1").waitFor();
  desk.tell();
  await questionOf(watched.page, 1).waitFor();
  return Object.assign(watched, {
    startClock: () => clock.evaluate((real) => void Object.assign(Date, real)),
  });
}

/** Puts the mouse on a button, when the page stands still. */
async function aimAt(button: Locator): Promise<void> {
  await button.click({ trial: true });
  // While it waits, Playwright scrolls. In a scrolled page, the browser makes up for what appears
  // above.
  await button.evaluate(() => scrollTo(0, 0));
  await button.hover();
}

async function press(page: Page): Promise<void> {
  await page.mouse.down();
  await page.mouse.up();
}

describe("a click on an answer", () => {
  it("counts for the question that was there, after a colleague has answered the one above", async () => {
    await using desk = new Desk(4);
    await using one = await open(desk);
    const { page } = one;
    await aimAt(questionOf(page, 2).getByRole("button", { name: "yes" }));
    desk.colleague(1);
    await questionOf(page, 1).getByText("Ben answered this: no").waitFor();
    await press(page);
    await questionOf(page, 2).getByText("Answered: yes").waitFor();
    expect(desk.answered).toEqual([
      { task: "t-2", questionId: "q-2", word: { kind: "done", value: '"yes"' } },
    ]);
    expect(one.mistakes).toEqual([]);
  });

  it("does not count if the page has moved another question below the mouse", async () => {
    await using desk = new Desk(4);
    await using one = await open(desk);
    const { page } = one;
    const yes = questionOf(page, 3).getByRole("button", { name: "yes" });
    await aimAt(yes);
    const before = await yes.boundingBox();
    desk.crash();
    await page.getByText(/coordinators? crashed/).waitFor();
    const after = await yes.boundingBox();
    expect(after?.y).toBeGreaterThan(before?.y ?? Number.NaN);
    // The mouse rests where another answer may be now.
    const other = questionOf(page, 2).getByRole("button", { name: "yes" });
    const there = await other.boundingBox();
    await other.evaluate(
      (button, by) => button.closest("main")?.style.setProperty("margin-top", `${by}px`),
      (before?.y ?? 0) - (there?.y ?? 0),
    );
    await press(page);
    await questionOf(page, 2).getByText("this click did not count").waitFor();
    expect(desk.answered).toEqual([]);
    await other.click();
    await questionOf(page, 2).getByText("Answered: yes").waitFor();
    expect(desk.answered.map(({ task }) => task)).toEqual(["t-2"]);
  });

  it("counts once if it is a double click", async () => {
    await using desk = new Desk(3);
    await using one = await open(desk);
    await questionOf(one.page, 1).getByRole("button", { name: "yes" }).dblclick();
    await questionOf(one.page, 1).getByText("Answered: yes").waitFor();
    expect(desk.answered.map(({ task }) => task)).toEqual(["t-1"]);
  });
});

describe("an answer", () => {
  it("by keyboard keeps the focus, and is announced", async () => {
    await using desk = new Desk(2);
    await using one = await open(desk);
    const yes = questionOf(one.page, 1).getByRole("button", { name: "yes" });
    await yes.press("Enter");
    await questionOf(one.page, 1).getByRole("status").getByText("Answered: yes").waitFor();
    expect(await yes.evaluate((button) => button === document.activeElement)).toBe(true);
    // Past "no", the folded conversation and the next question's link.
    for (let presses = 0; presses < 4; presses++) await one.page.keyboard.press("Tab");
    await one.page.keyboard.press("Enter");
    await questionOf(one.page, 2).getByText("Answered: yes").waitFor();
  });

  it("that is being typed is kept when a colleague answers first", async () => {
    await using desk = new Desk(2, "text");
    await using one = await open(desk);
    const field = questionOf(one.page, 1).getByLabel("Your answer");
    await field.pressSequentially("tell them that");
    desk.colleague(1);
    await questionOf(one.page, 1).getByRole("status").getByText("Ben answered this: no").waitFor();
    expect(await field.inputValue()).toBe("tell them that");
    expect(await field.evaluate((input) => input === document.activeElement)).toBe(true);
    await field.press("Enter");
    expect(desk.answered).toEqual([]);
  });

  it("shows at once that it is sent, what hinders it, and that it failed", async () => {
    await using desk = new Desk(2);
    await using one = await open(desk);
    const { page } = one;
    const { promise, reject } = Promise.withResolvers<never>();
    desk.h.api.resolveEffect = () => promise;
    desk.loseLeader();
    await page.getByRole("heading", { name: "Stopped" }).waitFor();
    const question = questionOf(page, 1);
    // The first message is visible for less than a second, so polling could miss it.
    const shown = await question.evaluateHandle((element) => {
      const texts: string[] = [];
      const note = (): void => void texts.push(element.textContent);
      new MutationObserver(note).observe(element, {
        subtree: true,
        childList: true,
        characterData: true,
      });
      return texts;
    });
    await question.getByRole("button", { name: "no" }).click();
    await question
      .getByText("Not stored yet: the cluster has no leader. The page keeps trying.")
      .waitFor();
    expect(await shown.jsonValue()).toContainEqual(expect.stringContaining("Sending “no”"));
    desk.h.api.resolveEffect = async () => {
      throw new TriadError("TRIAD_ANSWER_INVALID", "the answer does not fit");
    };
    reject(new TriadError("TRIAD_NO_LEADER"));
    await question.getByText("Your answer “no” was not stored.").waitFor();
    await question.getByText("TRIAD_ANSWER_INVALID").waitFor();
    expect(await question.getByRole("button", { name: "no" }).isEnabled()).toBe(true);
  });
});

describe("the questions on the overview", () => {
  it("are accessible and fit every width, open and answered", async () => {
    const found: string[] = [];
    for (const look of LOOKS) {
      await using desk = new Desk(4);
      await using one = await open(desk, look);
      await questionOf(one.page, 1).getByRole("button", { name: "yes" }).click();
      desk.colleague(2);
      await questionOf(one.page, 2).getByText("Ben answered this: no").waitFor();
      desk.crash();
      await one.page.getByText(/coordinators? crashed/).waitFor();
      found.push(...(await violations(one.page, look)));
      if ((await overflow(one.page)) > 0) found.push(`too wide at ${look.width}`);
      await keepScreenshot(one.page, "questions", look);
      expect(one.mistakes).toEqual([]);
    }
    expect(found).toEqual([]);
  });
});

describe("the inbox", () => {
  it("offers no answer until it has the whole of a long question", async () => {
    await using desk = new Desk(1);
    const { api } = desk.h;
    const { questions, step } = api;
    const whole = {
      ...rowOf(1, "buttons").waitingFor!,
      question: `${"A line. ".repeat(2_000)}The end.`,
    };
    const arrival = Promise.withResolvers<void>();
    api.questions = async (query) => {
      const list = await questions(query);
      return {
        ...list,
        questions: list.questions.map((asked) => ({
          ...asked,
          waiting: { ...asked.waiting, wholeAt: "/v1/tasks/t-1/steps/1" },
        })),
      };
    };
    api.step = async (...asked) => {
      await arrival.promise;
      return { ...(await step(...asked)), waitingFor: [whole] };
    };
    await using one = await open(desk, WIDE, "#/inbox");
    const card = one.page.getByRole("region", { name: "The chosen question" });
    const yes = card.getByRole("button", { name: "yes" });
    expect(await yes.count()).toBe(0);
    arrival.resolve();
    await card.getByRole("button", { name: /Show all/ }).click();
    await card.getByText("The end.").waitFor();
    await yes.waitFor();
    expect(one.mistakes).toEqual([]);
  });

  it("takes one answer after the other by keyboard, each for the question that is shown", async () => {
    await using desk = new Desk(60, "tool");
    await using one = await open(desk, WIDE, "#/inbox");
    const { page } = one;
    const keys = async (...pressed: readonly string[]): Promise<void> => {
      for (const key of pressed) await page.keyboard.press(key);
    };
    const card = page.getByRole("region", { name: "The chosen question" });
    await keys("2", "Enter");
    await card.getByText("Task t-2").waitFor();
    await page.getByRole("log").getByRole("link", { name: "a refund for customer 1" }).waitFor();
    await keys("Enter");
    desk.colleague(2);
    await card.getByText("Ben answered this: no").waitFor();
    await keys("1", "Enter", "j", "e", "Enter");
    await card.getByLabel("amount").fill("65,5");
    expect(await violations(page)).toEqual([]);
    await keys("Enter");
    await card.getByText("Task t-4").waitFor();
    expect(desk.answered).toEqual([
      { task: "t-1", questionId: "q-1", word: { kind: "done", value: '"no"' } },
      {
        task: "t-3",
        questionId: "q-3",
        word: { kind: "done", value: '{"arguments":{"order":"18","amount":65.5}}' },
      },
    ]);
    await page.getByRole("button", { name: "Show more" }).click();
    await page.getByRole("button", { name: /customer 60/ }).waitFor();
    await expect.poll(() => page.title()).toBe("(57) Inbox · Triad");
    expect(one.mistakes).toEqual([]);
  });
});

describe("the page without a connection", () => {
  it("does not say that the cluster is healthy", async () => {
    const desk = new Desk(1);
    await using one = await open(desk);
    const { page } = one;
    await page.getByRole("heading", { name: "Healthy" }).waitFor();
    await expect.poll(() => page.title()).toBe("(1) Overview · Triad");
    await desk[Symbol.asyncDispose]();
    await page.getByRole("heading", { name: "Reconnecting" }).waitFor();
    await one.startClock();
    await page.getByRole("heading", { name: "Not reachable" }).waitFor();
    expect(await page.getByText("Healthy").count()).toBe(0);
    await expect.poll(() => page.title()).toBe("(1) Not reachable · Overview · Triad");
    expect(one.mistakes).toEqual([]);
  });
});
