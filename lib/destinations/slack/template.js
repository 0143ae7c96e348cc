import { fieldsOf, footerOf, partsOf, short } from "../chat/fields.js";
// For an incoming webhook of Slack. A section takes 10 fields.
export default (event) => {
  const fields = [], linked = [];
  for (const [name, value] of fieldsOf(event.data)) {
    const parts = partsOf(value, 1_000);
    if (parts.some((part) => part.link)) linked.push(withLinks(`${short(name, 40)}:\n`, parts));
    else fields.push(plain(`${short(name, 40)}:\n${short(value, 250)}`));
  }
  return {
    body: {
      // For notifications. A word joiner keeps a type such as https://x.example or :smile: from being a link or an emoji.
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

// Plain text, so that an event cannot mention anybody or hide a link.
function plain(text) {
  const safe = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  return { type: "plain_text", text: safe, emoji: false };
}

// Rich text has real links, and takes no escapes. A word joiner keeps <!channel> from looking like markup.
function withLinks(label, parts) {
  const elements = [{ text: label }, ...parts].map(({ text, link }) =>
    link ? { type: "link", url: link } : { type: "text", text: text.replaceAll("<", "<\u2060") }
  );
  return { type: "rich_text", elements: [{ type: "rich_text_section", elements }] };
}
