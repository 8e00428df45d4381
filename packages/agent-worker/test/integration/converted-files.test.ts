/**
 * Files as people have them, on their way to a simulated model. The converters run in processes of
 * their own.
 */
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import sharp from "sharp";
import { expect, test } from "vitest";
import { z } from "zod";
import { type AgentOptions, defineAgent, defineTeam, defineTool } from "../../src/index.ts";
import { installCommand } from "../../src/subprocess/optional-packages.ts";
import { JobQueue } from "../../src/subprocess/subprocess.ts";
import { testConversation } from "../../src/testing.ts";
import { claiming, docx, paragraph, pdf, pptx, xlsx, zip } from "../support/documents.ts";
import { bytesOf, type Move, type Seen, seeingModel } from "../support/seeing-model.ts";

function viewer(decide: (seen: Seen) => Move = () => "Seen.", more: Partial<AgentOptions> = {}) {
  const requests: Seen[] = [];
  const refused = new Set<Seen>();
  const agent = {
    name: "desk",
    instructions: "Look.",
    model: seeingModel(requests, (seen) => {
      const move = decide(seen);
      if (typeof move === "object" && "refuse" in move) refused.add(seen);
      return move;
    }),
    settings: { stream: false },
    ...more,
  };
  const chat = testConversation(defineTeam({ name: "t", agents: [defineAgent(agent)] }));
  const send = async (files: Record<string, Uint8Array | string> = {}): Promise<Seen> => {
    expect(await chat.say("Look.", { files })).toMatchObject({ status: "completed" });
    // After a reduced request, the whole one is refused once more.
    return requests.findLast((seen) => !refused.has(seen)) as Seen;
  };
  return { chat, requests, send };
}

const plain = (width: number, height: number) =>
  sharp({ create: { width, height, channels: 3, background: "red" } });
const png = (width: number): Promise<Buffer> => plain(width, width).png().toBuffer();
const namesIn = ({ files }: Seen): readonly unknown[] => files.map(({ filename }) => filename);
const textsIn = ({ text }: Seen): readonly string[] =>
  [...text.matchAll(/^Its text, as JSON: (.*)$/gm)].map(([, json = ""]) => JSON.parse(json));

test("documents come as text, and their tables as CSV", async () => {
  const table = `<w:tbl><w:tr><w:tc>${paragraph("Müller, A.")}</w:tc><w:tc>${paragraph("4711")}</w:tc></w:tr></w:tbl>`;
  const cells =
    '<table:table-cell table:number-columns-repeated="2"/><table:table-cell office:value="1.5"><text:p>1,50</text:p></table:table-cell>';
  const sheet = `<table:table table:name="Debts"><table:table-row>${cells}</table:table-row><table:table-row table:number-rows-repeated="1048575"/></table:table>`;
  const seen = await viewer().send({
    "letter.docx": docx(
      `${paragraph("Dear R&amp;D,")}<w:del>${paragraph("struck out")}</w:del>${table}`,
    ),
    "wrong-name.doc": xlsx({
      Debts: [["Müller", 0.1 + 0.2, [46_082]]],
      Paid: [["nobody", "#DIV/0!"], ["=SUM(B1)"]],
    }),
    "slides.pptx": pptx(["Begin", "End"]),
    "letter.odt": zip({
      "content.xml":
        '<office:text><text:p>Dear<text:s text:c="2"/><text:span>Müller</text:span></text:p></office:text>',
    }),
    "debts.ods": zip({ "content.xml": `<office:spreadsheet>${sheet}</office:spreadsheet>` }),
    "debts.csv": Buffer.from("Müller;4711", "latin1"),
  });
  expect(textsIn(seen)).toEqual([
    'Dear R&D,\n"Müller, A.",4711\n',
    "# Sheet Debts\nMüller,0.3,2026-03-01\n\n# Sheet Paid\nnobody,#DIV/0!\n=SUM(B1),\n",
    "# Slide 1\nBegin\n\n# Slide 2\nEnd\n",
    "Dear  Müller\n",
    "# Sheet Debts\n,,1.5\n",
    "Müller;4711",
  ]);
  expect(seen.tools).toEqual([]);
});

test("pictures come upright, small enough, and as PNG or JPEG", async () => {
  const noise = sharp(randomBytes(3 * 1_300 * 1_000), {
    raw: { width: 1_300, height: 1_000, channels: 3 },
  });
  const { files } = await viewer().send({
    "noise.png": await noise.png().toBuffer(),
    "sideways.jpg": await plain(4_000, 3_000).withMetadata({ orientation: 6 }).jpeg().toBuffer(),
    "photo.heic": readFileSync(new URL("../fixtures/64x48.heic", import.meta.url)),
    "scan.tiff": await plain(30, 20).tiff().toBuffer(),
    "page.png": await plain(800, 4_500).png().toBuffer(),
  });
  const sizes = await Promise.all(files.map((file) => sharp(bytesOf(file)).metadata()));
  expect(sizes.map(({ width, height }, i) => `${files[i]?.mediaType} ${width}x${height}`)).toEqual([
    ...["image/jpeg 1300x1000", "image/jpeg 1500x2000", "image/jpeg 64x48", "image/png 30x20"],
    ...["image/png 800x2000", "image/png 800x2000", "image/png 800x500"],
  ]);
});

test("a picture whose header does not show its size is scaled, or comes as it is with a warning", async () => {
  const photo = await plain(4_000, 3_000).jpeg().toBuffer();
  const comment = Buffer.concat([Buffer.from("fffeffff", "hex"), Buffer.alloc(0xffff - 2)]);
  const broken = Buffer.concat([photo.subarray(0, 4), Buffer.alloc(100)]);
  const { chat, send } = viewer();
  const { files } = await send({
    "late.jpg": Buffer.concat([
      photo.subarray(0, 2),
      ...Array.from({ length: 9 }, () => comment),
      photo.subarray(2),
    ]),
    "broken.jpg": broken,
  });
  const [late, asItIs] = files.map((file) => Buffer.from(bytesOf(file)));
  expect(await sharp(late).metadata()).toMatchObject({ width: 2_000, height: 1_500 });
  expect(asItIs).toEqual(broken);
  expect(chat.warnings).toEqual([
    expect.stringMatching(/the size of the picture \S+ can't be read/),
  ]);
});

test("a file that can't be read gets its cause, and hides no other", async () => {
  const letter = docx(paragraph("x".repeat(1_000_000)));
  const seen = await viewer().send({
    "huge.docx": claiming(letter, 4_000_000_000),
    "liar.docx": claiming(letter, 2_000),
    "half.docx": letter.subarray(0, 200),
    "photos.zip": zip({ "a.txt": "a" }),
    "old.xls": Buffer.concat([Buffer.from("d0cf11e0a1b11ae1", "hex"), Buffer.alloc(600)]),
    "label.png": await png(10),
  });
  expect([...seen.text.matchAll(/because (.*?)(?:[.,(]| \()/g)].map(([, why]) => why)).toEqual([
    ...[
      "it unpacks to more than 128 MiB",
      "it is damaged",
      "it is damaged",
      "it is a ZIP archive",
      "it has a password",
    ],
  ]);
  expect(namesIn(seen)).toEqual(["label.png"]);
});

test("a job is ended when it needs too much memory or time, and it has no environment", async () => {
  const main = new URL("../fixtures/greedy-job.ts", import.meta.url);
  const run = (job: string, timeMs = 200_000) =>
    new JobQueue(1).run({ main, job, limits: { timeMs, memoryMib: 300 }, packages: {} });
  expect(await run("memory")).toEqual({ stopped: "needed more than 300 MiB of memory" });
  expect(await run("time", 500)).toEqual({ stopped: "took more than 0.5 seconds" });
  expect(await run("environment")).toEqual({ result: expect.not.arrayContaining(["PATH"]) });
  expect(installCommand(["sharp", "heic-decode"], { sharp: "file:///" })).toBe(
    "npm install heic-decode@2",
  );
});

const LINES = Array.from({ length: 3_000 }, (_, i) => `Müller ${i}`);

/** Follows the note, and then each page's `next`. */
function readOn({ text, results }: Seen): Move {
  const first = JSON.parse(/call read_file with (\{.*?\})/.exec(text)?.[1] ?? "{}") as {
    name: string;
    from: number;
  };
  const { next } = (results.at(-1) ?? { next: first.from }) as { next?: number };
  return next === undefined ? "Read." : { read: { name: first.name, from: next } };
}

test.each<[string, Buffer, Partial<AgentOptions>]>([
  ["a text in UTF-16", Buffer.from(`\ufeff${LINES.join("\n")}\n`, "utf16le"), {}],
  ["a document", docx(LINES.map(paragraph).join("")), {}],
  [
    "a text, in a hand-written step",
    Buffer.from(`${LINES.join("\n")}\n`),
    { step: async (turn) => turn.finish({ output: (await turn.generate()).text }) },
  ],
])("a model reads the rest of %s", async (_what, file, more) => {
  const seen = await viewer(readOn, more).send({ long: file });
  expect(seen.results.length).toBeGreaterThan(0);
  expect(
    [...textsIn(seen), ...seen.results.map((page) => (page as { text: string }).text)].join(""),
  ).toBe(`${LINES.join("\n")}\n`);
});

test("an author's read_file wins, and no note points to it", async () => {
  const tools = {
    read_file: defineTool({
      description: "Reads.",
      inputSchema: z.object({}),
      execute: () => "the author's",
    }),
  };
  const seen = await viewer(({ results }) => (results.length === 0 ? { read: {} } : "Read."), {
    tools,
  }).send({ long: LINES.join() });
  expect([seen.tools, seen.results]).toEqual([["read_file"], ["the author's"]]);
  expect(seen.text).toContain("You can't see the rest");
});

test("a model that takes no tools still gets the beginning", async () => {
  const seen = await viewer(({ tools }) =>
    tools.length > 0 ? { refuse: "this model does not support tools" } : "Seen.",
  ).send({
    long: LINES.join(),
  });
  expect(seen.text).toMatch(/Müller 0,.*You can't see the rest/s);
});

test("ten long texts share a quarter of the context", async () => {
  const texts = textsIn(
    await viewer().send(
      Object.fromEntries(
        LINES.slice(0, 10).map((name) => [name, `${name} ${"1,".repeat(50_000)}`]),
      ),
    ),
  );
  expect(texts.length).toBe(10);
  expect(texts.join("").length).toBeLessThanOrEqual(10 * 3_000 + 32_768);
});

test("a file that is attached twice is sent once, at its first place", async () => {
  const { send } = viewer();
  await send({ "a.png": await png(11), "a.txt": "Once." });
  const seen = await send({ "b.png": await png(11), "a.txt": "Once." });
  expect([namesIn(seen), textsIn(seen)]).toEqual([["a.png"], ["Once."]]);
  expect(seen.text).toContain('the same file as "a.png" above');
});

test("a model that refuses a PDF gets its text, at once in the next message", async () => {
  const { send, requests } = viewer(({ files }) =>
    files.length > 0 ? { refuse: "no files" } : "Seen.",
  );
  expect(textsIn(await send({ "bill.pdf": pdf("Pay 4711 euros.") }))).toEqual([
    "# Page 1\nPay 4711 euros.\n",
  ]);
  const before = requests.length;
  expect([textsIn(await send()).length, requests.length - before]).toEqual([1, 1]);
});

test.each([[["bad-1.png"]], [["bad-1.png", "bad-2.png"]]])(
  "only what the provider refuses is left out, and only in that chat: %j",
  async (bad) => {
    let isStrict = true;
    const { chat, send, requests } = viewer((seen) =>
      isStrict && `${namesIn(seen)}`.includes("bad") ? { refuse: "a picture is invalid" } : "Seen.",
    );
    const names = ["small.png", ...bad, "large.png"];
    const files = Object.fromEntries(
      await Promise.all(names.map(async (name, i) => [name, await png(100 * (i + 1))])),
    );
    expect(namesIn(await send(files))).toEqual(["small.png", "large.png"]);
    const before = requests.length;
    expect([namesIn(await send()), requests.length - before]).toEqual([
      ["small.png", "large.png"],
      1,
    ]);
    isStrict = false;
    chat.beginAnother();
    expect(namesIn(await send(files))).toEqual(names);
  },
);
