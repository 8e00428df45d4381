import type { FastifyRequest } from "fastify";

/**
 * The coordinator's address as the client knows it. Use it only in the answer to this request,
 * because its sender chooses these headers.
 */
export function getBaseAddress({ headers, protocol, host }: FastifyRequest): string {
  const forwarded = (name: string): string | undefined =>
    headers[`x-forwarded-${name}`]?.toString().split(",")[0]?.trim();
  return `${forwarded("proto") ?? protocol}://${forwarded("host") ?? host}${forwarded("prefix")?.replace(/\/$/, "") ?? ""}`;
}
