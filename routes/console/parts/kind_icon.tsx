/** The icon of a destination kind. */
import type { KindName } from "../../../lib/destinations/kinds.ts";
import type { Html } from "../table.ts";
import { Icon, type IconName } from "../ui/kit.ts";

const ICONS: { [Kind in KindName]?: IconName } = {
  webhook: "globe",
  slack: "hash",
  teams: "users",
  discord: "messageSquare",
  sns: "radio",
  eventbridge: "route",
  s3: "archive",
};

export const KindIcon = ({ kind }: { kind: KindName }): Html => <Icon name={ICONS[kind] ?? "layers"} />;
