/**
 * Objects in an S3 bucket. It reads the variables of the AWS command line. Only a coordinator with
 * an `s3://` address loads this file.
 */
import http from "node:http";
import https from "node:https";
import { type CompletedPart, S3, S3ServiceException } from "@aws-sdk/client-s3";
import { TriadError } from "@triad/protocol";
import { MissingObject, type ObjectStore } from "./object-store.ts";

/** The smallest part that S3 takes. */
const PART_BYTES = 5 * 1024 * 1024;
/** A request fails if its connection is silent for this long. */
const SILENT_MS = 600_000;
/** The requests of a removal carry no bytes, and a deletion waits for them. */
const REMOVAL_MS = 30_000;
/**
 * Each repeated request of an upload can leave a version. Far more than that means that the server
 * does not delete them.
 */
const VERSIONS_MAX = 64;
/** The version of an object that was stored while the bucket had no versioning. */
const NO_VERSION = "null";

interface ObjectLocation {
  readonly Bucket: string;
  readonly Key: string;
}

const statusOf = (error: unknown): number | undefined =>
  error instanceof S3ServiceException ? error.$metadata.httpStatusCode : undefined;

/** @param address `s3://BUCKET` or `s3://BUCKET/FOLDER` @throws TriadError TRIAD_CONFIG_INVALID */
export function bucketStore(
  address: string,
  env: Readonly<Record<string, string | undefined>>,
): ObjectStore {
  const [, bucket, folder = ""] =
    /^s3:\/\/([a-z0-9][a-z0-9.-]+)(?:\/([\w./-]*?)\/?)?$/.exec(address) ?? [];
  if (bucket === undefined)
    throw new TriadError(
      "TRIAD_CONFIG_INVALID",
      "TRIAD_FILES must be a folder, s3://BUCKET or s3://BUCKET/FOLDER",
    );
  const {
    AWS_ACCESS_KEY_ID: accessKeyId,
    AWS_SECRET_ACCESS_KEY: secretAccessKey,
    AWS_SESSION_TOKEN: sessionToken,
  } = env;
  if (!accessKeyId || !secretAccessKey)
    throw new TriadError(
      "TRIAD_CONFIG_INVALID",
      "TRIAD_FILES names a bucket; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
    );
  const region = env["AWS_REGION"] || "us-east-1";
  const s3 = new S3({
    region,
    endpoint:
      env["AWS_ENDPOINT_URL_S3"] || env["AWS_ENDPOINT_URL"] || `https://s3.${region}.amazonaws.com`,
    credentials: { accessKeyId, secretAccessKey, ...(sessionToken ? { sessionToken } : {}) },
    // The variables above decide alone. The SDK would also read these settings from a profile.
    forcePathStyle: true,
    useDualstackEndpoint: false,
    useFipsEndpoint: false,
    defaultsMode: "legacy",
    // The signature covers the bytes already, and many other servers refuse the newer checksums.
    requestChecksumCalculation: "WHEN_REQUIRED",
    responseChecksumValidation: "WHEN_REQUIRED",
    // The agents of the process know its proxy. A request with `Expect` would get another agent.
    expectContinueHeader: false,
    requestHandler: {
      httpAgent: http.globalAgent,
      httpsAgent: https.globalAgent,
      socketTimeout: SILENT_MS,
    },
  });
  return new BucketStore(s3, (object) => ({
    Bucket: bucket,
    Key: folder === "" ? object : `${folder}/${object}`,
  }));
}

class BucketStore implements ObjectStore {
  private readonly s3: S3;
  private readonly locate: (object: string) => ObjectLocation;
  /**
   * The ids of the uploads in parts that this process has begun and not completed, by their keys.
   */
  private readonly begun = new Map<string, string>();

  constructor(s3: S3, locate: (object: string) => ObjectLocation) {
    this.s3 = s3;
    this.locate = locate;
  }

  /** A small object needs one request. A large one goes in parts, through one buffer. */
  async put(object: string, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const location = this.locate(object);
    const part = Buffer.allocUnsafeSlow(PART_BYTES);
    const Parts: CompletedPart[] = [];
    let filled = 0;
    const send = async (): Promise<string> => {
      const UploadId = this.begun.get(location.Key) ?? (await this.begin(location));
      const PartNumber = Parts.length + 1;
      const { ETag } = await this.s3.uploadPart({
        ...location,
        UploadId,
        PartNumber,
        Body: part.subarray(0, filled),
      });
      Parts.push({ ETag, PartNumber });
      filled = 0;
      return UploadId;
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
    if (Parts.length === 0)
      await this.s3.putObject({ ...location, Body: part.subarray(0, filled) });
    else
      await this.s3.completeMultipartUpload({
        ...location,
        UploadId: await send(),
        MultipartUpload: { Parts },
      });
    this.begun.delete(location.Key);
  }

  async read(object: string, from: number, to: number): Promise<AsyncIterable<Uint8Array>> {
    try {
      return (await this.s3.getObject({ ...this.locate(object), Range: `bytes=${from}-${to - 1}` }))
        .Body as AsyncIterable<Uint8Array>;
    } catch (error) {
      // A missing bucket or a proxy answers 404 too, which says nothing about the object.
      const isMissing = error instanceof S3ServiceException && error.name === "NoSuchKey";
      throw isMissing ? new MissingObject(object, error) : error;
    }
  }

  async remove(object: string): Promise<void> {
    const location = this.locate(object);
    const limit = { abortSignal: AbortSignal.timeout(REMOVAL_MS) };
    const wasWhole = await this.deleteVersions(location, limit);
    const known = this.begun.get(location.Key);
    for (const UploadId of known !== undefined
      ? [known]
      : wasWhole
        ? []
        : await this.listUploads(location, limit)) {
      await this.s3
        .abortMultipartUpload({ ...location, UploadId }, limit)
        .catch((error: unknown) => {
          if (statusOf(error) !== 404) throw error;
        });
    }
    this.begun.delete(location.Key);
  }

  private async begin(location: ObjectLocation): Promise<string> {
    const { UploadId } = await this.s3.createMultipartUpload(location);
    if (UploadId === undefined) throw new Error("the bucket gave the upload no id");
    this.begun.set(location.Key, UploadId);
    return UploadId;
  }

  /**
   * In a bucket with versioning, a deletion without a version only hides the bytes behind a marker.
   * Returns whether there was an object.
   */
  private async deleteVersions(location: ObjectLocation, limit: Limit): Promise<boolean> {
    for (let deleted = 0; deleted < VERSIONS_MAX; deleted++) {
      const newest = await this.newest(location, limit);
      if (newest === "none") return deleted > 0;
      if (newest !== "unknown" && newest.version !== NO_VERSION) {
        await this.s3.deleteObject({ ...location, VersionId: newest.version }, limit);
        continue;
      }
      // This needs no right to delete versions. It also fails if the bucket refuses the key as a
      // whole.
      const { DeleteMarker, VersionId } = await this.s3.deleteObject(location, limit);
      if (DeleteMarker === true && newest !== "unknown")
        await this.s3.deleteObject({ ...location, VersionId: NO_VERSION }, limit);
      if (DeleteMarker === true) await this.s3.deleteObject({ ...location, VersionId }, limit);
      if (DeleteMarker !== true || newest === "unknown") return deleted > 0 || newest !== "unknown";
    }
    throw new Error(`the bucket still has ${location.Key} after ${VERSIONS_MAX} deletions`);
  }

  /**
   * The newest version, which may be a marker. S3 does not tell a key without `s3:ListBucket` that
   * an object is missing.
   */
  private async newest(
    location: ObjectLocation,
    limit: Limit,
  ): Promise<{ readonly version: string } | "none" | "unknown"> {
    try {
      return { version: (await this.s3.headObject(location, limit)).VersionId ?? NO_VERSION };
    } catch (error) {
      if (
        !(error instanceof S3ServiceException) ||
        (statusOf(error) !== 403 && statusOf(error) !== 404)
      )
        throw error;
      const { "x-amz-delete-marker": isMarker, "x-amz-version-id": version } =
        error.$response?.headers ?? {};
      if (isMarker === "true" && version !== undefined) return { version };
      return statusOf(error) === 404 ? "none" : "unknown";
    }
  }

  /**
   * The uploads of a process that has crashed. If the key may not list them, only a lifecycle rule
   * of the bucket can remove them.
   */
  private async listUploads(
    { Bucket, Key }: ObjectLocation,
    limit: Limit,
  ): Promise<readonly string[]> {
    try {
      const { Uploads = [] } = await this.s3.listMultipartUploads({ Bucket, Prefix: Key }, limit);
      return Uploads.flatMap((upload) => (upload.Key === Key ? (upload.UploadId ?? []) : []));
    } catch (error) {
      if (statusOf(error) === 403) return [];
      throw error;
    }
  }
}

interface Limit {
  readonly abortSignal: AbortSignal;
}
