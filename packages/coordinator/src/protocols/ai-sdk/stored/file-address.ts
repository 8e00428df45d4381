/**
 * Builds and verifies the URLs from which a browser loads the files of a stored chat. An <img>
 * sends no token. So if the browser calls the coordinator directly, the URL has a grant: a
 * signature that gives access to this file of this chat for an hour.
 */
import { timingSafeEqual } from "node:crypto";
import { FILE_URL_PREFIX, nameIn, TriadError } from "@triad/protocol";
import type { FastifyRequest } from "fastify";
import type { AdapterPorts } from "../../adapter-ports.ts";
import { getBaseAddress } from "../../session/base-address.ts";

type Ports = Pick<AdapterPorts, "sign" | "clock">;

/** Returns the address of the file with this id. */
export type FileAddress = (file: string) => string;

const GRANT_MS = 3_600_000;

/** A server that proxies the requests sends its own path in the header `triad-chat-path`. */
export function addressFiles(
  { sign, clock }: Ports,
  request: FastifyRequest,
  chat: { readonly id: string; readonly key: string },
): FileAddress {
  const serverPath = request.headers["triad-chat-path"];
  const base = `${serverPath ?? `${getBaseAddress(request)}/v1/chat`}/${encodeURIComponent(chat.id.toWellFormed())}`;
  const needsGrant = serverPath === undefined && request.caller.subject !== undefined;
  return (file) => {
    const address = `${base}/files/${nameIn(file)}`;
    const claim = `${chat.key}.${Math.floor(clock.wallMs()) + GRANT_MS}`;
    const signature = needsGrant ? sign(`${claim} ${nameIn(file)}`)[0] : undefined;
    return signature === undefined ? address : `${address}?grant=${claim}.${signature}`;
  };
}

/** Returns the key of the grant's chat. @throws TriadError TRIAD_UNAUTHORIZED */
export function verifyGrant({ sign, clock }: Ports, grant: string, file: string): string {
  // A grant is `chatKey.expiry.signature`. `sign` returns a signature for each configured key.
  const [, key = "", untilMs, signature] =
    /^([0-9a-f]{64})\.(\d+)\.([0-9a-f]{64})$/.exec(grant) ?? [];
  const validSignatures = sign(`${key}.${untilMs} ${file}`);
  const isSigned =
    signature !== undefined &&
    validSignatures.some((one) => timingSafeEqual(Buffer.from(signature), Buffer.from(one)));
  if (isSigned && clock.wallMs() < Number(untilMs)) return key;
  throw new TriadError(
    "TRIAD_UNAUTHORIZED",
    "This address is wrong or has expired. Open the chat again for a new one.",
  );
}

/** Puts the file's URL into a part or chunk that refers to a stored file. */
export function withAddress<T extends { readonly type: string }>(
  part: T,
  address: FileAddress | undefined,
): T {
  if (address === undefined) return part;
  if ("url" in part && typeof part.url === "string" && part.url.startsWith(FILE_URL_PREFIX))
    return { ...part, url: address(part.url.slice(FILE_URL_PREFIX.length)) };
  const data = part.type === "data-file" && "data" in part ? Object(part.data) : {};
  const url = typeof data.id === "string" ? address(data.id) : "";
  // The chat UI builds the URL of an answer's file from its id, so `url` is added only if it has a
  // grant.
  return url.includes("?grant=") ? { ...part, data: { ...data, url } } : part;
}
