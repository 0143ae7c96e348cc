import { fieldsOf, footerOf, partsOf, short } from "../chat/fields.js";
// For a webhook of Discord. A field takes 1,024 characters, and an embed 6,000 in all.
export default (event) => {
  const title = plain(short(event.type, 128)).replace(/(?<!\\):/g, "\\:"); // no link, no emoji
  let fields = embedFields(event.data, 1_000);
  const length = fields.reduce((sum, { name, value }) => sum + name.length + value.length, 0);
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

// Without Markdown, so that an event cannot hide a link.
function plain(text) {
  return text.replace(/[\\*_~`|<>[\]#]|:(?=\/\/)/g, "\\$&");
}

// A backslash would become part of the link. Discord ends a link at white space, or at the > of <link>.
function linkOf(link, next) {
  const safe = link.replace(/[[\]|]/g, encodeURIComponent);
  return /^[.,:;]*(\s|$)/.test(next) && !safe.endsWith(")") ? safe : `<${safe}>`;
}
