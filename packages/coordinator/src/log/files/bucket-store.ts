/** Objects in an S3 bucket. It reads the variables of the AWS command line. */
import { TriadError } from "@triad/protocol";
import { S3mini } from "s3mini";
import type { ObjectStore } from "./object-store.ts";

/** The smallest part that S3 takes. */
const PART_BYTES = 5 * 1024 * 1024;
const REQUEST_MS = 600_000;

/** Node copies a body of bytes, twice if it may be redirected. It sends a stream as it is. */
const fetchInPlace: typeof fetch = (url, init) => {
  const bytes = init?.body;
  if (!(bytes instanceof Uint8Array)) return fetch(url, init);
  const headers = new Headers(init?.headers);
  headers.set("content-length", String(bytes.length));
  return fetch(url, { ...init, headers, body: ReadableStream.from([bytes]), duplex: "half", redirect: "error" });
};

/** @param address `s3://BUCKET` or `s3://BUCKET/FOLDER` @throws TriadError TRIAD_CONFIG_INVALID */
export function bucketStore(address: string, env: Readonly<Record<string, string | undefined>>): ObjectStore {
  const [, bucket, folder = ""] = /^s3:\/\/([a-z0-9][a-z0-9.-]+)(?:\/([\w./-]*?)\/?)?$/.exec(address) ?? [];
  if (bucket === undefined) throw new TriadError("TRIAD_CONFIG_INVALID", "TRIAD_FILES must be a folder, s3://BUCKET or s3://BUCKET/FOLDER");
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey, AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, AWS_REGION } = env;
  if (!accessKeyId || !secretAccessKey)
    throw new TriadError("TRIAD_CONFIG_INVALID", "TRIAD_FILES names a bucket; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  const region = AWS_REGION || "us-east-1";
  const server = (AWS_ENDPOINT_URL_S3 || AWS_ENDPOINT_URL || `https://s3.${region}.amazonaws.com`).replace(/\/+$/, "");
  const s3 = new S3mini({
    accessKeyId,
    secretAccessKey,
    region,
    endpoint: `${server}/${bucket}`,
    requestAbortTimeout: REQUEST_MS,
    fetch: fetchInPlace,
  });
  const keyOf = (object: string): string => (folder === "" ? object : `${folder}/${object}`);
  return {
    put: (object, bytes) => put(s3, keyOf(object), bytes),
    async read(object, from, to) {
      const { body } = await s3.getObjectRaw(keyOf(object), false, from, to);
      if (body === null) throw new Error("the bucket sent no bytes");
      return body;
    },
    async remove(object) {
      const key = keyOf(object);
      for (const id of uploadIdsIn(await s3.listMultipartUploads("/", "", "GET", { prefix: key }), key))
        await s3.abortMultipartUpload(key, id);
      await s3.deleteObject(key);
    },
  };
}

/** A small object needs one request. A large one goes in parts, through one buffer. */
async function put(s3: S3mini, key: string, bytes: AsyncIterable<Uint8Array>): Promise<void> {
  const part = Buffer.allocUnsafeSlow(PART_BYTES);
  const sent: Awaited<ReturnType<S3mini["uploadPart"]>>[] = [];
  let upload: string | undefined;
  let filled = 0;
  const send = async (): Promise<void> => {
    upload ??= await s3.getMultipartUploadId(key);
    sent.push(await s3.uploadPart(key, upload, part.subarray(0, filled), sent.length + 1));
    filled = 0;
  };
  for await (const piece of bytes) {
    for (let at = 0; at < piece.length; ) {
      if (filled === PART_BYTES) await send();
      const some = piece.subarray(at, at + PART_BYTES - filled);
      part.set(some, filled);
      filled += some.length;
      at += some.length;
    }
  }
  if (upload === undefined) {
    await (await s3.putObject(key, part.subarray(0, filled))).body?.cancel();
    return;
  }
  await send();
  await s3.completeMultipartUpload(key, upload, sent);
}

/** The list is XML as an object, in which one upload is no array. */
function uploadIdsIn(listed: unknown, key: string): readonly string[] {
  if (typeof listed !== "object" || listed === null) return [];
  const { Key, UploadId } = listed as Readonly<Record<string, unknown>>;
  return Key === key && typeof UploadId === "string" ? [UploadId] : Object.values(listed).flatMap((inner) => uploadIdsIn(inner, key));
}
