// The first ten fields of an event's data, as [name, value].
export function fieldsOf(data) {
  return allFieldsOf(data).slice(0, 10);
}

// The message's last line. It begins with "+2 more" when fields are left out.
export function footerOf(data, ...parts) {
  const more = allFieldsOf(data).length - 10;
  return [...(more > 0 ? [`+${more} more`] : []), ...parts].join(" · ");
}

function allFieldsOf(data) {
  const named = data !== null && typeof data === "object" && !Array.isArray(data);
  return Object.entries(named ? data : { data });
}

function textOf(value) {
  return (typeof value === "string" ? value : JSON.stringify(value)).trim() || "-";
}

// Never empty, and never longer than `max`.
export function short(value, max) {
  const text = textOf(value);
  return text.length <= max ? text : text.slice(0, max - 1).toWellFormed() + "…";
}

// A value in parts, each { text } or { link }, cut to 250 characters. A link is never cut: it may take
// the value up to `room` characters, or else it is text. So are a masked link, and links after the third.
export function partsOf(value, room) {
  const text = textOf(value).slice(0, 2_000), parts = [];
  let end = 0, links = 0;
  for (const match of text.matchAll(/(?<!\]\(|[<\w])https?:\/\/[\w[][^\s\p{Cc}<>"`\\]*/gu)) {
    const link = withoutPunctuation(match[0]).toWellFormed(), start = match.index;
    if (start >= 249 || start + link.length > room || ++links > 3) break;
    parts.push({ text: text.slice(end, start) }, { link });
    end = start + link.length;
  }
  const rest = text.slice(end), left = Math.max(1, 250 - end);
  parts.push({ text: rest.length <= left ? rest : rest.slice(0, left - 1).toWellFormed() + "…" });
  return parts.filter((part) => part.text !== "");
}

// A full stop after a link belongs to the sentence, and so does a bracket that the link did not open.
function withoutPunctuation(link) {
  const count = (char) => link.split(char).length;
  const unopened = { ")": count(")") - count("("), "]": count("]") - count("[") };
  let end = link.length;
  while (".,:;!?'".includes(link[end - 1]) || unopened[link[end - 1]]-- > 0) end--;
  return link.slice(0, end);
}
