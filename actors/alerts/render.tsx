/** The layout of an e-mail, as text and as HTML. Mail programs need tables and inline styles. Pure. */
import { READABLE, standingOut, textOn } from "../../lib/colour.ts";
import type { Email } from "../../lib/runtime/mailer.ts";
import type { BrandingRow } from "../../lib/store/rows/console.ts";

export type Brand = Pick<BrandingRow, "name" | "logo" | "color" | "back_url" | "support">;

interface Link {
  text: string;
  url: string;
}

export interface Content {
  subject: string;
  badge: { text: string; tone: keyof typeof TONES } | null;
  title: string;
  lead: string;
  facts: [label: string, value: string][];
  /** Of the receiver's response. Empty: none. */
  excerpt: string;
  action: Link;
  hint: { text: string; link?: Link };
  footer: string;
}

const DEFAULT_COLOR = "#2a4bbd";
const PAGE_COLOR = "#f3f4f6";
const TONES = {
  bad: "color:#991b1b;background:#fee2e2",
  warn: "color:#92400e;background:#fef3c7",
  ok: "color:#166534;background:#dcfce7",
} as const;
const FONT = "font:15px/1.5 -apple-system,Segoe UI,Roboto,Helvetica,Arial,sans-serif;color:#111827";
const SMALL = "font-size:13px;color:#4b5563";
const WRAP = "overflow-wrap:anywhere;word-break:break-word";
const CELL = "padding:7px 0;border-top:1px solid #e5e7eb;vertical-align:top;text-align:left;font-size:14px";
const EXCERPT_LABEL = "The response began with";
/** Not SVG, which most mail programs show as a broken image. */
const LOGO = /^data:(image\/(?:png|webp));base64,(.+)$/;

export function renderEmail(
  content: Content,
  brand: Brand,
  unsubscribeUrl: string,
): Pick<Email, "subject" | "text" | "html" | "logo" | "replyTo" | "unsubscribeUrl"> {
  const [, contentType, base64] = LOGO.exec(brand.logo ?? "") ?? [];
  const logo = contentType === undefined ? null : { contentType, base64: base64! };
  const replyTo = brand.support === null || /^https:/i.test(brand.support) ? null : brand.support;
  const support = brand.support === null
    ? null
    : { text: brand.support, url: replyTo === null ? brand.support : `mailto:${replyTo}` };
  const parts: Parts = { content, brand, unsubscribeUrl, support, hasLogo: logo !== null };
  const html = `<!doctype html>${<Document {...parts} />}`;
  return { subject: content.subject, text: textOf(parts), html, logo, replyTo, unsubscribeUrl };
}

interface Parts {
  content: Content;
  brand: Brand;
  unsubscribeUrl: string;
  support: Link | null;
  hasLogo: boolean;
}

function textOf({ content, brand, unsubscribeUrl, support }: Parts): string {
  const { title, lead, facts, excerpt, action, hint, footer } = content;
  return [
    `${brand.name}: ${title}`,
    lead,
    facts.map(([label, value]) => `${label}: ${value}`).join("\n"),
    excerpt && `${EXCERPT_LABEL}:\n${excerpt.replace(/^/gm, "> ")}`,
    `${action.text}:\n${action.url}`,
    hint.link ? `${hint.text} ${hint.link.text}:\n${hint.link.url}` : hint.text,
    support && `Need help? ${support.text}`,
    `${footer}\nUnsubscribe:\n${unsubscribeUrl}\n`,
  ].filter((paragraph) => paragraph).join("\n\n");
}

function Document({ content, brand, unsubscribeUrl, support, hasLogo }: Parts) {
  const color = brand.color ?? DEFAULT_COLOR, link = `color:${standingOut(color, PAGE_COLOR, READABLE)}`;
  const card = `background:#ffffff;padding:24px 20px;border-top:4px solid ${color};border-radius:8px`;
  return (
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <title>{content.subject}</title>
      </head>
      <body style={`margin:0;padding:20px 12px;background:${PAGE_COLOR}`}>
        <table role="presentation" align="center" style={`width:100%;max-width:600px;${FONT};${WRAP}`}>
          <tr>
            <td style="padding:0 4px 14px;font-size:18px;font-weight:600">
              {hasLogo
                ? <img src="cid:logo" alt="" height="32" style="vertical-align:middle;margin-right:10px" />
                : null}
              <span style="vertical-align:middle">{brand.name}</span>
            </td>
          </tr>
          <tr>
            <td style={card}>
              <Body content={content} color={color} link={link} />
            </td>
          </tr>
          <tr>
            <td style={`padding:14px 4px;${SMALL}`}>
              {support && (
                <p style="margin:0 0 6px">
                  Need help? <a href={support.url} style={link}>{support.text}</a>
                </p>
              )}
              {content.footer} <a href={unsubscribeUrl} style={link}>Unsubscribe</a>
            </td>
          </tr>
        </table>
      </body>
    </html>
  );
}

function Body({ content, color, link }: { content: Content; color: string; link: string }) {
  const { badge, title, lead, facts, excerpt, action, hint } = content;
  const pill = "padding:3px 10px;border-radius:12px;font-size:13px;font-weight:600";
  const button = `display:inline-block;padding:10px 18px;border-radius:6px;background:${color};` +
    `color:${textOn(color)};font-weight:600;text-decoration:none`;
  const code = `margin:0;padding:12px;background:${PAGE_COLOR};border-radius:6px;white-space:pre-wrap;` +
    `font:13px/1.4 Menlo,Consolas,monospace;${WRAP}`;
  return (
    <>
      {badge && <span style={`${pill};${TONES[badge.tone]}`}>{badge.text}</span>}
      <h1 style="margin:10px 0 8px;font-size:21px;line-height:1.3">{title}</h1>
      <p style="margin:0 0 16px">{lead}</p>
      {facts.length > 0 && (
        <table style="width:100%;border-collapse:collapse">
          {facts.map(([label, value]) => (
            <tr>
              <th scope="row" style={`${CELL};width:96px;font-weight:400;color:#4b5563`}>{label}</th>
              <td style={CELL}>{value}</td>
            </tr>
          ))}
        </table>
      )}
      {excerpt !== "" && (
        <>
          <p style={`margin:14px 0 4px;${SMALL}`}>{EXCERPT_LABEL}</p>
          <pre style={code}>{excerpt}</pre>
        </>
      )}
      <p style="margin:20px 0 12px">
        <a href={action.url} style={button}>{action.text}</a>
      </p>
      <p style={`margin:0;${SMALL}`}>
        {hint.text} {hint.link && <a href={hint.link.url} style={link}>{hint.link.text}</a>}
      </p>
    </>
  );
}
