/** Raw responses of receivers that took the event. In Latin-1, so that one character is one byte. */

/** `STATUS` is replaced by a code. The receiver keeps the connection open, unless the row says `closes`. */
export type Sample = [reason: string, response: string, body?: string, closes?: "closes"];

const LINE = "HTTP/1.1 STATUS Words\r\n", WAIT = "Retry-After: 7\r\n", REST = "Content-Length: 2\r\n\r\nok";
const CHUNKED = "Transfer-Encoding: chunked\r\n", CHUNKS = "1\r\no\r\n1\r\nk\r\n0\r\n\r\n";
const TIDY = LINE + WAIT + REST;
const withHeader = (lines: string): string => LINE + lines + WAIT + REST;
const withStatusLine = (line: string): string => `${line}\r\n${WAIT}${REST}`;
const framed = (headers: string, body: string): string => `${LINE}${WAIT}${headers}\r\n${body}`;

/** Their connection is used again. */
export const STRICT: Sample[] = [
  ["a length", TIDY],
  ["no reason phrase", withStatusLine("HTTP/1.1 STATUS")],
  ["an empty reason phrase", withStatusLine("HTTP/1.1 STATUS ")],
  ["chunks", framed(CHUNKED, CHUNKS)],
  ["chunks with an extension and a trailer", framed(CHUNKED, "2;a=b\r\nok\r\n0\r\nX-Sum: 1\r\n\r\n")],
  ["an empty value, a tab and bytes above ASCII", withHeader("A:\r\nB: a\tb\r\nC: caf\xe9\r\n")],
  ["an offer to upgrade", withHeader("Upgrade: h2,h2c\r\nConnection: Upgrade\r\n")],
  ["HTTP/1.0 with keep-alive", `HTTP/1.0 STATUS OK\r\nConnection: keep-alive\r\n${WAIT}${REST}`],
  ["a head of 12 KB", withHeader(`Content-Security-Policy: ${"x".repeat(12_000)}\r\n`)],
];

/** Their connection is closed. */
export const UNTIDY: Sample[] = [
  ["100 Continue first", `HTTP/1.1 100 Continue\r\n\r\n${TIDY}`],
  ["100 Continue with a length", `HTTP/1.1 100 Continue\r\nContent-Length: 0\r\n\r\n${TIDY}`],
  ["twenty times 102", "HTTP/1.1 102 Processing\r\n\r\n".repeat(20) + TIDY],
  [
    "103 with headers of its own, then 100",
    `HTTP/1.1 103 E\r\nRetry-After: 9\r\n\r\nHTTP/1.1 100\n\n${TIDY}`,
  ],
  ["bare line feeds", TIDY.replaceAll("\r", "")],
  ["mixed line ends", `HTTP/1.1 STATUS OK\n${WAIT}Content-Length: 2\n\r\nok`],
  ["doubled carriage returns", TIDY.replaceAll("\r", "\r\r")],
  ["a control byte in a cookie", withHeader("Set-Cookie: a=\x01b\r\n")],
  ["DEL, ESC and CR in a value", withHeader("X-Note: \x7f\x1b[0m\rb\r\n")],
  ["NUL in a value", withHeader("X-Note: a\0b\r\n")],
  ["a control byte in the reason phrase", withStatusLine("HTTP/1.1 STATUS O\x01K")],
  ["a space before a colon", `${LINE}Retry-After : 7\r\nContent-Length\t: 2\r\n\r\nok`],
  ["folded headers", `${LINE}X-Note: a\r\n b\r\nRetry-After:\r\n\t7\r\n${REST}`],
  ["a fold after the status line", withHeader(" X-Note: a\r\n")],
  ["a line without a colon", withHeader("Warning in line 3\r\n")],
  ["bad header names", withHeader("X Note: a\r\nX(\xe9)/@: b\r\n: c\r\n")],
  ["a second status line", withHeader("HTTP/1.1 418 Teapot\r\n")],
  ["a header of 90 KB", withHeader(`Link: ${"x".repeat(90_000)}\r\n`)],
  ["2,900 headers of 290 KB", withHeader(`X-Debug: ${"x".repeat(89)}\r\n`.repeat(2_900))],
  ["5,000 short headers", withHeader("A: b\r\n".repeat(4_998))],
  ["a long head, then a close", framed(`Link: ${"x".repeat(90_000)}\r\n`, "ok"), "ok", "closes"],
  ["empty lines first", `\r\n\n${TIDY}`],
  ["a byte order mark first", `\xef\xbb\xbf${TIDY}`],
  ["HTTP/1.0", withStatusLine("HTTP/1.0 STATUS OK")],
  ["a space before the version", withStatusLine("HTTP/ 1.1 STATUS OK")],
  ["HTTP/1.2", withStatusLine("HTTP/1.2 STATUS OK")],
  ["HTTP/2 as text", withStatusLine("HTTP/2 STATUS")],
  ["HTTP/2.0 as text", withStatusLine("HTTP/2.0 STATUS OK")],
  ["a version in lower case", withStatusLine("http/1.1 STATUS ok")],
  ["two spaces before the status", withStatusLine("HTTP/1.1  STATUS  OK")],
  ["no space after the status", withStatusLine("HTTP/1.1 STATUSOK")],
  ["the same length twice", withHeader("Content-Length: 2\r\n")],
  ["a list of lengths", framed("Content-Length: 2, 2\r\n", "ok")],
  ["two lengths that differ", withHeader("Content-Length: 1\r\n"), "ok", "closes"],
  ["a length that is no number", framed("Content-Length: two\r\n", "ok"), "ok", "closes"],
  ["a negative length", framed("Content-Length: -1\r\n", "ok"), "ok", "closes"],
  ["an empty length", framed("Content-Length:\r\n", "ok"), "ok", "closes"],
  ["a huge length", framed(`Content-Length: ${"9".repeat(30)}\r\n`, "ok"), "ok", "closes"],
  ["a length that is too large", framed("Content-Length: 9\r\n", "ok"), "ok", "closes"],
  ["a length that is too small", framed("Content-Length: 1\r\n", "ok"), "o"],
  ["a line break after the body", `${TIDY}\r\n`],
  ["a second response", `${TIDY}HTTP/1.1 418 Teapot\r\nContent-Length: 0\r\n\r\n`],
  ["half a second response after chunks", framed(CHUNKED, `${CHUNKS}HTTP/1.1 418 Teapot\r\nA: `)],
  ["a length beside chunks", framed(`Content-Length: 99\r\n${CHUNKED}`, CHUNKS)],
  ["chunked twice", framed(CHUNKED + CHUNKED, CHUNKS)],
  ["identity with a length", withHeader("Transfer-Encoding: identity\r\n")],
  ["chunks with bare line feeds", framed(CHUNKED, CHUNKS.replaceAll("\r", ""))],
  ["a space after a chunk's size", framed(CHUNKED, "2 \r\nok\r\n0\r\n\r\n")],
  ["broken chunks", framed(CHUNKED, "2\r\nok\r\nzz\r\n")],
  ["chunked, but no chunks", framed(CHUNKED, "ok"), "ok", "closes"],
  ["a close without a length", framed("", "ok"), "ok", "closes"],
  ["a close without the empty line", LINE + WAIT, "", "closes"],
];
