/** For a dry run: whether the service would refuse a URL. That depends on its settings and its DNS. */
import type { FieldError } from "../../../lib/errors.ts";
import { splitUserinfo } from "../../../lib/http/auth/userinfo.ts";
import { judgeUrl, type UrlRules } from "../../../lib/http/ssrf/url.ts";
import type { Api } from "../../api.ts";
import { Refused } from "../../command.ts";
import { FIX_IN_SVIX } from "../findings.ts";

const NO_SETTINGS: UrlRules = {
  apiHost: null,
  consoleHost: null,
  platformDomain: null,
  allowedTargets: new Set(),
};
/** The rules that no setting lifts, and that an origin alone does not show. */
const TEXT_RULES: ReadonlySet<string> = new Set(["length", "characters", "invalid_url"]);

const PRIVATE_FIX =
  "Give it a public URL in Svix. Or, for a receiver in your private network, list that in the " +
  "service's PM_INTERNAL_TARGETS and set the tenant's policy.internal_targets. Then run the import again.";
const HOST_FIX = "Give it a URL with a full host name in Svix, then run the import again.";
/** By the rule that the service names in parentheses. */
const FIXES: Readonly<Record<string, string>> = {
  scheme: "Give it an https:// URL in Svix, then run the import again.",
  ip_literal: HOST_FIX,
  single_label: HOST_FIX,
  refused_name: PRIVATE_FIX,
  private_address: PRIVATE_FIX,
};

export class UrlCheck {
  readonly #faultOfOrigin = new Map<string, Promise<string | undefined>>();

  constructor(readonly api: Api) {}

  /** @throws Refused as creating the endpoint would */
  async require(given: string): Promise<void> {
    const url = splitUserinfo(given)?.url ?? given, verdict = judgeUrl(url, NO_SETTINGS);
    const fault = !verdict.ok && (TEXT_RULES.has(verdict.rule) || !/^https?:\/\//i.test(url))
      ? verdict.message
      : await this.#faultOf(URL.parse(url)?.origin ?? url);
    if (fault === undefined) return;
    throw new Refused(
      "invalid_request",
      `Cannot import the endpoint: url: ${fault.replace(/\.$/, "")}.`,
      FIX_IN_SVIX,
      {
        errors: [{ path: "url", message: fault }],
      },
    );
  }

  #faultOf(origin: string): Promise<string | undefined> {
    if (!this.#faultOfOrigin.has(origin)) this.#faultOfOrigin.set(origin, this.#ask(origin));
    return this.#faultOfOrigin.get(origin)!;
  }

  /** The service lists all faults of a request at once. No type has a space in its name, so nothing is created. */
  async #ask(origin: string): Promise<string | undefined> {
    try {
      await this.api.call("POST", "/v1/webhooks", { url: origin, events: ["no type"] });
      return undefined;
    } catch (error) {
      if (!(error instanceof Refused) || error.code !== "invalid_request") throw error;
      return urlFaultOf(error);
    }
  }
}

const urlFaultOf = ({ details }: Refused): string | undefined =>
  (details as { errors?: FieldError[] } | undefined)?.errors?.find(({ path }) => path === "url")?.message;

/** Undefined if the URL was not refused, or the reason says what to change. */
export function urlFixOf(error: Refused): string | undefined {
  const fault = urlFaultOf(error);
  return Object.entries(FIXES).find(([rule]) => fault?.includes(`(${rule})`))?.[1];
}
