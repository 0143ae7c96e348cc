// Generated from the chat templates. Do not edit:
// UPDATE_GOLDEN=1 deno task test tests/runtimes/workers/presets
// deno-fmt-ignore-file
// deno-lint-ignore-file
export const COMPILED = {
// slack
"e9a2884f9712a27df6c62b48deb783d841a0f03c77200004a59f00f12d8c9ffa": (JSON, __pylota) => {
const transform = (event) => {
  const fields = [], linked = [];
  for (const [name, value] of fieldsOf(event.data)) {
    const parts = partsOf(value, 1_000);
    if (parts.some((part) => part.link)) linked.push( __pylota.stored((withLinks(`${ __pylota.text((short(name, 40)),"")}:\n`, parts))));
    else fields.push( __pylota.stored((plain(`${ __pylota.text((short(name, 40)),"")}:\n${ __pylota.text((short(value, 250)),"")}`))));
  }
  return {
    body: {
      text: event.type.replace(/:(?=\/|[\w-]+:)/g, ":\u2060"),
      mrkdwn: false,
      unfurl_links: false,
      unfurl_media: false,
      blocks: [
        { type: "header", text: plain(short(event.type, 150)) },
        ...(fields.length > 0 ? [{ type: "section", fields }] : []),
        ...linked,
        { type: "context", elements: [plain(footerOf(event.data, event.id, event.occurred_at))] },
      ],
    },
  };
};
function plain(text) {
  const safe = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  return { type: "plain_text", text: safe, emoji: false };
}
function withLinks(label, parts) {
  const elements = [{ text: label }, ...parts].map(({ text, link }) =>
    link ? { type: "link", url: link } : { type: "text", text: text.replaceAll("<", "<\u2060") }
  );
  return { type: "rich_text", elements: [{ type: "rich_text_section", elements }] };
}
function fieldsOf(data) {
  return allFieldsOf(data).slice(0, 10);
}
function footerOf(data, ...parts) {
  const more = allFieldsOf(data).length - 10;
  return [...(more > 0 ? [`+${ __pylota.text((more),"more")} more`] : []), ...parts].join(" · ");
}
function allFieldsOf(data) {
  const named = data !== null && typeof data === "object" && !Array.isArray(data);
  return Object.entries(named ? data : { data });
}
function textOf(value) {
  return (typeof value === "string" ? value : JSON.stringify(value)).trim() || "-";
}
function short(value, max) {
  const text = textOf(value);
  return text.length <= max ? text :  __pylota.text((text.slice(0, max - 1).toWellFormed()),"") + "…";
}
function partsOf(value, room) {
  const text = textOf(value).slice(0, 2_000), parts = [];
  let end = 0, links = 0;
  for (const match of text.matchAll(/(?<!\]\(|[<\w])https?:\/\/[\w[][^\s\p{Cc}<>"`\\]*/gu)) {
    const link = withoutPunctuation(match[0]).toWellFormed(), start = match.index;
    if (start >= 249 || start +  __pylota.textAfter(start,(link.length),"") > room || ++links > 3) break;
    parts.push({ text: text.slice(end, start) }, { link });
    end = start +  __pylota.textAfter(start,(link.length),"");
  }
  const rest = text.slice(end), left = Math.max(1, 250 - end);
  parts.push({ text: rest.length <= left ? rest :  __pylota.text((rest.slice(0, left - 1).toWellFormed()),"") + "…" });
  return parts.filter((part) => part.text !== "");
}
function withoutPunctuation(link) {
  const count = (char) => link.split(char).length;
  const unopened = { ")": count(")") - count("("), "]": count("]") - count("[") };
  let end = link.length;
  while (".,:;!?'".includes(link[end - 1]) ||  __pylota.stored((unopened[link[end - 1]]--),-1) > 0) end--;
  return link.slice(0, end);
}
return transform;
},
// teams
"80b7c0dad99e9e974f30af3f016c175eb8d70601f8b7ecaaecd3786e48d3ccc5": (JSON, __pylota) => {
const transform = (event) => {
  const body = message(event, 1_000), json = JSON.stringify(body);
  const bytes = json.length + 2 * json.replace(/[ -~]+/g, "").length; // at most
  return { body: bytes < 20_000 ? body : message(event, 0) };
};
function message(event, roomForLinks) {
  return {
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
            line({ text: `${ __pylota.text((short(name, 40)),"")}: `, weight: "Bolder" }, ...partsOf(value, roomForLinks).map(run))
          ),
          line({ text: footerOf(event.data, event.id, event.occurred_at), size: "Small", isSubtle: true }),
        ],
      },
    }],
  };
}
function line(...runs) {
  return { type: "RichTextBlock", inlines: runs.map((run) => ({ type: "TextRun", ...run })) };
}
function run({ text, link }) {
  return link
    ? { text: link, color: "Accent", selectAction: { type: "Action.OpenUrl", url: link } }
    : { text };
}
function fieldsOf(data) {
  return allFieldsOf(data).slice(0, 10);
}
function footerOf(data, ...parts) {
  const more = allFieldsOf(data).length - 10;
  return [...(more > 0 ? [`+${ __pylota.text((more),"more")} more`] : []), ...parts].join(" · ");
}
function allFieldsOf(data) {
  const named = data !== null && typeof data === "object" && !Array.isArray(data);
  return Object.entries(named ? data : { data });
}
function textOf(value) {
  return (typeof value === "string" ? value : JSON.stringify(value)).trim() || "-";
}
function short(value, max) {
  const text = textOf(value);
  return text.length <= max ? text :  __pylota.text((text.slice(0, max - 1).toWellFormed()),"") + "…";
}
function partsOf(value, room) {
  const text = textOf(value).slice(0, 2_000), parts = [];
  let end = 0, links = 0;
  for (const match of text.matchAll(/(?<!\]\(|[<\w])https?:\/\/[\w[][^\s\p{Cc}<>"`\\]*/gu)) {
    const link = withoutPunctuation(match[0]).toWellFormed(), start = match.index;
    if (start >= 249 || start +  __pylota.textAfter(start,(link.length),"") > room || ++links > 3) break;
    parts.push({ text: text.slice(end, start) }, { link });
    end = start +  __pylota.textAfter(start,(link.length),"");
  }
  const rest = text.slice(end), left = Math.max(1, 250 - end);
  parts.push({ text: rest.length <= left ? rest :  __pylota.text((rest.slice(0, left - 1).toWellFormed()),"") + "…" });
  return parts.filter((part) => part.text !== "");
}
function withoutPunctuation(link) {
  const count = (char) => link.split(char).length;
  const unopened = { ")": count(")") - count("("), "]": count("]") - count("[") };
  let end = link.length;
  while (".,:;!?'".includes(link[end - 1]) ||  __pylota.stored((unopened[link[end - 1]]--),-1) > 0) end--;
  return link.slice(0, end);
}
return transform;
},
// discord
"332be06d55687297ab1574396e4178c5e431c5499d09dfcdadddc71819adbca1": (JSON, __pylota) => {
const transform = (event) => {
  const title = plain(short(event.type, 128)).replace(/(?<!\\):/g, "\\:"); // no link, no emoji
  let fields = embedFields(event.data, 1_000);
  const length = fields.reduce((sum, { name, value }) => sum +  __pylota.textAfter(sum,(name.length),"") + value.length, 0);
  if (length > 5_600 || fields.some(({ value }) => value.length > 1_024)) fields = embedFields(event.data, 0);
  return {
    body: {
      allowed_mentions: { parse: [] }, // an event cannot ping anybody
      embeds: [{
        title,
        fields,
        footer: { text: footerOf(event.data, event.id) },
        timestamp: event.occurred_at,
      }],
    },
  };
};
function embedFields(data, roomForLinks) {
  return fieldsOf(data).map(([name, value]) => ({
    name: plain(short(name, 30)),
    value: partsOf(value, roomForLinks)
      .map(({ text, link }, i, parts) => link ? linkOf(link, parts[i + 1]?.text ?? "") : plain(text))
      .join(""),
    inline: true,
  }));
}
function plain(text) {
  return text.replace(/[\\*_~`|<>[\]#]|:(?=\/\/)/g, "\\$&");
}
function linkOf(link, next) {
  const safe = link.replace(/[[\]|]/g, encodeURIComponent);
  return /^[.,:;]*(\s|$)/.test(next) && !safe.endsWith(")") ? safe : `<${ __pylota.text((safe),"safe")}>`;
}
function fieldsOf(data) {
  return allFieldsOf(data).slice(0, 10);
}
function footerOf(data, ...parts) {
  const more = allFieldsOf(data).length - 10;
  return [...(more > 0 ? [`+${ __pylota.text((more),"more")} more`] : []), ...parts].join(" · ");
}
function allFieldsOf(data) {
  const named = data !== null && typeof data === "object" && !Array.isArray(data);
  return Object.entries(named ? data : { data });
}
function textOf(value) {
  return (typeof value === "string" ? value : JSON.stringify(value)).trim() || "-";
}
function short(value, max) {
  const text = textOf(value);
  return text.length <= max ? text :  __pylota.text((text.slice(0, max - 1).toWellFormed()),"") + "…";
}
function partsOf(value, room) {
  const text = textOf(value).slice(0, 2_000), parts = [];
  let end = 0, links = 0;
  for (const match of text.matchAll(/(?<!\]\(|[<\w])https?:\/\/[\w[][^\s\p{Cc}<>"`\\]*/gu)) {
    const link = withoutPunctuation(match[0]).toWellFormed(), start = match.index;
    if (start >= 249 || start +  __pylota.textAfter(start,(link.length),"") > room || ++links > 3) break;
    parts.push({ text: text.slice(end, start) }, { link });
    end = start +  __pylota.textAfter(start,(link.length),"");
  }
  const rest = text.slice(end), left = Math.max(1, 250 - end);
  parts.push({ text: rest.length <= left ? rest :  __pylota.text((rest.slice(0, left - 1).toWellFormed()),"") + "…" });
  return parts.filter((part) => part.text !== "");
}
function withoutPunctuation(link) {
  const count = (char) => link.split(char).length;
  const unopened = { ")": count(")") - count("("), "]": count("]") - count("[") };
  let end = link.length;
  while (".,:;!?'".includes(link[end - 1]) ||  __pylota.stored((unopened[link[end - 1]]--),-1) > 0) end--;
  return link.slice(0, end);
}
return transform;
},
};
export const COPIES = {
"e9a2884f9712a27df6c62b48deb783d841a0f03c77200004a59f00f12d8c9ffa": {"fallbacks":[],"names":[{"name":"fields","sources":["fields"]},{"name":"url","sources":[]},{"name":"text","sources":[]},{"name":"link","sources":[]},{"name":"elements","sources":[]},{"name":"data","sources":[]},{"name":"links","sources":[]},{"name":"part","sources":[]},{"name":"blocks","sources":[]},{"name":"parts","sources":[]},{"name":"name","sources":[]},{"name":"value","sources":[]},{"name":"unopened","sources":[]},{"name":"end","sources":[]},{"name":"start","sources":[]},{"name":")","sources":[]},{"name":"]","sources":[]},{"name":"char","sources":[]},{"name":"left","sources":[]},{"name":"rest","sources":[]},{"name":"named","sources":[]},{"name":"more","sources":[]},{"name":"safe","sources":[]},{"name":"match","sources":[]},{"name":"event","sources":[]},{"name":"room","sources":[]},{"name":"max","sources":[]},{"name":"label","sources":[]}]},
"80b7c0dad99e9e974f30af3f016c175eb8d70601f8b7ecaaecd3786e48d3ccc5": {"fallbacks":[],"names":[{"name":"text","sources":[]},{"name":"link","sources":[]},{"name":"url","sources":[]},{"name":"data","sources":[]},{"name":"body","sources":[]},{"name":"name","sources":[]},{"name":"value","sources":[]},{"name":"links","sources":[]},{"name":"run","sources":[]},{"name":"unopened","sources":[]},{"name":"end","sources":[]},{"name":"start","sources":[]},{"name":")","sources":[]},{"name":"]","sources":[]},{"name":"char","sources":[]},{"name":"part","sources":[]},{"name":"bytes","sources":[]},{"name":"json","sources":[]},{"name":"left","sources":[]},{"name":"rest","sources":[]},{"name":"named","sources":[]},{"name":"more","sources":[]},{"name":"inlines","sources":[]},{"name":"match","sources":[]},{"name":"event","sources":[]},{"name":"room","sources":[]},{"name":"max","sources":[]},{"name":"roomForLinks","sources":[]}]},
"332be06d55687297ab1574396e4178c5e431c5499d09dfcdadddc71819adbca1": {"fallbacks":[],"names":[{"name":"text","sources":[]},{"name":"link","sources":[]},{"name":"title","sources":[]},{"name":"fields","sources":[]},{"name":"timestamp","sources":["occurred_at","timestamp"]},{"name":"value","sources":[]},{"name":"name","sources":[]},{"name":"data","sources":[]},{"name":"i","sources":[]},{"name":"parts","sources":[]},{"name":"links","sources":[]},{"name":"sum","sources":[]},{"name":"unopened","sources":[]},{"name":"end","sources":[]},{"name":"start","sources":[]},{"name":")","sources":[]},{"name":"]","sources":[]},{"name":"char","sources":[]},{"name":"part","sources":[]},{"name":"length","sources":[]},{"name":"left","sources":[]},{"name":"rest","sources":[]},{"name":"named","sources":[]},{"name":"more","sources":[]},{"name":"safe","sources":[]},{"name":"match","sources":[]},{"name":"event","sources":[]},{"name":"room","sources":[]},{"name":"max","sources":[]},{"name":"next","sources":[]},{"name":"roomForLinks","sources":[]}]},
};
