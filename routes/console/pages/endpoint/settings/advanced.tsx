/** The tab Advanced: one row for each of its pages, marked where the endpoint uses it. */
import { type ConsoleContext, redirect, type View } from "../../../table.ts";
import { Card, Icon } from "../../../ui/kit.ts";
import { baseOf } from "../frame.tsx";
import { advancedPages } from "./advanced_pages.ts";
import { settingsForm, settingsFrame } from "./frame.tsx";
import { ADVANCED } from "./sections.ts";

export async function showAdvanced(c: ConsoleContext): Promise<View> {
  const f = await settingsForm(c), pages = await advancedPages(f), base = baseOf(f.row);
  if (pages.length === 0) return redirect(`${base}/settings`);
  const body = (
    <Card id="advanced-settings" flush>
      <ul class="items">
        {pages.map(({ path, title, about, inUse }) => (
          <li>
            <a href={base + path}>
              <span class="grow">
                <b>{title}</b>
                <small>{about}</small>
              </span>
              {inUse && <span class="tag clip">{inUse}</span>}
              <Icon name="chevronRight" class="muted" />
            </a>
          </li>
        ))}
      </ul>
    </Card>
  );
  return await settingsFrame(c, f.endpoint, ADVANCED, body);
}
