/**
 * Reads a folder of built files into memory and serves them in an encoding that the client accepts.
 *
 * - Only names directly in the folder are served, so no path leads out of it.
 * - A file is served uncompressed, or as `.br` or `.gz` if such a file lies next to it. The ETag
 *   identifies the content, not the encoding.
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, extname, join } from "node:path";
import type { FastifyReply, FastifyRequest } from "fastify";

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".svg": "image/svg+xml",
  ".json": "application/json; charset=utf-8",
};
const ENCODINGS = [
  { name: "br", suffix: ".br" },
  { name: "gzip", suffix: ".gz" },
] as const;
/**
 * Limit for the whole folder. A built page is far smaller, so a larger folder is probably the wrong
 * one.
 */
const FOLDER_BYTES_MAX: number = 8 * 1024 * 1024;
/** Limit for a file that is read for each request. */
const FILE_BYTES_MAX: number = 2 * 1024 * 1024;

interface StaticFile {
  readonly type: string;
  readonly tag: string;
  readonly plain: Buffer;
  readonly encoded: Readonly<Partial<Record<"br" | "gzip", Buffer>>>;
}

export class StaticFiles {
  private readonly files: ReadonlyMap<string, StaticFile>;

  private constructor(files: ReadonlyMap<string, StaticFile>) {
    this.files = files;
  }

  /** Reads the files directly in the folder. Empty if the folder does not exist. */
  static read(folder: string): StaticFiles {
    const files = new Map<string, StaticFile>();
    let bytes = 0;
    for (const entry of existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : []) {
      const file = entry.isFile() ? loadFile(folder, entry.name) : undefined;
      if (file === undefined) continue;
      bytes +=
        file.plain.length + (file.encoded.br?.length ?? 0) + (file.encoded.gzip?.length ?? 0);
      if (bytes > FOLDER_BYTES_MAX)
        throw new Error(
          `${folder} has more than ${FOLDER_BYTES_MAX} bytes, so it is not the built page`,
        );
      files.set(entry.name, file);
    }
    return new StaticFiles(files);
  }

  /**
   * Reads one file of a folder whose content changes. Empty if the file does not exist, is too
   * large, or `name` is a path.
   */
  static readOne(folder: string, name: string): StaticFiles {
    const stat =
      basename(name) === name ? statSync(join(folder, name), { throwIfNoEntry: false }) : undefined;
    const file = stat?.isFile() && stat.size <= FILE_BYTES_MAX ? loadFile(folder, name) : undefined;
    return new StaticFiles(new Map(file === undefined ? [] : [[name, file]]));
  }

  has(name: string): boolean {
    return this.files.has(name);
  }

  /** Sends a file, or 304 if the client has it. Returns false if there is no such file. */
  send(name: string, request: FastifyRequest, reply: FastifyReply): boolean {
    const file = this.files.get(name);
    if (file === undefined) return false;
    reply.header("etag", file.tag).header("vary", "accept-encoding").type(file.type);
    if (matchesEtag(request.headers["if-none-match"], file.tag)) {
      void reply.code(304).send();
      return true;
    }
    const accepted = String(request.headers["accept-encoding"] ?? "");
    const encoding = ENCODINGS.find(
      ({ name: encoding }) =>
        file.encoded[encoding] !== undefined && acceptsEncoding(accepted, encoding),
    )?.name;
    if (encoding !== undefined) reply.header("content-encoding", encoding);
    void reply.send((encoding && file.encoded[encoding]) ?? file.plain);
    return true;
  }
}

function loadFile(folder: string, name: string): StaticFile | undefined {
  const type = TYPES[extname(name)];
  if (type === undefined) return undefined;
  const plain = readFileSync(join(folder, name));
  const encoded: Partial<Record<"br" | "gzip", Buffer>> = {};
  for (const { name: encoding, suffix } of ENCODINGS) {
    const compressedPath = join(folder, name + suffix);
    if (existsSync(compressedPath)) encoded[encoding] = readFileSync(compressedPath);
  }
  return {
    type,
    tag: `"${createHash("sha256").update(plain).digest("base64url").slice(0, 22)}"`,
    plain,
    encoded,
  };
}

function matchesEtag(ifNoneMatch: string | undefined, tag: string): boolean {
  return (ifNoneMatch ?? "").split(",").some((word) => word.trim().replace(/^W\//, "") === tag);
}

/** Whether Accept-Encoding names the encoding, and not with weight 0. */
function acceptsEncoding(accepted: string, encoding: string): boolean {
  return accepted.split(",").some((part) => {
    const [name, ...parameters] = part.split(";").map((word) => word.trim().toLowerCase());
    return name === encoding && !parameters.some((parameter) => /^q=0(\.0*)?$/.test(parameter));
  });
}
