/** The routes of dead letters and outboxes. */
import { type ConsoleRow, get, post } from "../../table.ts";
import { redrive, redriveAll } from "./dead_letters.tsx";
import { forgetOutbox, registerType } from "./outboxes.tsx";
import { systemPage } from "./page.tsx";

export const systemRows: readonly ConsoleRow[] = [
  get("/system", "platform:read", systemPage),
  post("/dead-letters/redrive", "platform:ops", redriveAll),
  post("/dead-letters/{dead_letter_id}/redrive", "platform:ops", redrive),
  post("/outboxes/register", "platform:ops", registerType),
  post("/outboxes/forget", "platform:ops", forgetOutbox),
];
