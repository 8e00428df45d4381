/**
 * GET /v1/backup: the cluster's state and files as one archive. An error before the first byte is
 * an ordinary error answer. After that, the connection is closed.
 */
import { Readable } from "node:stream";
import { limits, messageOf, TriadError } from "@triad/protocol";
import type { FastifyInstance } from "fastify";
import type { ZodTypeProvider } from "fastify-type-provider-zod";
import { z } from "zod";
import type { BackupFiles, LiveBackup } from "../../../backup/live-backup.ts";
import type { CommandApi } from "../../requests/commands.ts";
import { sendDownload } from "../download.ts";
import { BODY_ERRORS, errorAnswers, jsonAnswer, textAnswer } from "../error-schema.ts";
import type { HeldRequests } from "../held-requests.ts";
import { emptyBodySchema } from "../shapes/requests.ts";
import type { FileApi } from "./file-routes.ts";

export function registerBackupRoutes(
  server: FastifyInstance,
  backup: Pick<LiveBackup, "open"> | undefined,
  commands: Pick<CommandApi, "noteBackup" | "pauseRetention">,
  held: HeldRequests,
  files: Pick<FileApi, "read"> | undefined,
): void {
  const readFile: BackupFiles["read"] = async (file) =>
    files?.read(file).catch((error: unknown) => {
      if (error instanceof TriadError && error.code === "TRIAD_FILE_NOT_FOUND") return undefined;
      throw error;
    });
  server.post("/v1/backup/pause-retention", {
    config: { right: "operate" },
    schema: {
      tags: ["operations"],
      operationId: "pauseRetention",
      summary:
        "Pause retention for two minutes. Repeat it while you copy the files of a backup. Explicit deletions continue.",
      body: emptyBodySchema,
      response: {
        200: jsonAnswer("Retention is paused.", z.object({ pausedMs: z.number().int() })),
        ...errorAnswers(...BODY_ERRORS, "TRIAD_NOT_AVAILABLE", "TRIAD_UNKNOWN_OUTCOME"),
      },
    },
    handler: async () => {
      await commands.pauseRetention();
      return { pausedMs: limits.RETENTION_PAUSE_MS };
    },
  });
  server.withTypeProvider<ZodTypeProvider>().get("/v1/backup", {
    config: { right: "operate" },
    // A HEAD would read the state and send nothing.
    exposeHeadRoute: false,
    schema: {
      tags: ["operations"],
      operationId: "getBackup",
      summary:
        "A backup of everything that the cluster has accepted, as a tar archive for `triad restore`.",
      description:
        "The archive is complete if it ends with `contents.sha256`. `triad backup` checks this, and the SHA-256 of each part. `contents.json` counts the files that are missing or damaged.",
      querystring: z.strictObject({
        files: z
          .exactOptional(z.enum(["true", "false"]))
          .describe("`false` leaves out the uploaded and generated files."),
      }),
      response: {
        200: textAnswer("The archive.", "application/x-tar"),
        ...errorAnswers("TRIAD_NOT_AVAILABLE", "TRIAD_BACKUP_FAILED", "TRIAD_UNKNOWN_OUTCOME"),
      },
    },
    handler: async (request, reply) => {
      if (backup === undefined)
        throw new TriadError("TRIAD_NOT_AVAILABLE", "This coordinator can't make backups.");
      const { signal, release } = held.hold(reply.raw);
      try {
        const pauseRetention = (): Promise<void> =>
          commands.pauseRetention().catch((error: unknown) => {
            request.log.warn(
              { error: messageOf(error) },
              "retention may remove files during the backup",
            );
          });
        const hasFiles = request.query.files !== "false";
        const open = await backup.open(
          signal,
          hasFiles ? { read: readFile, pauseRetention } : undefined,
        );
        // No byte is sent before the download is in the audit log.
        await commands.noteBackup(request.caller.who).catch(async (error: unknown) => {
          await open.close();
          throw error;
        });
        request.log.info({ who: request.caller.who }, "a backup is downloaded");
        try {
          const body = Readable.fromWeb(open.bytes);
          await sendDownload(reply, { name: "a backup", type: "application/x-tar", body, signal });
        } finally {
          await open.close();
        }
      } finally {
        release();
      }
      return reply;
    },
  });
}
