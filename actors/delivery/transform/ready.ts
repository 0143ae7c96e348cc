/** Code that is ready to use. An endpoint gets a copy, so a later release changes nothing that it sends. */
import discord from "./ready/discord.js" with { type: "text" };
import slack from "./ready/slack.js" with { type: "text" };
import teams from "./ready/teams.js" with { type: "text" };

export const READY = {
  slack: { title: "Slack", code: slack },
  teams: { title: "Teams", code: teams },
  discord: { title: "Discord", code: discord },
};
export type ReadyName = keyof typeof READY;
export const READY_NAMES = Object.keys(READY) as ReadyName[];
