/** `client.files`: stores files for tasks, and reads them. */
import { FILE_BYTES_MAX, type FileList, type ListedFile, TriadError } from "@triad/protocol/words";
import { pathPart, queryOf } from "./path-part.ts";
import type { RequestSender } from "./request-sender.ts";
import type { FileView } from "./types.ts";

export interface UploadOptions {
  /**
   * The tenant of the task that will have the file. A tenant's key always uses its own. Default:
   * none.
   */
  readonly space?: string;
  /**
   * The person whose file it is. It counts for their limit, and is deleted with them. Default:
   * none.
   */
  readonly user?: string;
  /** Aborts the request. Default: none. */
  readonly signal?: AbortSignal;
}

/** An upload may be as slow as 100 KB a second. */
const BYTES_PER_MS = 100;

/** Uploads and downloads: `client.files`. */
export class Files {
  readonly #requests: RequestSender;

  /** @hidden The client makes it. */
  constructor(requests: RequestSender) {
    this.#requests = requests;
  }

  /**
   * Stores a file. Pass the result in `files` of a task within 24 hours.
   * @example
   * const file = await client.files.upload("order,euros\n7,65\n", "orders.csv");
   * await client.submit({ input: "Add these up.", files: [file] });
   */
  async upload(
    content: Blob | Uint8Array | string,
    name: string,
    { space, user, ...call }: UploadOptions = {},
  ): Promise<FileView> {
    const body = content instanceof Blob ? content : new Blob([content as Uint8Array<ArrayBuffer>]);
    if (body.size > FILE_BYTES_MAX)
      throw new TriadError(
        "TRIAD_FILE_TOO_LARGE",
        `${name} has more than ${FILE_BYTES_MAX / 2 ** 20} MiB.`,
      );
    const heldMs = Math.ceil(body.size / BYTES_PER_MS);
    return this.#requests.json(
      "POST",
      `/v1/files${queryOf({ name, space, user })}`,
      ["id", "type"],
      {
        body,
        heldMs,
        ...call,
      },
    );
  }

  /**
   * The files of a user or of a conversation. A user without `space`: in all tenants.
   * @example
   * for await (const file of client.files.list({ user: "ada" })) {
   *   console.log(file.name);
   * }
   */
  async *list(
    holder:
      | { readonly user: string; readonly space?: string | undefined }
      | { readonly conversation: string },
    options: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<ListedFile, void> {
    let after: string | undefined;
    do {
      const path = `/v1/files${queryOf({ ...holder, after })}`;
      const page = await this.#requests.json<FileList>("GET", path, ["files"], options);
      yield* page.files;
      after = page.next;
    } while (after !== undefined);
  }

  /**
   * Removes the user's uploads that no task has taken.
   * @example const { removed } = await client.files.removeUploads("ada");
   */
  async removeUploads(
    user: string,
    { space, ...call }: Omit<UploadOptions, "user"> = {},
  ): Promise<{ readonly removed: number }> {
    return this.#requests.json("DELETE", `/v1/files${queryOf({ user, space })}`, ["removed"], call);
  }

  /**
   * Fetches a file. The response has the bytes as its body, which is not read yet.
   * @example
   * const response = await client.files.download(fileId);
   * const text = await response.text();
   */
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
