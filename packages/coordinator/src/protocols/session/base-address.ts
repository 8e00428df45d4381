import type { FastifyRequest } from "fastify";

/**
 * The coordinator's base URL as the client knows it. Use it only in the response to this request,
 * because the sender can put anything into these headers.
 */
export function getBaseAddress({ headers, protocol, host }: FastifyRequest): string {
  const forwarded = (name: string): string | undefined =>
    headers[`x-forwarded-${name}`]?.toString().split(",")[0]?.trim();
  return `${forwarded("proto") ?? protocol}://${forwarded("host") ?? host}${forwarded("prefix")?.replace(/\/$/, "") ?? ""}`;
}
