/** Serves /openapi.json. The code that writes it has a hundred modules, so it is loaded with the first request. */
import type { FastifyInstance, RouteOptions } from "fastify";

/** Must be called before the other routes are registered. */
export function registerOpenApiRoute(server: FastifyInstance, options: { readonly secured: boolean }): void {
  const routes: RouteOptions[] = [];
  let document: Promise<object> | undefined;
  server.get("/openapi.json", { config: { open: true } }, () => {
    document ??= import("../openapi.ts").then(({ describeRoutes }) => describeRoutes(routes, options));
    return document;
  });
  server.addHook("onRoute", (route) => {
    if (route.method !== "HEAD") routes.push({ ...route });
  });
}
