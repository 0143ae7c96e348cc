/**
 * The portal's help page, in the portal's own frame and branding: what the portal does, the receiver's guide of /docs,
 * and the syntax of filters and transformations from the operator's guides.
 */
import { raw } from "hono/html";
import { holds } from "../../../actors/accounts/model/reach.ts";
import { loadOnce } from "../../../lib/runtime/loading.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { type Guides, guideSections, readGuides } from "../../docs/guides.ts";
import { renderMarkdown } from "../../docs/markdown.ts";
import { detailsPage, RECEIVE_PATH } from "../../docs/receivers.ts";
import type { Services } from "../../server/services.ts";
import { homeOf } from "../reach.ts";
import { type ConsoleContext, page, type PageView } from "../table.ts";
import { Dialog, Head } from "../ui/kit.ts";
import { sectionOf, withoutWithheld } from "./sections.ts";
import { HELP_PATH, type Topic, TOPICS } from "./topics.ts";

const LINK = /<a href="([^"]*)">([^]*?)<\/a>/g;

const portalGuide = (guides: Guides): string =>
  guideSections(guides, "guides/portal", ["What customers can do"]).replace(/^.*/, "## Using this portal");

/** These sections must not name the product, a release or a runtime. */
const syntaxGuide = (guides: Guides): string =>
  guideSections(guides, "guides/filters", ["Filter syntax"]) +
  guideSections(guides, "guides/transformations", [
    "Transformations",
    "What the code returns",
    "Skip an event",
    "What the code can use",
    "Time and locales",
  ]).replace(/^#/gm, "##");

async function renderGuide({ assets, scheduleOf, timers }: Services): Promise<string> {
  const guides = await readGuides(assets), { markdown } = detailsPage(guides, scheduleOf());
  const whole = `${portalGuide(guides)}#${markdown}\n${syntaxGuide(guides)}`;
  return await renderMarkdown(whole, () => pause(0, timers), assets);
}

/** The guide depends only on the service's retry schedule. */
let rendered: { schedule: string; html: typeof renderGuide } | null = null;

export async function helpPage(c: ConsoleContext): Promise<PageView> {
  const { services, visitor: { key } } = c, schedule = JSON.stringify(services.scheduleOf());
  if (rendered?.schedule !== schedule) rendered = { schedule, html: loadOnce(renderGuide) };
  const guide = withoutWithheld(c, await rendered.html(services));
  const topic = Object.values<Topic>(TOPICS).find(({ portal }) => portal === c.query.get("section"));
  const section = topic && sectionOf(guide, topic.portal!);
  if (section) return sectionDialog(c, topic, section.body);
  // "Verify signatures" has the same code as the receivers' quick start. Other links would leave the portal.
  const verify = holds(key, "webhooks:read") && `/console/${homeOf(key)}/verify`;
  const html = guide.replace(LINK, (link, href: string, text: string) => {
    if (href.startsWith("#")) return guide.includes(` id="${href.slice(1)}"`) ? link : text;
    return verify && href === RECEIVE_PATH ? `<a href="${verify}">Verify signatures</a>` : text;
  });
  return page(
    "Docs",
    <>
      <Head title="Docs">{verify && <a class="button primary" href={verify}>Code samples</a>}</Head>
      <article class="help">{raw(html)}</article>
    </>,
    { nav: "docs" },
  );
}

/** It opens over a form, so it has no link that would leave the page. */
const sectionDialog = (c: ConsoleContext, { text, portal }: Topic, html: string): PageView =>
  page(
    text,
    <Dialog c={c} title={text} action={HELP_PATH} back={`${HELP_PATH}#${portal}`} dismiss="Done">
      <article class="help" tabindex={0} aria-label={text}>
        {raw(html.replace(LINK, "$2").replace(/(?<=<\/?h)[3-6]/g, "2"))}
      </article>
    </Dialog>,
    { nav: "docs" },
  );
