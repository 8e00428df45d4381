/**
 * Records when each NATS message leaves and arrives, when a flush of the log begins and ends, and
 * when a message goes to a step thread. It is preloaded into every process of a cluster
 * (`NODE_OPTIONS=--import=…`), so the product's code does not change. Times come from
 * CLOCK_MONOTONIC, which all processes of a machine share. Records stay in memory until the process
 * ends, so that they cause no I/O during the measurement.
 */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { Socket } from "node:net";
import { isMainThread, MessagePort } from "node:worker_threads";

/**
 * The folder for the records: one file per process, with a line `<milliseconds> <event>` each.
 * Events: `out SUBJECT`, `in SUBJECT`, `write`, `sync`, `synced`, `post`.
 */
const folder = process.env["HOP_PROBE_FOLDER"];
/** Coordinators and workers have an id. Other processes are not part of a hop. */
const name = process.argv[process.argv.indexOf("--id") + 1];
const isOnTheWay = process.argv.includes("--id") && isMainThread;
/** A long chain causes some 10,000 events. */
const EVENTS_MAX = 2_000_000;

const times: number[] = [];
const events: string[] = [];
const nowMs = (): number => Number(process.hrtime.bigint()) / 1e6;

function note(event: string): void {
  if (times.length >= EVENTS_MAX) return;
  times.push(nowMs());
  events.push(event);
}

const PUBLISH = Buffer.from("PUB ");
const LINE_END = 10;

/**
 * Records the NATS subjects in bytes that begin with a command. Clients always write whole
 * commands.
 */
function noteSent(bytes: Buffer): void {
  for (let at = bytes.indexOf(PUBLISH); at >= 0; ) {
    const end = bytes.indexOf(LINE_END, at);
    if (end < 0) return;
    const words = bytes.toString("latin1", at, end).trim().split(" ");
    note(`out ${words[1]}`);
    at = bytes.indexOf(PUBLISH, end + 1 + Number(words.at(-1)));
  }
}

/** Parses what one connection receives. A message can be split over several chunks. */
class Arrivals {
  private skip = 0;
  private rest: Buffer = Buffer.alloc(0);

  take(piece: Buffer): void {
    let bytes = piece;
    if (this.skip > 0) {
      const skipped = Math.min(this.skip, bytes.length);
      this.skip -= skipped;
      bytes = bytes.subarray(skipped);
    }
    if (this.rest.length > 0) bytes = Buffer.concat([this.rest, bytes]);
    let at = 0;
    for (;;) {
      const end = bytes.indexOf(LINE_END, at);
      if (end < 0) break;
      const words = bytes.toString("latin1", at, end).trim().split(" ");
      at = end + 1;
      if (words[0] !== "MSG" && words[0] !== "HMSG") continue;
      note(`in ${words[1]}`);
      at += Number(words.at(-1)) + 2;
      if (at > bytes.length) {
        this.skip = at - bytes.length;
        at = bytes.length;
        break;
      }
    }
    this.rest = Buffer.from(bytes.subarray(at));
  }
}

const arrivals = new WeakMap<Socket, Arrivals>();

function watchSockets(): void {
  const { write, push } = Socket.prototype;
  Socket.prototype.write = function (this: Socket, ...args: Parameters<typeof write>): boolean {
    const [bytes] = args as unknown[];
    if (bytes instanceof Uint8Array && bytes.length > 0) {
      note("write");
      noteSent(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength));
    }
    return write.apply(this, args);
  } as typeof write;
  Socket.prototype.push = function (this: Socket, ...args: Parameters<typeof push>): boolean {
    const [bytes] = args as unknown[];
    if (Buffer.isBuffer(bytes)) {
      const reader = arrivals.get(this) ?? new Arrivals();
      arrivals.set(this, reader);
      reader.take(bytes);
    }
    return push.apply(this, args);
  };
}

function watchFlushes(): void {
  const { fdatasync, fdatasyncSync } = fs;
  fs.fdatasync = ((
    descriptor: number,
    done: (error: NodeJS.ErrnoException | null) => void,
  ): void => {
    note("sync");
    fdatasync(descriptor, (error) => {
      note("synced");
      done(error);
    });
  }) as typeof fdatasync;
  fs.fdatasyncSync = (descriptor: number): void => {
    note("sync");
    fdatasyncSync(descriptor);
    note("synced");
  };
  syncBuiltinESMExports();
}

function watchThreads(): void {
  const { postMessage } = MessagePort.prototype;
  MessagePort.prototype.postMessage = function (
    this: MessagePort,
    ...args: Parameters<typeof postMessage>
  ): void {
    note("post");
    postMessage.apply(this, args);
  } as typeof postMessage;
}

if (folder !== undefined && isOnTheWay) {
  watchSockets();
  watchFlushes();
  watchThreads();
  process.on("exit", () => {
    fs.writeFileSync(
      `${folder}/${name}.${process.pid}`,
      times.map((at, n) => `${at.toFixed(4)} ${events[n]}`).join("\n"),
    );
  });
}
