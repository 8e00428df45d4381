/**
 * Shows the files of a message or of an answer. Their content is untrusted, so none may be executed
 * here: a picture is only shown in an `img`, and every other file is saved as plain bytes.
 */
import { type FileView, PICTURE_TYPES } from "@triad/protocol/words";
import { useEffect, useState } from "preact/hooks";
import { request } from "../../cluster.ts";
import { whole } from "../../format.ts";
import { Failed } from "../controls/states.tsx";

const PICTURE_BYTES_MAX = 20 * 1024 * 1024;
/** The object URL is revoked after this time. The browser has begun to save the file by then. */
const REVOKE_AFTER_MS = 60_000;

/**
 * Fetches the file into an object URL. The token is no cookie, so a plain link would be rejected.
 */
async function fetchObjectUrl(
  { id }: FileView,
  type: string,
  signal?: AbortSignal,
): Promise<string> {
  const response = await request(
    `/v1/files/${encodeURIComponent(id)}`,
    signal === undefined ? {} : { signal },
  );
  return URL.createObjectURL(new Blob([await response.blob()], { type }));
}

async function save(file: FileView): Promise<void> {
  const href = await fetchObjectUrl(file, "application/octet-stream");
  Object.assign(document.createElement("a"), { href, download: file.name }).click();
  setTimeout(() => URL.revokeObjectURL(href), REVOKE_AFTER_MS);
}

function OneFile({ file }: { readonly file: FileView }) {
  const { id, name, type, bytes } = file;
  const [picture, setPicture] = useState<string>();
  const [error, setError] = useState<unknown>();
  useEffect(() => {
    if (!PICTURE_TYPES.includes(type) || bytes > PICTURE_BYTES_MAX) return undefined;
    const controller = new AbortController();
    const showPicture = (address: string): void => {
      if (controller.signal.aborted) URL.revokeObjectURL(address);
      else controller.signal.addEventListener("abort", () => URL.revokeObjectURL(address));
      setPicture(address);
    };
    fetchObjectUrl(file, type, controller.signal).then(
      showPicture,
      (reason: unknown) => controller.signal.aborted || setError(reason),
    );
    return () => controller.abort();
  }, [id]);
  return (
    <li>
      {picture === undefined ? null : <img src={picture} alt={name} />}
      <button
        type="button"
        title="Save this file"
        onClick={() => save(file).then(() => setError(undefined), setError)}
      >
        <bdi>{name}</bdi>
      </button>
      <small class="quiet">
        {type}, {whole(Math.ceil(bytes / 1024))} KiB
      </small>
      {error === undefined ? null : <Failed error={error} />}
    </li>
  );
}

export function Files({ of: files = [] }: { readonly of: readonly FileView[] | undefined }) {
  if (files.length === 0) return null;
  return (
    <ul class="files" aria-label="Files">
      {files.map((file, at) => (
        <OneFile key={`${at} ${file.id}`} file={file} />
      ))}
    </ul>
  );
}
