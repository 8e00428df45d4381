import { integer, jsonb, pgTable, text } from "drizzle-orm/pg-core";

/** It has no unique key, so a repeated call would add a row. */
export const refunds = pgTable("refunds", { order: integer("order_id"), method: text("method") });

export const chats = pgTable("chats", { id: text("id").primaryKey(), messages: jsonb("messages") });
