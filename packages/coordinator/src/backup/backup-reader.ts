/**
 * Reads a backup file in one pass and checks every part against its SHA-256. Callers may take the
 * parts as they come, but must not use them until the whole file has been read without an error.
 *
 * The file is a tar archive, and its entries are the parts. The state is either one entry, or
 * several entries of records, called slices. A chunk is a content-addressed blob, named by its
 * SHA-256. A piece is one buffer of bytes read from a part.
 */
import { createHash, hash } from "node:crypto";
import { createReadStream, statSync } from "node:fs";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { messageOf, TriadError } from "@triad/protocol";
import { createTarDecoder, type ParsedTarEntry } from "modern-tar";
import {
  type BackupContents,
  checkHead,
  DESCRIPTION_BYTES_MAX,
  invalidBackup,
  PARTS,
  parseContents,
} from "./backup-format.ts";

/** A larger slice of records is treated as damaged. */
const SLICE_BYTES_MAX: number = 256 * 1024 * 1024;

/** Each piece of `records` is a whole slice. */
export type StatePart = "state" | "records";

export interface BackupReading {
  /**
   * Receives the pieces of a part: the state, or the chunk with that hash. Without it, the backup
   * is only checked.
   */
  readonly take?: (
    part: StatePart | { readonly chunk: string },
    piece: Uint8Array,
  ) => Promise<void>;
  /** Receives each file with its SHA-256, after it has been checked. */
  readonly takeFile?: (sha256: string, bytes: Uint8Array) => Promise<void>;
  /** Called with the bytes read so far and the size of the file. */
  readonly progress?: (read: number, size: number) => void;
}

/**
 * @throws TriadError TRIAD_BACKUP_NOT_FOUND, TRIAD_BACKUP_INVALID, TRIAD_BACKUP_NEWER; and any
 *   error of `take`
 */
export async function readBackup(
  file: string,
  reading: BackupReading = {},
): Promise<BackupContents> {
  const size = sizeOf(file);
  let bytesRead = 0;
  const bytes = Readable.toWeb(
    createReadStream(file, { highWaterMark: 1024 * 1024 }).on("data", (piece) => {
      bytesRead += piece.length;
      reading.progress?.(bytesRead, size);
    }),
  ) as ReadableStream<Uint8Array>;
  const verifier = new Check(file, reading);
  const entries = bytes.pipeThrough(createTarDecoder({ strict: true })).getReader();
  try {
    for (;;) {
      const { done, value } = await entries.read().catch((cause: unknown) => {
        throw unreadable(file, verifier.begun, cause);
      });
      if (done) return verifier.end();
      await verifier.entry(value);
    }
  } catch (error) {
    await entries.cancel(error).catch(() => undefined);
    throw error;
  }
}

/** Checks the parts, and that they come in the right order. */
class Check {
  readonly #file: string;
  readonly #take: BackupReading["take"];
  readonly #takeFile: BackupReading["takeFile"];
  readonly #fileNamesHash = createHash("sha256");
  readonly #chunkNamesHash = createHash("sha256");
  #state: BackupContents["state"] | undefined;
  readonly #recordsHash = createHash("sha256");
  #recordBytes = 0;
  #chunks = { count: 0, bytes: 0 };
  #contents: { readonly text: string; readonly sha256: string } | undefined;
  #isComplete = false;
  /** Whether the file has identified itself as a backup. */
  begun = false;

  constructor(file: string, { take, takeFile }: BackupReading) {
    this.#takeFile = takeFile;
    this.#file = file;
    this.#take = take;
  }

  async entry({ header: { name, size }, body }: ParsedTarEntry): Promise<void> {
    if (!this.begun) {
      if (name !== PARTS.head) throw invalidBackup(this.#file, "it is not a backup of Triad");
      checkHead(this.#file, (await this.#text(name, size, body)).text);
      this.begun = true;
    } else if (name === PARTS.state && this.#state === undefined && this.#recordBytes === 0) {
      this.#state = { bytes: size, sha256: await this.#digest(name, body, "state") };
    } else if (name.startsWith(PARTS.records) && this.#state === undefined) {
      if (size > SLICE_BYTES_MAX) throw this.#damaged(name);
      const slice = await buffer(this.#pieces(name, body));
      this.#recordsHash.update(slice);
      this.#recordBytes += size;
      await this.#take?.("records", slice);
    } else if (name.startsWith(PARTS.chunks)) {
      const chunk = name.slice(PARTS.chunks.length);
      if (!/^[0-9a-f]{64}$/.test(chunk)) throw this.#unknown(name);
      if ((await this.#digest(name, body, { chunk })) !== chunk) throw this.#damaged(name);
      this.#chunkNamesHash.update(chunk);
      this.#chunks = { count: this.#chunks.count + 1, bytes: this.#chunks.bytes + size };
    } else if (name.startsWith(PARTS.files)) await this.#checkFile(name, body);
    else if (name === PARTS.contents) this.#contents = await this.#text(name, size, body);
    else if (name === PARTS.contentsDigest) {
      const { text } = await this.#text(name, size, body);
      if (text.trim() !== this.#contents?.sha256) throw this.#damaged(PARTS.contents);
      this.#isComplete = true;
    } else throw this.#unknown(name);
  }

  end(): BackupContents {
    if (!this.#isComplete || this.#contents === undefined)
      throw invalidBackup(this.#file, "it is incomplete");
    const contents = parseContents(this.#file, this.#contents.text);
    const { state, chunks } = contents;
    const actual = this.#state ?? {
      bytes: this.#recordBytes,
      sha256: this.#recordsHash.digest("hex"),
    };
    if (state.sha256 !== actual.sha256 || state.bytes !== actual.bytes)
      throw this.#damaged(this.#recordBytes > 0 ? PARTS.records : PARTS.state);
    if (chunks.count !== this.#chunks.count || chunks.sha256 !== this.#chunkNamesHash.digest("hex"))
      throw this.#damaged(PARTS.chunks);
    if ((contents.files?.sha256 ?? hash("sha256", "")) !== this.#fileNamesHash.digest("hex"))
      throw this.#damaged(PARTS.files);
    return contents;
  }

  async #checkFile(name: string, body: ReadableStream<Uint8Array>): Promise<void> {
    const sha256 = name.slice(PARTS.files.length);
    if (!/^[0-9a-f]{64}$/.test(sha256)) throw this.#unknown(name);
    const digest = createHash("sha256");
    const pieces: Uint8Array[] = [];
    for await (const piece of this.#pieces(name, body)) {
      digest.update(piece);
      if (this.#takeFile !== undefined) pieces.push(piece);
    }
    if (digest.digest("hex") !== sha256) throw this.#damaged(name);
    this.#fileNamesHash.update(sha256);
    await this.#takeFile?.(sha256, Buffer.concat(pieces));
  }

  async #digest(
    name: string,
    body: ReadableStream<Uint8Array>,
    part: "state" | { readonly chunk: string },
  ): Promise<string> {
    const digest = createHash("sha256");
    for await (const piece of this.#pieces(name, body)) {
      digest.update(piece);
      await this.#take?.(part, piece);
    }
    return digest.digest("hex");
  }

  async #text(
    name: string,
    size: number,
    body: ReadableStream<Uint8Array>,
  ): Promise<{ text: string; sha256: string }> {
    if (size > DESCRIPTION_BYTES_MAX) throw this.#damaged(name);
    const pieces: Uint8Array[] = [];
    for await (const piece of this.#pieces(name, body)) pieces.push(piece);
    const bytes = Buffer.concat(pieces);
    return { text: bytes.toString(), sha256: createHash("sha256").update(bytes).digest("hex") };
  }

  async *#pieces(name: string, body: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
    const reader = body.getReader();
    for (;;) {
      const { done, value } = await reader.read().catch((cause: unknown) => {
        throw invalidBackup(this.#file, `it is incomplete or damaged in ${name}`, cause);
      });
      if (done) return;
      yield value;
    }
  }

  #damaged(name: string): TriadError {
    return invalidBackup(this.#file, `its part ${name} is damaged: it does not match its SHA-256`);
  }

  #unknown(name: string): TriadError {
    return invalidBackup(
      this.#file,
      `it has an unknown part: ${JSON.stringify(name.slice(0, 100))}`,
    );
  }
}

function sizeOf(file: string): number {
  try {
    const stats = statSync(file);
    if (stats.isFile()) return stats.size;
  } catch (cause) {
    throw new TriadError(
      "TRIAD_BACKUP_NOT_FOUND",
      `${file} can't be read: ${messageOf(cause)}`,
      { file },
      { cause },
    );
  }
  throw new TriadError("TRIAD_BACKUP_NOT_FOUND", `${file} is not a file`, { file });
}

function unreadable(file: string, begun: boolean, cause: unknown): TriadError {
  // Disk errors have a code and a syscall. Errors of the archive reader do not.
  if (cause instanceof Error && "code" in cause && "syscall" in cause)
    return new TriadError(
      "TRIAD_BACKUP_NOT_FOUND",
      `${file} can't be read: ${cause.message}`,
      { file },
      { cause },
    );
  return invalidBackup(
    file,
    begun ? `it is incomplete or damaged: ${messageOf(cause)}` : "it is not a backup of Triad",
    cause,
  );
}
