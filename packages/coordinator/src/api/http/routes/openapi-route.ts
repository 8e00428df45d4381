/**
 * Serves /openapi.json. The code that writes it has a hundred modules, so it is loaded with the
 * first request.
 */
import type { FastifyInstance, RouteOptions } from "fastify";

/** Must be called before the other routes are registered. */
export function registerOpenApiRoute(
  server: FastifyInstance,
  options: { readonly secured: boolean },
): void {
  const routes: RouteOptions[] = [];
  let document: Promise<object> | undefined;
  server.get("/openapi.json", { config: { open: true } }, async ({ headers }) => {
    document ??= import("../openapi.ts").then(({ describeRoutes }) =>
      describeRoutes(routes, options),
    );
    // Behind a proxy, generated clients need its path. It is relative to the address of this
    // document.
    const path = /^(?:\/[\w.~-]+)+/.exec(String(headers["x-forwarded-prefix"] ?? ""))?.[0];
    return path === undefined ? document : { ...(await document), servers: [{ url: path }] };
  });
  server.addHook("onRoute", (route) => {
    if (route.method !== "HEAD") routes.push({ ...route });
  });
}
