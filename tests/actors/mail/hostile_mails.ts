/**
 * Mails made to be slow. Each repeats one piece until the mail is as large as a request may be, because what is not linear shows
 * there.
 */
import { Buffer } from "node:buffer";
import { MAX_BODY_BYTES } from "../../../lib/limits.ts";

const FROM = "From: a@x.example\r\n";
const HTML = `${FROM}Content-Type: text/html; charset=utf-8\r\n\r\n`;
const FLOWED = `${FROM}Content-Type: text/plain; format=flowed; delsp=yes\r\n\r\n`;
const MIXED = `${FROM}Content-Type: multipart/mixed; boundary=b\r\n\r\n`;
const BESIDE =
  `${MIXED}--b\r\nContent-Type: text/plain\r\n\r\nplain\r\n--b\r\nContent-Type: text/html\r\n\r\n`;

/** `head`, then `piece` again and again, then `tail`. */
interface Attack {
  head: string;
  piece: string;
  tail?: string;
  /** Bytes of the mail, when a larger one is refused at once. */
  size?: number;
}

/** A little less than the headers of a mail may have. */
const HEADERS = 250_000;
const header = (head: string, piece: string, tail = ""): Attack => ({
  head: `${head}`,
  piece,
  tail: `${tail}\r\n${FROM}\r\nx`,
  size: HEADERS,
});
/** Many parts: what each costs counts, not its bytes. */
const parts = (part: string): Attack => ({ head: MIXED, piece: part, tail: "--b--\r\n" });
const nested = (levels: number, text: string): string =>
  FROM + Array.from({ length: levels }, (_, i) =>
    `Content-Type: multipart/mixed; boundary=${"b".repeat(i + 1)}\r\n\r\n--${"b".repeat(i + 1)}\r\n`).join(
      "",
    ) +
  text;
const forwarded = (levels: number, text: string): string =>
  FROM + "Content-Type: message/rfc822\r\n\r\n".repeat(levels) + text;

export const ATTACKS: Record<string, Attack> = {
  "html: links that never end": { head: HTML, piece: '<a href="' },
  "html: links": { head: HTML, piece: '<a href="https://a.example/">a</a>' },
  "html: links without a text": { head: HTML, piece: "<a href=https://a.example/>" },
  "html: open tags": { head: HTML, piece: "<b>" },
  "html: closing tags": { head: HTML, piece: "</b>" },
  "html: half tags": { head: HTML, piece: "<" },
  "html: tags without an end": { head: HTML, piece: "<a " },
  "html: attributes": { head: `${HTML}<a `, piece: "a=b " },
  "html: comments that never end": { head: HTML, piece: "<!--" },
  "html: declarations": { head: HTML, piece: "<!x" },
  "html: scripts that never end": { head: HTML, piece: "<script>" },
  "html: styles": { head: HTML, piece: "<style></style >" },
  "html: styles that never end": { head: HTML, piece: "<style" },
  "html: entities": { head: HTML, piece: "&amp;" },
  "html: half entities": { head: HTML, piece: "&#x1F4" },
  "html: ampersands": { head: HTML, piece: "&" },
  "html: white space": { head: `${HTML}a`, piece: " ", tail: "a" },
  "html: no-break spaces": { head: `${HTML}a`, piece: "&nbsp;", tail: "a" },
  "html: empty lines": { head: HTML, piece: "<br>\n" },
  "html: paragraphs": { head: HTML, piece: "<p>" },
  "html: items": { head: HTML, piece: "<li> " },
  "html: tables": { head: HTML, piece: "<table><tr><td>" },
  "html: beside a plain part, links that never end": { head: BESIDE, piece: '<a href="' },
  "html: beside a plain part, white space": { head: BESIDE, piece: " " },
  "text: white space": { head: `${FROM}\r\na`, piece: " ", tail: "a" },
  "text: empty lines": { head: `${FROM}\r\na`, piece: "\r\n", tail: "a" },
  "text: bare returns": { head: `${FROM}\r\na`, piece: "\r", tail: "a" },
  "text: control characters": { head: `${FROM}\r\na`, piece: "\x01", tail: "a" },
  "flowed: lines that go on": { head: FLOWED, piece: "a \r\n" },
  "flowed: empty lines that go on": { head: FLOWED, piece: " \r\n" },
  "flowed: quotes": { head: FLOWED, piece: "> \r\n" },
  "flowed: one long quote": { head: FLOWED, piece: ">" },
  "flowed: deeper and deeper": { head: `${FLOWED}${">".repeat(500_000)}`, piece: ">a \r\n" },
  "parts: empty": parts("--b\r\n\r\n"),
  "parts: text": parts("--b\r\n\r\na\r\n"),
  "parts: html": parts("--b\r\nContent-Type: text/html\r\n\r\n<b>a\r\n"),
  "parts: attachments": parts("--b\r\nContent-Disposition: attachment\r\n\r\na\r\n"),
  "parts: base64": parts("--b\r\nContent-Transfer-Encoding: base64\r\n\r\nYQ==\r\n"),
  "parts: mails": parts("--b\r\nContent-Type: message/rfc822\r\n\r\nFrom: a@x.example\r\n\r\na\r\n"),
  "parts: lines that look like a boundary": { head: MIXED, piece: "--\r\n" },
  "parts: fifty deep, then lines that look like a boundary": {
    head: nested(45, ""),
    piece: `--${"b".repeat(44)}c\r\n`,
  },
  "parts: mails in mails": { head: forwarded(50, "Subject: x\r\n\r\n"), piece: "a\r\n" },
  "parts: a report about a mail": {
    head: `${FROM}Content-Type: multipart/report; boundary=b\r\n\r\n`,
    piece: "--b\r\nContent-Type: message/delivery-status\r\n\r\nAction: failed\r\n\r\n",
  },
  "body: base64 that ends in every line": {
    head: `${FROM}Content-Transfer-Encoding: base64\r\n\r\n`,
    piece: "=\r\n",
  },
  "body: base64 of rubbish": { head: `${FROM}Content-Transfer-Encoding: base64\r\n\r\n`, piece: "-" },
  "body: quoted-printable": {
    head: `${FROM}Content-Transfer-Encoding: quoted-printable\r\n\r\n`,
    piece: "=3D",
  },
  "body: quoted-printable of rubbish": {
    head: `${FROM}Content-Transfer-Encoding: quoted-printable\r\n\r\n`,
    piece: "=",
  },
  "body: soft line breaks": {
    head: `${FROM}Content-Transfer-Encoding: quoted-printable\r\n\r\n`,
    piece: "=\r\n",
  },
  "charset: iso-2022-jp": {
    head: `${FROM}Content-Type: text/plain; charset=iso-2022-jp\r\n\r\n`,
    piece: "\x1b$B\x1b(B",
  },
  "charset: gb18030": { head: `${FROM}Content-Type: text/plain; charset=gb18030\r\n\r\n`, piece: "\x81\x30" },
  "charset: utf-7": { head: `${FROM}Content-Type: text/plain; charset=utf-7\r\n\r\n`, piece: "+AGEA" },
  "charset: utf-16": { head: `${FROM}Content-Type: text/plain; charset=utf-16\r\n\r\n`, piece: "a\0" },
  "headers: one long line": header("X: ", "a"),
  "headers: one long line of white space": header("X: a", " ", "a"),
  "headers: a line over the limit": { head: "X: ", piece: "a", tail: `\r\n${FROM}\r\nx` },
  "headers: short lines": header("", "a:\r\n"),
  "headers: folds": header("Subject: a\r\n", " \r\n", " a"),
  "headers: lines that are none": { head: FROM, piece: "a\r\n" },
  "subject: words": header("Subject: ", "=?utf-8?q?a?= "),
  "subject: words in base64": header("Subject: ", "=?utf-8?b?YQ==?= "),
  "subject: half words": header("Subject: ", "=?utf-8?q?"),
  "subject: question marks": header("Subject: =?", "?"),
  "subject: words of a charset that is none": header("Subject: ", "=?x?q?=E4?= "),
  "subject: white space between words": header("Subject: =?utf-8?q?a?=", " ", "=?utf-8?q?a?="),
  "addresses: many": header("To: ", "a@x.example, "),
  "addresses: many in one group": header("To: g:", "a@x.example, "),
  "addresses: groups": header("To: ", "a:b@x.example;"),
  "addresses: groups that never end": header("To: ", "a:"),
  "addresses: commas": header("To: ", ","),
  "addresses: quotes": header("To: ", '"'),
  "addresses: comments": header("To: ", "("),
  "addresses: comments that end": header("To: ", "(a)"),
  "addresses: brackets": header("To: ", "<"),
  "addresses: brackets that end": header("To: ", "<a>"),
  "addresses: signs": header("To: ", "@"),
  "addresses: names without an address": header("To: ", "a "),
  "addresses: backslashes": header('To: "', "\\"),
  "addresses: a long sender": header("From: ", "a", "@x.example"),
  "addresses: words": header("From: ", "=?utf-8?q?a?= ", "<a@x.example>"),
  "references: many": header("References: ", "<a@b> "),
  "references: half ones": header("References: ", "<a"),
  "references: brackets": header("References: ", "<"),
  "references: a long one": header("References: <", "a", ">"),
  "verdicts: comments": header("Authentication-Results: mx; ", "(a)"),
  "verdicts: comments that never end": header("Authentication-Results: mx; ", "("),
  "verdicts: semicolons": header("Authentication-Results: mx", ";"),
  "verdicts: white space": header("Authentication-Results: mx;", " ", "a"),
  "verdicts: white space behind a method": header("Authentication-Results: mx; dmarc", " ", "a"),
  "verdicts: methods": header("Authentication-Results: mx", "; dmarc"),
  "date: comments": header("Date: Thu, 01 Oct 2026 ", "("),
  "date: digits": header("Date: ", "1"),
  "date: white space": header("Date: 1", " ", "1"),
  "type: parameters": header("Content-Type: text/plain", ";a=b"),
  "type: pieces of a parameter": header("Content-Type: text/plain", ";a*0=b"),
  "type: percents": header("Content-Disposition: attachment; filename*=utf-8''", "%"),
  "type: quotes": header('Content-Type: text/plain; a="', '\\"'),
  "type: comments": header("Content-Type: text/plain ", "("),
  "type: a long one": header("Content-Type: ", "a", "/b"),
  "type: a long boundary": header("Content-Type: multipart/mixed; boundary=", "b"),
};

/** An attack as the bytes of a mail. */
export function hostileMail(
  { head, piece, tail = "", size = MAX_BODY_BYTES }: Attack,
): Uint8Array<ArrayBuffer> {
  const text = head + piece.repeat(Math.floor((size - head.length - tail.length) / piece.length)) + tail;
  return Uint8Array.from(Buffer.from(text, "latin1"));
}
