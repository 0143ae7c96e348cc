import { fieldsOf, footerOf, partsOf, short } from "../chat/fields.js";
// For a webhook of Workflows in Microsoft Teams. A message may have 28 KB: without links any event fits.
export default (event) => {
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
            line({ text: `${short(name, 40)}: `, weight: "Bolder" }, ...partsOf(value, roomForLinks).map(run))
          ),
          line({ text: footerOf(event.data, event.id, event.occurred_at), size: "Small", isSubtle: true }),
        ],
      },
    }],
  };
}

// A TextRun reads no Markdown, and the card names no entities.
// So an event cannot mention anybody or hide a link.
function line(...runs) {
  return { type: "RichTextBlock", inlines: runs.map((run) => ({ type: "TextRun", ...run })) };
}

// A link shows where it leads.
function run({ text, link }) {
  return link
    ? { text: link, color: "Accent", selectAction: { type: "Action.OpenUrl", url: link } }
    : { text };
}
