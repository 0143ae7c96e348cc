/** The portal's frame: three tabs, and nothing that competes with the host application. */
import { HELP_PATH } from "../help/topics.ts";
import type { Html } from "../table.ts";
import { Icon, Tabs } from "../ui/kit.ts";
import { Document } from "./document.tsx";
import { type FrameProps, Main } from "./main.tsx";
import { navigation, type NavName } from "./nav.ts";

const TABS: readonly NavName[] = ["endpoints", "events", "event-types"];

export function PortalFrame(p: FrameProps): Html {
  const links = navigation(p.place, p.visitor).flatMap(([, group]) => group);
  const tabs = TABS.flatMap((tab) => links.filter(([name]) => name === tab))
    .map(([name, text, , href]) => ({ text, href, current: name === p.nav }));
  return (
    <Document title={p.title} look={p.look}>
      <body class="portal">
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
