/**
 * The chat templates that earlier releases gave to endpoints, by the first release that had the text. An endpoint keeps
 * its copy. `compiled.js` has them as functions, for a host that cannot load code.
 */
import discord_0_4_0 from "./templates/0.4.0_discord.txt" with { type: "text" };
import slack_0_4_0 from "./templates/0.4.0_slack.txt" with { type: "text" };
import teams_0_4_0 from "./templates/0.4.0_teams.txt" with { type: "text" };
import discord_0_6_0 from "./templates/0.6.0_discord.txt" with { type: "text" };
import slack_0_6_0 from "./templates/0.6.0_slack.txt" with { type: "text" };

export const EARLIER_TEMPLATES: Readonly<Record<string, string>> = {
  "0.4.0_discord": discord_0_4_0,
  "0.4.0_slack": slack_0_4_0,
  "0.4.0_teams": teams_0_4_0,
  "0.6.0_discord": discord_0_6_0,
  "0.6.0_slack": slack_0_6_0,
};
