/** The guides' diagrams as pages to photograph. Each runs downwards in large type, so that a phone can show it whole. */
import inter from "@fontsource-variable/inter/files/inter-latin-wght-normal.woff2" with { type: "bytes" };

export const DIAGRAM_WIDTH_PX = 560;

const STYLE = `
  @font-face { font-family: Inter; font-weight: 100 900; src: url(data:font/woff2;base64,${inter.toBase64()}) }
  body { margin: 0; padding: 20px; font: 19px/1.35 Inter; color: #3f4654; background: white; text-align: center }
  b { display: block; color: #171a21; font-weight: 600 }
  .box { padding: 10px 14px; border: 2px solid #888f9c; border-radius: 10px }
  .service { border-color: #3554d1; background: #f1f3fc }
  .pair { display: grid; grid-template-columns: 1fr 1fr; gap: 14px }
  .box .pair { margin: 8px 0 4px }
  .box .box { border-color: #d5d9e0; background: #f9fafb }
  .arrow { position: relative; margin: 2px 0 2px 28px; padding: 16px 0 20px 18px; border-left: 2px solid #606877; text-align: left }
  .arrow::after { content: ""; position: absolute; left: -9px; bottom: -2px; border: solid transparent; border-width: 13px 8px 0; border-top-color: #606877 }`;

const box = (title: string, content: string = ""): string =>
  `<div class="box"><b>${title}</b>${content}</div>`;
const service = (text: string): string => `<div class="box service"><b>Pylota</b>${text}</div>`;
const arrow = (text: string): string => `<div class="arrow">${text}</div>`;
const pair = (left: string, right: string): string => `<div class="pair">${left}${right}</div>`;
const diagram = (...parts: string[]): string => `<!doctype html><style>${STYLE}</style>${parts.join("")}`;

/** Each diagram's page by the name of its picture. */
export const DIAGRAMS: Readonly<Record<string, string>> = {
  "diagram-sources": diagram(
    box("Stripe, GitHub or another provider"),
    arrow("A webhook to the source's public URL"),
    service("The source checks the signature, stores the request as an event, and responds at once."),
    pair(arrow("Forwarded, and retried if it fails"), arrow("Fetched by the command <i>listen</i>")),
    pair(box("Your handler", "on your server"), box("Your handler", "on your laptop")),
  ),
  "diagram-outbox": diagram(
    box(
      "One transaction in your PostgreSQL",
      pair(box("Your change", "in your own tables"), box("The event", "in the outbox table")),
    ),
    arrow("After the commit, the relay moves the event.<br>After a rollback, there is no event."),
    service("The service stores the event."),
    arrow("A signed webhook, retried if it fails"),
    box("Your customer's endpoint"),
  ),
};
