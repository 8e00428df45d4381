/**
 * A simulated S3 bucket on loopback, with versions, rights and faults. `scripts/test bucket` uses a
 * real server.
 */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";

/** One without bytes is a delete marker. */
interface Version {
  readonly id: string;
  readonly bytes?: Buffer;
}

interface HttpResponse {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Buffer;
}

export const failure = (status: number, code: string): HttpResponse => ({
  status,
  body: `<Error><Code>${code}</Code></Error>`,
});

export class SimulatedBucket {
  /** The newest first. */
  readonly objects = new Map<string, readonly Version[]>();
  readonly uploads = new Map<string, { readonly key: string; readonly parts: Buffer[] }>();
  readonly denied = new Set<string>();
  isVersioned = false;
  /** May answer in place of the bucket. `perform` does what the request asks for. */
  fault: (
    action: string,
    key: string,
    perform: () => HttpResponse,
  ) => HttpResponse | Promise<HttpResponse> | undefined = () => undefined;
  private readonly server = createServer((request, response) => void this.serve(request, response));
  private ids = 0;

  /** Returns the variables that lead to it. */
  async start(): Promise<Record<string, string>> {
    await once(this.server.listen(0, "127.0.0.1"), "listening");
    const { port } = this.server.address() as AddressInfo;
    return {
      AWS_ENDPOINT_URL: `http://127.0.0.1:${port}`,
      AWS_ACCESS_KEY_ID: "test",
      AWS_SECRET_ACCESS_KEY: "test",
    };
  }

  stop(): void {
    this.server.close().closeAllConnections();
  }

  /** The texts of all versions, and a word for each marker. */
  get contents(): readonly string[] {
    return [...this.objects.values()]
      .flat()
      .map(({ bytes }) => bytes?.toString("utf8", 0, 20) ?? "marker");
  }

  /** Without bytes, it deletes as a client does that names no version. */
  add(key: string, bytes?: Buffer): HttpResponse {
    const id = this.isVersioned ? `v${++this.ids}` : "null";
    const others = this.without(key, id);
    this.objects.set(
      key,
      bytes !== undefined
        ? [{ id, bytes }, ...others]
        : this.isVersioned
          ? [{ id }, ...others]
          : others,
    );
    return { headers: this.about(this.objects.get(key)?.[0]) };
  }

  private without(key: string, id: string): readonly Version[] {
    return (this.objects.get(key) ?? []).filter((version) => version.id !== id);
  }

  private about(version: Version | undefined): Record<string, string> {
    if (version === undefined || !this.isVersioned) return {};
    return {
      "x-amz-version-id": version.id,
      ...(version.bytes === undefined ? { "x-amz-delete-marker": "true" } : {}),
    };
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://bucket");
    const key = pathname.split("/").slice(2).join("/");
    const [action, perform] = this.actionOf(request, key, searchParams, await buffer(request));
    const answer = this.denied.has(action)
      ? failure(403, "AccessDenied")
      : ((await this.fault(action, key, perform)) ?? perform());
    response.writeHead(answer.status ?? 200, { etag: '"1"', ...answer.headers }).end(answer.body);
  }

  private actionOf(
    { method, headers }: IncomingMessage,
    key: string,
    query: URLSearchParams,
    body: Buffer,
  ): [string, () => HttpResponse] {
    const [upload, version] = [query.get("uploadId"), query.get("versionId")];
    if (upload !== null)
      return this.actionOfUpload(method, upload, Number(query.get("partNumber")), body);
    if (method === "POST") return ["CreateMultipartUpload", () => this.begin(key)];
    if (method === "PUT") return ["PutObject", () => this.add(key, body)];
    if (method === "DELETE" && version === null) return ["DeleteObject", () => this.add(key)];
    if (version !== null)
      return ["DeleteObjectVersion", () => this.objects.set(key, this.without(key, version)) && {}];
    if (query.has("uploads")) return ["ListBucketMultipartUploads", () => this.listUploads()];
    return ["GetObject", () => this.get(key, headers.range)];
  }

  private actionOfUpload(
    method: string | undefined,
    id: string,
    part: number,
    body: Buffer,
  ): [string, () => HttpResponse] {
    const { key = "", parts = [] } = this.uploads.get(id) ?? {};
    if (method === "DELETE")
      return [
        "AbortMultipartUpload",
        () => (this.uploads.delete(id) ? {} : failure(404, "NoSuchUpload")),
      ];
    if (method === "PUT") return ["UploadPart", () => parts.splice(part - 1, 1, body) && {}];
    const complete = (): HttpResponse => {
      this.uploads.delete(id);
      return {
        ...this.add(key, Buffer.concat(parts)),
        body: "<CompleteMultipartUploadResult></CompleteMultipartUploadResult>",
      };
    };
    return ["CompleteMultipartUpload", complete];
  }

  private begin(key: string): HttpResponse {
    this.uploads.set(`u${++this.ids}`, { key, parts: [] });
    return {
      body: `<InitiateMultipartUploadResult><UploadId>u${this.ids}</UploadId></InitiateMultipartUploadResult>`,
    };
  }

  private listUploads(): HttpResponse {
    const all = [...this.uploads].map(
      ([id, { key }]) => `<Upload><Key>${key}</Key><UploadId>${id}</UploadId></Upload>`,
    );
    return { body: `<ListMultipartUploadsResult>${all.join("")}</ListMultipartUploadsResult>` };
  }

  private get(key: string, range = "0-"): HttpResponse {
    const [newest] = this.objects.get(key) ?? [];
    const headers = this.about(newest);
    if (newest?.bytes === undefined)
      return this.denied.has("ListBucket")
        ? failure(403, "AccessDenied")
        : { ...failure(404, "NoSuchKey"), headers };
    const [, from, to] = /(\d+)-(\d*)/.exec(range) ?? [];
    return { headers, body: newest.bytes.subarray(Number(from), to ? Number(to) + 1 : undefined) };
  }
}
