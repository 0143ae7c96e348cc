/** Reads the latest messages of an application and the latest attempts at an endpoint. */
import { elementsOf, JsonText, membersOf } from "../../../lib/json/json.ts";
import { type Json, segment } from "../../api.ts";
import type { SvixClient } from "./client.ts";

export const SAMPLE_SIZE = 50;

export interface SampledMessage {
  row: Json;
  /** As Svix has it. Parsing would hide a key that stands twice, and change the size. */
  payload: string;
}

/** Null: Svix has no such list. @throws Refused */
async function readPage(svix: SvixClient, path: string, what: string): Promise<JsonText | null> {
  const response = await svix.get(`${path}&limit=${SAMPLE_SIZE}`), { status, body, text } = response;
  if (status === 404) return null;
  const isPage = status === 200 && Array.isArray(body?.data) &&
    body.data.every((row: Json) => typeof row?.id === "string");
  if (!isPage) throw svix.unexpected(response, what);
  return membersOf(new JsonText(text, body))!.get("data")!;
}

export async function recentMessages(svix: SvixClient, app: string): Promise<SampledMessage[]> {
  const page = await readPage(svix, `/app/${segment(app)}/msg?with_content=true`, "the messages");
  return (page === null ? [] : elementsOf(page)!).map((message) => ({
    row: message.value,
    payload: membersOf(message)!.get("payload")?.text ?? "{}",
  }));
}

export async function recentAttempts(svix: SvixClient, app: string, endpoint: string): Promise<Json[]> {
  const path = `/app/${segment(app)}/attempt/endpoint/${segment(endpoint)}?with_content=false`;
  return (await readPage(svix, path, "the attempts"))?.value as Json[] | undefined ?? [];
}
