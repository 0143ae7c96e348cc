/** The routes of dead letters and outboxes. */
import { type ConsoleRow, get, post } from "../../table.ts";
import { deadLetters, redrive, redriveAll } from "../dead_letters.tsx";
import { forgetOutbox, outboxesPage, registerType } from "../outboxes.tsx";

export const systemRows: readonly ConsoleRow[] = [
  get("/dead-letters", "platform:ops", deadLetters),
  post("/dead-letters/redrive", "platform:ops", redriveAll),
  post("/dead-letters/{dead_letter_id}/redrive", "platform:ops", redrive),
  get("/outboxes", "platform:ops", outboxesPage),
  post("/outboxes/register", "platform:ops", registerType),
  post("/outboxes/forget", "platform:ops", forgetOutbox),
];
