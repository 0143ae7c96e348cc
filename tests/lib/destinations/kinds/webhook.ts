import { responding } from "../chat/support.ts";
import type { Fixture } from "../support.ts";

export default {
  given: { url: "https://receiver.example.com/in", auth: { type: "bearer", token: "a-long-bearer-token" } },
  secrets: ["a-long-bearer-token"],
  accepted: responding(204),
  messageOf: ({ body, headers }) => ({ body, attributes: headers }),
} satisfies Fixture;
