/**
 * The pages behind an e-mail's links: confirm and unsubscribe. A GET changes nothing, because mail scanners follow
 * links. A POST needs only its URL, as one-click unsubscription demands (RFC 8058).
 */
import { CONFIRMATION_DECLINED_MS } from "../../../../actors/alerts/confirmations.ts";
import {
  confirmAddress,
  consentOf,
  isExpired,
  unsubscribeAddress,
} from "../../../../actors/alerts/consent.ts";
import { brandingOfScope } from "../../../../actors/alerts/prepare.ts";
import { linkPath, makeToken, readToken } from "../../../../actors/alerts/tokens.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import { alertDepsOf } from "../../../api/alert_recipients.ts";
import { scopeNamed } from "../../../../lib/store/rows/tenants.ts";
import { Support } from "../../frame/document.tsx";
import { type Look, PLAIN } from "../../look.ts";
import type { OpenContext, OpenRow, View } from "../../table.ts";
import { linkedPage } from "./open.tsx";

interface Words {
  title: string;
  text: string;
  /** Of a form that posts to the page itself. */
  button?: string;
  status?: number;
}

const ALERTS = "when a webhook endpoint of this account fails in whole or in part, recovers or is disabled";
const ASK_AGAIN = "To get alerts, ask for a new confirmation e-mail in the webhook settings.";
const INVALID: Words = {
  title: "This link is not valid",
  text: "Check that you opened the whole link from the e-mail.",
  status: 404,
};

type Consent = Awaited<ReturnType<typeof consentOf>>;

function confirmWords(consent: Consent, expired: boolean): Words {
  if (consent?.status === "confirmed") {
    return { title: "Your address is confirmed", text: `${consent.address} gets an e-mail ${ALERTS}.` };
  }
  if (consent?.status !== "pending" || expired) {
    return { title: "This link no longer works", text: ASK_AGAIN, status: 410 };
  }
  const text = `Once you confirm, ${consent.address} gets an e-mail ${ALERTS}.`;
  return { title: "Confirm your e-mail address", text, button: "Confirm address" };
}

function unsubscribeWords(consent: Consent, isPosted: boolean): Words {
  if (isPosted || consent?.status === "unsubscribed") {
    return {
      title: "You are unsubscribed",
      text: "You get no alerts about this account unless you confirm again.",
    };
  }
  const text = consent?.status === "confirmed"
    ? `${consent.address} will no longer get an e-mail ${ALERTS}.`
    : `${
      consent?.address ?? "Your address"
    } gets no alerts about this account. If you unsubscribe, it also gets no ` +
      `confirmation e-mails from this account for ${CONFIRMATION_DECLINED_MS / DAY_MS} days.`;
  return { title: "Unsubscribe from alerts", text, button: "Unsubscribe" };
}

async function consentPage(c: OpenContext, purpose: "confirm" | "unsubscribe"): Promise<View> {
  const d = alertDepsOf(c.services), claims = readToken(d.hashKey, purpose, c.query.get("token") ?? "");
  if (claims === null) return view(INVALID, PLAIN, null);
  const isPosted = c.request.method === "POST";
  if (isPosted) await (purpose === "confirm" ? confirmAddress : unsubscribeAddress)(d, claims);
  const [consent, branding] = await Promise.all([consentOf(d, claims), brandingOfScope(d.kv, claims.scope)]);
  const words = purpose === "confirm"
    ? confirmWords(consent, isExpired(claims, d.now()))
    : unsubscribeWords(consent, isPosted);
  const onward = scopeNamed(claims.scope).level === "tenant"
    ? branding?.back_url ?? `${linkPath("open")}?token=${makeToken(d.hashKey, "open", claims)}`
    : "/console";
  return view(words, branding ?? PLAIN, onward);
}

/** @param onward where a page without a form leads */
const view = ({ title, text, button, status }: Words, look: Look, onward: string | null): View =>
  linkedPage(
    title,
    look,
    <>
      <p class="break">{text}</p>
      {button
        ? (
          <form method="post" class="stack">
            <button type="submit" class="button primary">{button}</button>
          </form>
        )
        : onward && <a class="button primary" href={onward}>Open your webhooks</a>}
      <Support look={look} />
    </>,
    status,
  );

export const consentRows: readonly OpenRow[] = (["confirm", "unsubscribe"] as const).flatMap((purpose) =>
  (["GET", "POST"] as const).map((method): OpenRow => ({
    method,
    path: linkPath(purpose),
    reads: true,
    tokenInUrl: true,
    handler: (c) => consentPage(c, purpose),
  }))
);
