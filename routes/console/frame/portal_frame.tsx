/** The portal's frame: three tabs. Only a portal that is opened on its own also has the application's brand. */
import { CSRF_FIELD } from "../csrf.ts";
import { HELP_PATH } from "../help/topics.ts";
import type { Html } from "../table.ts";
import { Icon, Tabs } from "../ui/kit.ts";
import { BackLink, Document, OwnBrand, Support } from "./document.tsx";
import { type FrameProps, Main } from "./main.tsx";
import { navigation, type NavName } from "./nav.ts";

const TABS: readonly NavName[] = ["endpoints", "events", "event-types"];

export function PortalFrame(p: FrameProps & { isEmbedded: boolean }): Html {
  const links = navigation(p.place, p.visitor).flatMap(([, group]) => group);
  const tabs = TABS.flatMap((tab) => links.filter(([name]) => name === tab))
    .map(([name, text, , href]) => ({ text, href, current: name === p.nav }));
  return (
    <Document title={p.title} look={p.look}>
      <body class="portal">
        {p.isEmbedded ? null : (
          <header class="portal-head row wrap">
            <OwnBrand look={p.look!} />
            <form class="row wrap loose" method="post" action="/console/sign-out">
              <input type="hidden" name={CSRF_FIELD} value={p.csrf} />
              <BackLink look={p.look!} />
              <Support look={p.look} />
              <button type="submit" class="button small">Sign out</button>
            </form>
          </header>
        )}
        <Tabs label="Webhooks" tabs={tabs}>
          <a class="aside push" href={HELP_PATH} aria-current={p.nav === "docs" ? "page" : undefined}>
            <Icon name="bookOpen" class="desktop-only" />Docs
          </a>
        </Tabs>
        <Main {...p} />
      </body>
    </Document>
  );
}
