/**
 * Sends the files of a folder with @fastify/send. It is loaded for the first request, unlike the
 * plugin @fastify/static, which every start of a coordinator would have to load.
 */
import type { FastifyReply, FastifyRequest } from "fastify";

const SUFFIXES = { br: ".br", gzip: ".gz" } as const;

interface StaticFolder {
  readonly root: string;
  /**
   * The dashboard's build has written the folder, so each file has a Brotli and a gzip copy. Such
   * files get no ETag, which is made of the size and the modification time. Both can be the same in
   * two releases, and a browser would then keep a page whose script no longer exists.
   */
  readonly isBuilt: boolean;
}

/** Sends a file, or 304 if the client has it. Returns false if there is no such file. */
export async function sendFile(
  { root, isBuilt }: StaticFolder,
  name: string,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<boolean> {
  const [{ default: send }, { default: negotiate }] = await Promise.all([
    import("@fastify/send"),
    import("@fastify/accept-negotiator"),
  ]);
  const accepted = String(request.headers["accept-encoding"] ?? "");
  const encoding = isBuilt ? negotiate(accepted, ["br", "gzip"]) : null;
  const file = await send(request.raw, encoding === null ? name : name + SUFFIXES[encoding], {
    root,
    etag: !isBuilt,
    lastModified: false,
    acceptRanges: false,
    cacheControl: false,
    contentType: false,
  });
  if (file.type === "error" && file.statusCode >= 500) throw file.metadata.error;
  if (file.type !== "file") return false;
  reply.code(file.statusCode).headers({ ...file.headers, vary: "accept-encoding" });
  if (encoding !== null) reply.header("content-encoding", encoding);
  void reply.type(`${send.mime.getType(name)}; charset=utf-8`).send(file.stream);
  return true;
}
