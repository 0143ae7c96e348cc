/** The versions of an endpoint's code: who made each, and when. Of one, the newest unless another is chosen, what it changed. */
import type { VersionShown } from "../../../api/transformations.ts";
import type { ConsoleContext } from "../../table.ts";
import { Card, Pill, Time } from "../../ui/kit.ts";
import { changesOf } from "./changes.ts";

export function Versions(
  { c, versions, manage }: { c: ConsoleContext; versions: VersionShown[]; manage: boolean },
) {
  const open = Number(c.query.get("changes") ?? versions[0]!.version), here = c.url.pathname;
  return (
    <Card title="Versions" hint="Newest first" flush>
      <ol class="versions">
        {versions.map(({ version, code, key_id, key_name, created_at }, i) => (
          <li id={`version-${version}`}>
            <p>
              <b>Version {version}</b> {i === 0 && code !== null ? <Pill tone="ok">In use</Pill> : null}{" "}
              <span class="muted">
                {code === null ? "removed" : "saved"} <Time at={Date.parse(created_at)} now={c.now} /> by{" "}
                {key_name ?? key_id ?? "the machine itself"}
              </span>
            </p>
            <p class="actions">
              {version === open ? null : (
                <a href={`${here}?changes=${version}#version-${version}`}>
                  Changes<span class="sr">of version {version}</span>
                </a>
              )}
              {manage && i > 0 && code !== null
                ? (
                  <a href={`${here}?version=${version}`}>
                    Go back to it …<span class="sr">version {version}</span>
                  </a>
                )
                : null}
            </p>
            {version === open ? <Changes before={versions[i + 1]?.code ?? ""} after={code ?? ""} /> : null}
          </li>
        ))}
      </ol>
    </Card>
  );
}

function Changes({ before, after }: { before: string; after: string }) {
  const lines = changesOf(before, after).map((line) =>
    line[0] === "+" ? <ins>{line}</ins> : line[0] === "-" ? <del>{line}</del> : <span>{line}</span>
  );
  return (
    <pre
      class="message"
      tabindex={0}
      role="region"
      aria-label="Changes"
    >{lines.length > 0 ? lines : "The code is the same."}</pre>
  );
}
