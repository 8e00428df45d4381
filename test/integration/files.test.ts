/**
 * A customer sends files to `triad dev` in each way, and comes back later. With TESTS_BUCKET, the
 * files go to that S3 bucket (`scripts/test bucket`).
 */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { chatHandler, TriadClient } from "@triad/client";
import { eventually, freePorts } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import {
  keepScreenshot,
  openPage,
  startBrowser,
  violations,
  WIDE,
} from "./support/page-browser.ts";
import { markOf } from "./teams/parcels.ts";

const MAIN = join(import.meta.dirname, "..", "..", "packages", "cli", "src", "main.ts");
const TOKEN = "the-token-of-the-owner-of-this-test";
const PNG = Buffer.from(
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg==",
  "base64",
);
const { TESTS_BUCKET: BUCKET } = process.env;

const folder = mkdtempSync(join(tmpdir(), "triad files "));
const port = await freePorts(1);
const url = `http://127.0.0.1:${port}`;
const store =
  BUCKET === undefined
    ? {}
    : { TRIAD_FILES: `s3:/${new URL(BUCKET).pathname}`, AWS_ENDPOINT_URL: new URL(BUCKET).origin };
const env = {
  ...process.env,
  ...store,
  TRIAD_API_TOKEN: TOKEN,
  AWS_ACCESS_KEY_ID: "test",
  AWS_SECRET_ACCESS_KEY: "test",
};
let dev: ChildProcess;
let client: TriadClient;

const photo = (words: string): Buffer => Buffer.concat([PNG, Buffer.from(words)]);
const pdf = (words: string): Buffer => Buffer.from(`%PDF-1.4\n${words}\n%%EOF`);
const inline = (bytes: Buffer): string =>
  `data:application/octet-stream;base64,${bytes.toString("base64")}`;
const triad = async (...args: string[]): Promise<string> =>
  (await promisify(execFile)(process.execPath, [MAIN, ...args, "--url", url], { env, cwd: folder }))
    .stdout;

/** Also those whose upload has only begun. */
async function objects(): Promise<number> {
  if (BUCKET === undefined)
    return readdirSync(join(folder, "data"), { recursive: true }).filter((path) =>
      /files\/.*\w{32}/.test(`${path}`),
    ).length;
  const lists = await Promise.all(
    ["list-type=2", "uploads"].map(async (query) => (await fetch(`${BUCKET}?${query}`)).text()),
  );
  return lists.join().split("<Key>").length - 1;
}

async function start(): Promise<void> {
  const args = [
    "dev",
    join(import.meta.dirname, "teams", "parcels.ts"),
    "--http",
    String(port),
    "--data-dir",
    join(folder, "data"),
  ];
  dev = spawn(process.execPath, [MAIN, ...args], { env, stdio: "ignore" });
  await eventually("the team answers", async () => {
    client = await TriadClient.connect({ url, token: TOKEN });
    return (await (await client.submit({ input: "hello" })).result()).output === "I see nothing.";
  });
}

async function kill(): Promise<void> {
  if (dev.kill("SIGKILL")) await once(dev, "exit");
}

async function complete(messages: readonly object[], more: object = {}): Promise<string> {
  const headers = { authorization: `Bearer ${TOKEN}`, "content-type": "application/json" };
  const answer = await fetch(`${url}/v1/chat/completions`, {
    method: "POST",
    headers,
    body: JSON.stringify({ model: "triad", messages, ...more }),
  });
  const { choices, error } = (await answer.json()) as {
    choices?: { message: { content: string } }[];
    error?: { message: string };
  };
  return choices?.[0]?.message.content ?? `${answer.status} ${error?.message}`;
}
const user = (text: string, ...files: object[]): object => ({
  role: "user",
  content: [{ type: "text", text }, ...files],
});
const picture = (address: string): object => ({ type: "image_url", image_url: { url: address } });
const agent = (content: string): object => ({ role: "assistant", content });

beforeAll(start);
afterAll(async () => {
  await kill();
  rmSync(folder, { recursive: true, force: true });
});

it("keeps files through a hand-off and a kill, remembers the customer, and deletes all of it", async () => {
  // More than one part of a bucket, and of a message to a worker.
  const [dent, bill] = [photo("dent"), pdf("bill".repeat(1_500_000))];
  writeFileSync(join(folder, "dent.txt"), dent);
  writeFileSync(join(folder, "bill.pdf"), bill);
  const say = async (input: string, name: string) =>
    (await (await client.submit({ input, user: name })).result()).output;
  await say("I prefer the back door.", "ada");
  const files = ["--file", "dent.txt", "--file", "bill.pdf"];
  const args = [
    MAIN,
    "submit",
    "A claim: my parcel is dented.",
    "--user",
    "ada",
    ...files,
    "--url",
    url,
  ];
  const submit = spawn(process.execPath, args, { env, cwd: folder, stdio: "ignore" });
  await eventually(
    "the approval is asked",
    async () => (await client.questions()).questions.length === 1,
  ).finally(() => submit.kill("SIGKILL"));
  const task = (await client.questions()).questions[0]?.task ?? "";
  const cut = request(`${url}/v1/files`, {
    method: "POST",
    headers: { authorization: `Bearer ${TOKEN}` },
  }).on("error", () => undefined);
  cut.write(Buffer.alloc(6 * 2 ** 20, "x"));
  await eventually("the upload has begun", async () => (await objects()) === 3);
  await kill();
  await start();
  await eventually("the broken upload is gone", async () => (await objects()) === 2);

  await client.answer(task, "yes");
  const { output, outputFiles: [receipt] = [] } = await (await client.follow(task)).result();
  expect(output).toBe(`I see image/png ${markOf(dent)}, application/pdf ${markOf(bill)}.`);
  const download = await client.files.download(receipt?.id ?? "");
  expect(Object.fromEntries(download.headers)).toMatchObject({
    "content-type": "text/plain",
    "content-disposition": "attachment",
    "content-security-policy": "default-src 'none'; sandbox",
  });
  await triad("files", "get", receipt?.id ?? "", "--out", "receipt");
  expect(readFileSync(join(folder, "receipt"), "utf8")).toBe(await download.text());

  expect([await say("What do you know?", "ada"), await say("What do you know?", "bob")]).toEqual([
    "I know back door.",
    "I know nothing.",
  ]);
  expect(await say("What did I say earlier?", "ada")).toContain("my parcel is dented");
  expect(await say("What did I say earlier?", "bob")).not.toContain("dented");

  expect(await triad("data", "export", "--user", "ada")).toMatch(/back door/);
  await client.files.upload(dent, "again");
  await triad("data", "delete", "--user", "ada");
  expect([
    await objects(),
    await client.users.find("ada"),
    await say("What do you know?", "ada"),
  ]).toEqual([0, [], "I know nothing."]);
});

it("goes on if the store has lost a file, until it is uploaded again", async () => {
  const lost = photo("lost");
  const files = [await client.files.upload(lost, "lost.png")];
  const say = async () =>
    (await (await client.submit({ input: "Look.", conversation: "lost", files })).result()).output;
  if (BUCKET === undefined) rmSync(join(folder, "data", "files"), { recursive: true });
  else
    await fetch(
      `${BUCKET}/${/<Key>(\w+)/.exec(await (await fetch(`${BUCKET}?list-type=2`)).text())?.[1]}`,
      { method: "DELETE" },
    );
  expect(await say()).toBe("I see nothing.");
  await client.files.upload(lost, "lost.png");
  expect(await say()).toContain(markOf(lost));
});

it("keeps the files of a space to itself, within its limit", async () => {
  const keyOf = async (space: string) =>
    (await client.addKey({ name: space, space, can: ["submit", "read"] })).secret;
  const [acme, other] = [
    await TriadClient.connect({ url, token: await keyOf("acme") }),
    await TriadClient.connect({ url, token: await keyOf("other") }),
  ];
  const file = await acme.files.upload(photo("secret"), "../secret.png");
  expect(file).toMatchObject({ name: "secret.png", type: "image/png" });
  expect((await (await acme.submit({ input: "Look.", files: [file] })).result()).output).toContain(
    "image/png",
  );
  const [hash = ""] = file.id.split("@");
  for (const id of [file.id, hash]) {
    await expect(other.files.download(id)).rejects.toMatchObject({
      code: expect.stringMatching(/NOT_FOUND$/),
    });
    await expect(other.submit({ input: "Look.", files: [{ id }] })).rejects.toMatchObject({
      code: "TRIAD_FILE_NOT_FOUND",
    });
  }
  const line = `<triad-file>${JSON.stringify(file)}</triad-file>`;
  for (const one of [other, acme])
    expect((await (await one.submit({ input: `Look. ${line}` })).result()).output).toBe(
      "I see nothing.",
    );
  await client.limitSpace("acme", { fileMib: 1 });
  await expect(acme.files.upload(new Uint8Array(2 ** 20), "large")).rejects.toMatchObject({
    code: "TRIAD_FILES_FULL",
  });
});

it("takes files from OpenAI's clients, and tells chats apart by them", async () => {
  const [mine, yours, bill] = [photo("x".repeat(2 ** 21)), photo("yours"), pdf("bill")];
  const first = user("Look.", picture(inline(mine)), {
    type: "file",
    file: { filename: "bill.pdf", file_data: bill.toString("base64") },
  });
  const seen = `I see image/png ${markOf(mine)}, application/pdf ${markOf(bill)}.`;
  expect(await complete([first])).toBe(seen);
  expect(
    await complete([user("Look.", picture(inline(yours))), agent(seen), user("And now?")]),
  ).toBe(`I see image/png ${markOf(yours)}.`);
  expect(await complete([first, agent(seen), user("And now?")])).toBe(seen);
  const fetched = user("Look.", picture("http://127.0.0.1:1/photo.png"));
  expect(await complete([fetched])).toMatch(/^400 .*fetches no addresses/);
  expect(await complete([fetched, user("In words, then.")])).toBe("I see nothing.");

  const asked = [user("Hello.")];
  const question = await complete(asked, { model: "triad/porter" });
  expect(
    await complete([...asked, agent(question), user("Here.", picture(inline(yours)))], {
      model: "triad/porter",
    }),
  ).toBe("You said: Here.");
});

it("takes files from a chat page, and passes only their ids on", async () => {
  const sent: string[] = [];
  const noted: typeof fetch = (address, init) => {
    sent.push(typeof init?.body === "string" ? init.body : "bytes");
    return fetch(address, init);
  };
  const handler = chatHandler({ url, token: TOKEN, user: () => "cleo", fetch: noted });
  const send = async (...messages: object[]): Promise<string> => {
    const body = JSON.stringify({
      id: "chat",
      messages: messages.map((one, at) => ({ id: `m${at}`, ...one })),
    });
    return (
      await handler(
        new Request("http://page/api/chat", {
          method: "POST",
          headers: { "content-type": "application/json" },
          body,
        }),
      )
    ).text();
  };
  const dent = photo("x".repeat(2 ** 21));
  const first = {
    role: "user",
    parts: [{ type: "file", mediaType: "image/png", filename: "dent.png", url: inline(dent) }],
  };
  const seen = `I see image/png ${markOf(dent)}.`;
  expect(await send(first)).toContain(seen);
  const next = { role: "user", parts: [{ type: "text", text: "And now?" }] };
  expect(
    await send(first, { role: "assistant", parts: [{ type: "text", text: seen }] }, next),
  ).toContain(seen);
  expect(sent.map((body) => (body === "bytes" ? body : body.length < 1_000))).toEqual([
    "bytes",
    true,
    true,
  ]);
  const { tasks } = await client.tasks({ user: "cleo" });
  expect(new Set(tasks.map(({ conversation }) => conversation)).size).toBe(1);
});

it("takes its files along in a backup, and counts those that a restore lacks", async () => {
  const [backup, copy] = [join(folder, "monday.triad"), join(folder, "copy")];
  const terms = pdf("terms");
  await client.files.upload(terms, "terms.pdf");
  const { files, missingFiles } = JSON.parse(
    await triad("backup", backup, "--files", copy, "--json"),
  );
  expect([readdirSync(copy).length, missingFiles]).toEqual([files, 0]);
  const name = readdirSync(copy).find((one) => readFileSync(join(copy, one)).equals(terms)) ?? "";
  const restore = async (into: string, ...more: string[]): Promise<unknown> => {
    const place = BUCKET === undefined ? {} : { TRIAD_FILES: `${store.TRIAD_FILES}/${into}` };
    const args = [MAIN, "restore", backup, "--data-dir", join(folder, into), "--json", ...more];
    return JSON.parse(
      (await promisify(execFile)(process.execPath, args, { env: { ...env, ...place } })).stdout,
    );
  };
  expect(await restore("bare")).toMatchObject({ files, missingFiles: files });
  writeFileSync(join(copy, name), pdf("TERMS"));
  expect(await restore("damaged", "--files", copy)).toMatchObject({ files, missingFiles: 1 });

  // An interrupted copy is made again.
  writeFileSync(join(copy, name), terms.subarray(0, 5));
  await triad("backup", backup, "--files", copy);
  expect(await restore("whole", "--files", copy)).toMatchObject({ files, missingFiles: 0 });
  const place = BUCKET === undefined ? {} : { TRIAD_FILES: `${store.TRIAD_FILES}/whole` };
  const again = [
    MAIN,
    "backup",
    backup,
    "--from",
    join(folder, "whole"),
    "--files",
    join(folder, "again"),
  ];
  await promisify(execFile)(process.execPath, again, { env: { ...env, ...place } });
  const copies = readdirSync(join(folder, "again"));
  expect(copies.map((one) => readFileSync(join(folder, "again", one)))).toContainEqual(terms);
});

it("shows files and the user in the dashboard, where a person corrects a fact", async () => {
  await using browser = await startBrowser();
  await using one = await openPage(browser, `${url}/#/try`);
  const { page } = one;
  await page.getByLabel("Token").fill(TOKEN);
  await page.keyboard.press("Enter");
  await page.getByLabel("User", { exact: true }).fill("dora");
  const drawing = Buffer.from('<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"/>');
  const files = [
    { name: "dent.png", buffer: PNG },
    { name: "drawing.png", buffer: drawing },
  ];
  await page
    .locator("#order-files")
    .setInputFiles(files.map((file) => ({ ...file, mimeType: "image/png" })));
  await page.getByLabel("Input of the task").fill("I prefer the back door.");
  await page.keyboard.press("Enter");
  await page
    .getByText(`I see image/png ${markOf(PNG)}.`)
    .first()
    .waitFor();
  await page.getByRole("link", { name: "See its conversation" }).click();
  await page.getByRole("heading", { name: "Transcript" }).waitFor();
  await page.getByRole("img", { name: "dent.png" }).waitFor();
  expect(await page.locator(".files img").count()).toBe(1);
  const saved = page.waitForEvent("download");
  await page.getByRole("button", { name: "drawing.png" }).press("Enter");
  expect(readFileSync(await (await saved).path())).toEqual(drawing);
  expect(await violations(page)).toEqual([]);
  await keepScreenshot(page, "files", WIDE);

  await page.getByRole("link", { name: "dora" }).click();
  await page
    .getByRole("row", { name: /user:delivery back door/ })
    .getByRole("button", { name: "Change" })
    .click();
  await page.getByLabel("Value of the fact").fill("neighbour");
  await page.keyboard.press("Enter");
  await page.getByRole("row", { name: /user:delivery neighbour owner/ }).waitFor();
  expect(await violations(page)).toEqual([]);
  await keepScreenshot(page, "user", WIDE);
  expect(
    (await (await client.submit({ input: "What do you know?", user: "dora" })).result()).output,
  ).toBe("I know neighbour.");
});
