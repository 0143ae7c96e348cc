/** The "Export" menu of a list. */
import { MAX_EXPORT_ROWS } from "../../../api/export/limits.ts";
import { count } from "../../format.ts";
import type { Html } from "../../table.ts";
import { Icon, Menu } from "../../ui/kit.ts";

interface ExportProps {
  /** The list's path. Its download is at `/export` below it. */
  list: string;
  /** The list's filters. */
  query: Iterable<[string, string]>;
  /** Precedes the format in each link. */
  what?: string;
}

/** One link for each format. */
export function ExportLinks({ list, query, what }: ExportProps): Html {
  const filters = [...query].filter(([name, value]) =>
    value && !["cursor", "found", "format"].includes(name)
  );
  return Object.entries({ csv: "CSV", jsonl: "JSON Lines" }).map(([format, name]) => (
    <a href={`${list}/export?${new URLSearchParams([...filters, ["format", format]])}`}>
      {what ? `${what} as ${name}` : name}
    </a>
  ));
}

/** @param p.children further `ExportLinks` */
export const ExportMenu = ({ children, ...links }: ExportProps & { children?: Html }): Html => (
  <Menu id="export" text={[<Icon key="icon" name="download" />, "Export"]}>
    <ExportLinks {...links} />
    {children}
    <small>All pages, up to {count(MAX_EXPORT_ROWS)} rows</small>
  </Menu>
);
