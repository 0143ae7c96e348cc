/** The `Sandbox` of a host that cannot load code: it runs the built-in templates, which are part of the bundle. */
import { READY, READY_NAMES } from "../../actors/delivery/transform/ready.ts";
import discord from "../../actors/delivery/transform/ready/discord.js";
import slack from "../../actors/delivery/transform/ready/slack.js";
import teams from "../../actors/delivery/transform/ready/teams.js";
import type { Sandbox } from "../../lib/runtime/ports.ts";

const WHY = "Cloudflare Workers cannot load code at run time";
const MODULES = { slack, teams, discord };

export const presetsOnly: Sandbox = {
  whyNoOwnCode: WHY,
  async run({ code, event }) {
    const name = READY_NAMES.find((name) => READY[name].code === code);
    if (name === undefined) return { kind: "failed", error: `${WHY}.` };
    const body = event === null ? null : MODULES[name](JSON.parse(event)).body;
    return { kind: "made", headers: "{}", body: JSON.stringify(body) };
  },
};
