// For a webhook of Workflows in Microsoft Teams. A message may have 28 KB.
export default (event) => ({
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
            line({ text: `${short(name, 40)}: `, weight: "Bolder" }, { text: short(value, 250) })
          ),
          line({ text: `${event.id} · ${event.occurred_at}`, size: "Small", isSubtle: true }),
        ],
      },
    }],
  },
});

// A TextRun reads no Markdown, and the card names no entities.
// So an event cannot mention anybody or hide a link.
function line(...runs) {
  return { type: "RichTextBlock", inlines: runs.map((run) => ({ type: "TextRun", ...run })) };
}

function fieldsOf(data) {
  const named = data !== null && typeof data === "object" && !Array.isArray(data);
  return Object.entries(named ? data : { data }).slice(0, 10);
}

// Never empty, and never longer than `max`.
function short(value, max) {
  const text = (typeof value === "string" ? value : JSON.stringify(value)).trim() || "-";
  return text.length <= max ? text : text.slice(0, max - 1).toWellFormed() + "…";
}
