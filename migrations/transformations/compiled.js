// Generated from the chat templates. Do not edit:
// UPDATE_GOLDEN=1 deno task test tests/runtimes/workers/presets
// deno-fmt-ignore-file
// deno-lint-ignore-file
export const COMPILED = {
// 0.4.0_discord
"a14e4553c04c286d5cb86915b66a55dc49016ea05542cb61fa58483f53b882fd": (JSON, __pylota) => {
const transform = (event) => ({
  body: {
    allowed_mentions: { parse: [] }, // an event cannot ping anybody
    embeds: [{
      title: plain(short(event.type, 128)),
      fields: fieldsOf(event.data).map(([name, value]) => ({
        name: plain(short(name, 30)),
        value: plain(short(value, 250)),
        inline: true,
      })),
      footer: { text: event.id },
      timestamp: event.occurred_at,
    }],
  },
});
function plain(text) {
  return text.replace(/[\\*_~`|<>[\]#]/g, "\\$&");
}
function fieldsOf(data) {
  const named = data !== null && typeof data === "object" && !Array.isArray(data);
  return Object.entries(named ? data : { data }).slice(0, 10);
}
function short(value, max) {
  const text = (typeof value === "string" ? value : JSON.stringify(value)).trim() || "-";
  return text.length <= max ? text :  __pylota.text((text.slice(0, max - 1).toWellFormed()),"") + "…";
}
return transform;
},
// 0.4.0_slack
"4eaf01a8381e936f8302de22ddd748195fa1216be16a6a2ea91748e6cdfc1b6f": (JSON, __pylota) => {
const transform = (event) => {
  const fields = fieldsOf(event.data)
    .map(([name, value]) => plain(`${ __pylota.text((short(name, 40)),"")}:\n${ __pylota.text((short(value, 250)),"")}`));
  return {
    body: {
      text: event.type,
      blocks: [
        { type: "header", text: plain(short(event.type, 150)) },
        ...(fields.length > 0 ? [{ type: "section", fields }] : []),
        { type: "context", elements: [plain(`${ __pylota.text((event.id),"id")} · ${ __pylota.text((event.occurred_at),"occurred_at")}`)] },
      ],
    },
  };
};
function plain(text) {
  const safe = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  return { type: "plain_text", text: safe, emoji: false };
}
function fieldsOf(data) {
  const named = data !== null && typeof data === "object" && !Array.isArray(data);
  return Object.entries(named ? data : { data }).slice(0, 10);
}
function short(value, max) {
  const text = (typeof value === "string" ? value : JSON.stringify(value)).trim() || "-";
  return text.length <= max ? text :  __pylota.text((text.slice(0, max - 1).toWellFormed()),"") + "…";
}
return transform;
},
// 0.4.0_teams
"f8f86973d2c5fb2f46a8f5db9c2b2f28b1b2a2149bc5d3372a289237f078755d": (JSON, __pylota) => {
const transform = (event) => ({
  body: {
    type: "message",
    attachments: [{
      contentType: "application/vnd.microsoft.card.adaptive",
      contentUrl: null,
      content: {
        $schema: "http://adaptivecards.io/schemas/adaptive-card.json",
        type: "AdaptiveCard",
        version: "1.4",
        body: [
          line({ text: event.type, size: "Medium", weight: "Bolder" }),
          ...fieldsOf(event.data).map(([name, value]) =>
            line({ text: `${ __pylota.text((short(name, 40)),"")}: `, weight: "Bolder" }, { text: short(value, 250) })
          ),
          line({ text: `${ __pylota.text((event.id),"id")} · ${ __pylota.text((event.occurred_at),"occurred_at")}`, size: "Small", isSubtle: true }),
        ],
      },
    }],
  },
});
function line(...runs) {
  return { type: "RichTextBlock", inlines: runs.map((run) => ({ type: "TextRun", ...run })) };
}
function fieldsOf(data) {
  const named = data !== null && typeof data === "object" && !Array.isArray(data);
  return Object.entries(named ? data : { data }).slice(0, 10);
}
function short(value, max) {
  const text = (typeof value === "string" ? value : JSON.stringify(value)).trim() || "-";
  return text.length <= max ? text :  __pylota.text((text.slice(0, max - 1).toWellFormed()),"") + "…";
}
return transform;
},
// 0.6.0_discord
"cd7f2877337f873ef133ff01ebfcc39c94fe0f0a3fa7e3d7160a2a99965600b4": (JSON, __pylota) => {
const transform = (event) => ({
  body: {
    allowed_mentions: { parse: [] }, // an event cannot ping anybody
    embeds: [{
      title: plain(short(event.type, 128)).replaceAll(":", "\\:"), // no link, no emoji
      fields: fieldsOf(event.data).map(([name, value]) => ({
        name: plain(short(name, 30)),
        value: plain(short(value, 250)),
        inline: true,
      })),
      footer: { text: event.id },
      timestamp: event.occurred_at,
    }],
  },
});
function plain(text) {
  return text.replace(/[\\*_~`|<>[\]#]/g, "\\$&");
}
function fieldsOf(data) {
  const named = data !== null && typeof data === "object" && !Array.isArray(data);
  return Object.entries(named ? data : { data }).slice(0, 10);
}
function short(value, max) {
  const text = (typeof value === "string" ? value : JSON.stringify(value)).trim() || "-";
  return text.length <= max ? text :  __pylota.text((text.slice(0, max - 1).toWellFormed()),"") + "…";
}
return transform;
},
// 0.6.0_slack
"da2d4e1f6a172007af1ab0a0372b9037b383d9085db75a2a84cc50357bc5eacf": (JSON, __pylota) => {
const transform = (event) => {
  const fields = fieldsOf(event.data)
    .map(([name, value]) => plain(`${ __pylota.text((short(name, 40)),"")}:\n${ __pylota.text((short(value, 250)),"")}`));
  return {
    body: {
      text: event.type.replace(/:(?=\/|[\w-]+:)/g, ":\u2060"),
      mrkdwn: false,
      unfurl_links: false,
      blocks: [
        { type: "header", text: plain(short(event.type, 150)) },
        ...(fields.length > 0 ? [{ type: "section", fields }] : []),
        { type: "context", elements: [plain(`${ __pylota.text((event.id),"id")} · ${ __pylota.text((event.occurred_at),"occurred_at")}`)] },
      ],
    },
  };
};
function plain(text) {
  const safe = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  return { type: "plain_text", text: safe, emoji: false };
}
function fieldsOf(data) {
  const named = data !== null && typeof data === "object" && !Array.isArray(data);
  return Object.entries(named ? data : { data }).slice(0, 10);
}
function short(value, max) {
  const text = (typeof value === "string" ? value : JSON.stringify(value)).trim() || "-";
  return text.length <= max ? text :  __pylota.text((text.slice(0, max - 1).toWellFormed()),"") + "…";
}
return transform;
},
};
export const COPIES = {
"a14e4553c04c286d5cb86915b66a55dc49016ea05542cb61fa58483f53b882fd": {"fallbacks":[],"names":[{"name":"text","sources":[]},{"name":"data","sources":[]},{"name":"timestamp","sources":["occurred_at","timestamp"]},{"name":"name","sources":[]},{"name":"value","sources":[]},{"name":"title","sources":[]},{"name":"fields","sources":[]},{"name":"named","sources":[]},{"name":"event","sources":[]},{"name":"max","sources":[]}]},
"4eaf01a8381e936f8302de22ddd748195fa1216be16a6a2ea91748e6cdfc1b6f": {"fallbacks":[],"names":[{"name":"fields","sources":[]},{"name":"data","sources":[]},{"name":"text","sources":[]},{"name":"elements","sources":[]},{"name":"name","sources":[]},{"name":"value","sources":[]},{"name":"blocks","sources":[]},{"name":"named","sources":[]},{"name":"safe","sources":[]},{"name":"event","sources":[]},{"name":"max","sources":[]}]},
"f8f86973d2c5fb2f46a8f5db9c2b2f28b1b2a2149bc5d3372a289237f078755d": {"fallbacks":[],"names":[{"name":"text","sources":[]},{"name":"data","sources":[]},{"name":"name","sources":[]},{"name":"value","sources":[]},{"name":"body","sources":[]},{"name":"run","sources":[]},{"name":"named","sources":[]},{"name":"inlines","sources":[]},{"name":"event","sources":[]},{"name":"max","sources":[]}]},
"cd7f2877337f873ef133ff01ebfcc39c94fe0f0a3fa7e3d7160a2a99965600b4": {"fallbacks":[],"names":[{"name":"text","sources":[]},{"name":"data","sources":[]},{"name":"timestamp","sources":["occurred_at","timestamp"]},{"name":"name","sources":[]},{"name":"value","sources":[]},{"name":"title","sources":[]},{"name":"fields","sources":[]},{"name":"named","sources":[]},{"name":"event","sources":[]},{"name":"max","sources":[]}]},
"da2d4e1f6a172007af1ab0a0372b9037b383d9085db75a2a84cc50357bc5eacf": {"fallbacks":[],"names":[{"name":"fields","sources":[]},{"name":"data","sources":[]},{"name":"text","sources":[]},{"name":"elements","sources":[]},{"name":"name","sources":[]},{"name":"value","sources":[]},{"name":"blocks","sources":[]},{"name":"named","sources":[]},{"name":"safe","sources":[]},{"name":"event","sources":[]},{"name":"max","sources":[]}]},
};
