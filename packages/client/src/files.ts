/** `client.files`: stores files for tasks, and reads them. */
import { FILE_BYTES_MAX, TriadError } from "@triad/protocol/words";
import { pathPart, queryOf } from "./path-part.ts";
import type { RequestSender } from "./request-sender.ts";
import type { FileView } from "./types.ts";

export interface UploadOptions {
  /** The space of the task that will have the file. A key of a space always has its own. */
  readonly space?: string;
  readonly signal?: AbortSignal;
}

/** An upload may be as slow as 100 KB a second. */
const BYTES_PER_MS = 100;

export class Files {
  readonly #requests: RequestSender;

  constructor(requests: RequestSender) {
    this.#requests = requests;
  }

  /** Pass the result in `files` of a task within 24 hours. */
  async upload(
    content: Blob | Uint8Array | string,
    name: string,
    { space, ...call }: UploadOptions = {},
  ): Promise<FileView> {
    const body = content instanceof Blob ? content : new Blob([content as Uint8Array<ArrayBuffer>]);
    if (body.size > FILE_BYTES_MAX)
      throw new TriadError(
        "TRIAD_FILE_TOO_LARGE",
        `${name} has more than ${FILE_BYTES_MAX / 2 ** 20} MiB.`,
      );
    const heldMs = Math.ceil(body.size / BYTES_PER_MS);
    return this.#requests.json("POST", `/v1/files${queryOf({ name, space })}`, ["id", "type"], {
      body,
      heldMs,
      ...call,
    });
  }

  /** The response has the bytes as its body, which is not read yet. */
  async download(
    file: FileView | string,
    options: { readonly signal?: AbortSignal } = {},
  ): Promise<Response> {
    return (
      await this.#requests.open(
        `/v1/files/${pathPart(typeof file === "string" ? file : file.id)}`,
        options,
      )
    ).response;
  }
}
