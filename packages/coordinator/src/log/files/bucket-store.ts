/**
 * Objects in an S3 bucket. It reads the variables of the AWS command line. Only a coordinator with
 * an `s3://` address loads this file.
 */
import http from "node:http";
import https from "node:https";
import type { CompletedPart, S3 } from "@aws-sdk/client-s3";
import { TriadError } from "@triad/protocol";
import { S3_PACKAGES } from "@triad/protocol/internal";
import { requireOptional } from "../../optional-packages.ts";
import { MissingObject, type ObjectStore } from "./object-store.ts";

const load = requireOptional("a bucket in TRIAD_FILES", S3_PACKAGES);
const sdk: typeof import("@aws-sdk/client-s3") = load("@aws-sdk/client-s3");

/** The smallest part that S3 takes. */
const PART_BYTES = 5 * 1024 * 1024;
/** A request fails if its connection is silent for this long. */
const SOCKET_TIMEOUT_MS = 600_000;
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

const getHttpStatus = (error: unknown): number | undefined =>
  error instanceof sdk.S3ServiceException ? error.$metadata.httpStatusCode : undefined;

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
  const s3 = new sdk.S3({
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
      socketTimeout: SOCKET_TIMEOUT_MS,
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
  /** The ids of this process's unfinished multipart uploads, by object key. */
  private readonly multipartUploadIds = new Map<string, string>();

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
    const uploadPart = async (): Promise<string> => {
      const UploadId =
        this.multipartUploadIds.get(location.Key) ?? (await this.beginMultipartUpload(location));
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
        if (filled === PART_BYTES) await uploadPart();
        const slice = piece.subarray(at, at + PART_BYTES - filled);
        part.set(slice, filled);
        filled += slice.length;
        at += slice.length;
      }
    }
    if (Parts.length === 0)
      await this.s3.putObject({ ...location, Body: part.subarray(0, filled) });
    else
      await this.s3.completeMultipartUpload({
        ...location,
        UploadId: await uploadPart(),
        MultipartUpload: { Parts },
      });
    this.multipartUploadIds.delete(location.Key);
  }

  async read(object: string, from: number, to: number): Promise<AsyncIterable<Uint8Array>> {
    try {
      return (await this.s3.getObject({ ...this.locate(object), Range: `bytes=${from}-${to - 1}` }))
        .Body as AsyncIterable<Uint8Array>;
    } catch (error) {
      // A missing bucket or a proxy answers 404 too, which says nothing about the object.
      const isMissing = error instanceof sdk.S3ServiceException && error.name === "NoSuchKey";
      throw isMissing ? new MissingObject(object, error) : error;
    }
  }

  /** Deletes all versions of the object, and aborts its unfinished multipart uploads. */
  async remove(object: string): Promise<void> {
    const location = this.locate(object);
    const options = { abortSignal: AbortSignal.timeout(REMOVAL_MS) };
    const didExist = await this.deleteVersions(location, options);
    const openUploadId = this.multipartUploadIds.get(location.Key);
    for (const UploadId of openUploadId !== undefined
      ? [openUploadId]
      : didExist
        ? []
        : await this.listUploads(location, options)) {
      await this.s3
        .abortMultipartUpload({ ...location, UploadId }, options)
        .catch((error: unknown) => {
          if (getHttpStatus(error) !== 404) throw error;
        });
    }
    this.multipartUploadIds.delete(location.Key);
  }

  private async beginMultipartUpload(location: ObjectLocation): Promise<string> {
    const { UploadId } = await this.s3.createMultipartUpload(location);
    if (UploadId === undefined) throw new Error("the bucket gave the upload no id");
    this.multipartUploadIds.set(location.Key, UploadId);
    return UploadId;
  }

  /**
   * In a bucket with versioning, a deletion without a version only hides the bytes behind a marker.
   * Returns whether there was an object.
   */
  private async deleteVersions(
    location: ObjectLocation,
    options: RequestOptions,
  ): Promise<boolean> {
    for (let deleted = 0; deleted < VERSIONS_MAX; deleted++) {
      const newest = await this.findNewestVersion(location, options);
      if (newest === "none") return deleted > 0;
      if (newest !== "unknown" && newest.version !== NO_VERSION) {
        await this.s3.deleteObject({ ...location, VersionId: newest.version }, options);
        continue;
      }
      // A plain delete needs no permission to delete versions, and fails if the credentials are
      // invalid. If it only adds a delete marker, the "null" version and the marker are deleted
      // next.
      const { DeleteMarker, VersionId } = await this.s3.deleteObject(location, options);
      if (DeleteMarker === true && newest !== "unknown")
        await this.s3.deleteObject({ ...location, VersionId: NO_VERSION }, options);
      if (DeleteMarker === true) await this.s3.deleteObject({ ...location, VersionId }, options);
      if (DeleteMarker !== true || newest === "unknown") return deleted > 0 || newest !== "unknown";
    }
    throw new Error(`the bucket still has ${location.Key} after ${VERSIONS_MAX} deletions`);
  }

  /**
   * The newest version, which may be a delete marker. "unknown" means a 403, which S3 also returns
   * for a missing object if the credentials lack `s3:ListBucket`.
   */
  private async findNewestVersion(
    location: ObjectLocation,
    options: RequestOptions,
  ): Promise<{ readonly version: string } | "none" | "unknown"> {
    try {
      return { version: (await this.s3.headObject(location, options)).VersionId ?? NO_VERSION };
    } catch (error) {
      if (
        !(error instanceof sdk.S3ServiceException) ||
        (getHttpStatus(error) !== 403 && getHttpStatus(error) !== 404)
      )
        throw error;
      const { "x-amz-delete-marker": isMarker, "x-amz-version-id": version } =
        error.$response?.headers ?? {};
      if (isMarker === "true" && version !== undefined) return { version };
      return getHttpStatus(error) === 404 ? "none" : "unknown";
    }
  }

  /**
   * The uploads of a process that has crashed. If the credentials may not list them, only a
   * lifecycle rule of the bucket can remove them.
   */
  private async listUploads(
    { Bucket, Key }: ObjectLocation,
    options: RequestOptions,
  ): Promise<readonly string[]> {
    try {
      const { Uploads = [] } = await this.s3.listMultipartUploads({ Bucket, Prefix: Key }, options);
      return Uploads.flatMap((upload) => (upload.Key === Key ? (upload.UploadId ?? []) : []));
    } catch (error) {
      if (getHttpStatus(error) === 403) return [];
      throw error;
    }
  }
}

interface RequestOptions {
  readonly abortSignal: AbortSignal;
}
