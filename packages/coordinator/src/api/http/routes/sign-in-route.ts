/**
 * GET /v1/sign-in: where people can sign in. It needs no key, because whoever asks has none yet.
 */
import type { FastifyInstance } from "fastify";
import type { ZodTypeProvider } from "fastify-type-provider-zod";
import { z } from "zod";
import type { SignIn } from "../../access/sign-in.ts";
import { errorAnswers, jsonAnswer } from "../error-schema.ts";
import { signInProvider } from "../shapes/access.ts";

export function registerSignInRoute(
  server: FastifyInstance,
  signIn: Pick<SignIn, "provider"> | undefined,
): void {
  server.withTypeProvider<ZodTypeProvider>().get("/v1/sign-in", {
    config: { open: true },
    schema: {
      tags: ["access"],
      operationId: "getSignIn",
      summary: "Where people can sign in. Send the token that they get there like a key.",
      response: {
        200: jsonAnswer(
          "The providers. None if people need a key.",
          z.object({ providers: z.array(signInProvider) }),
        ),
        ...errorAnswers("TRIAD_SIGN_IN_UNAVAILABLE"),
      },
    },
    handler: async () => ({ providers: signIn === undefined ? [] : [await signIn.provider()] }),
  });
}
