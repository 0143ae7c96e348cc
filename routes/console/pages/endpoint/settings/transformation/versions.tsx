/** The versions of an endpoint's code, with the changes of one: the newest, unless another is chosen. */
import type { VersionShown } from "../../../../../api/transformations.ts";
import type { Html } from "../../../../table.ts";
import { Card, Code, Pill, Time } from "../../../../ui/kit.ts";
import type { EndpointForm } from "../../form/part.ts";
import { changesOf } from "./changes.ts";

export function Versions(
  { f: { c, isReadOnly }, versions }: { f: EndpointForm; versions: VersionShown[] },
): Html {
  const open = Number(c.query.get("changes") ?? versions[0]!.version), here = c.url.pathname;
  return (
    <Card title="Versions">
      {versions.map(({ version, code, key_id, key_name, created_at }, i) => (
        <div class="stack tight" id={`version-${version}`}>
          <div class="row wrap">
            <b>Version {version}</b>
            {i === 0 && code !== null && <Pill tone="ok">In use</Pill>}
            <span class="muted grow">
              {code === null ? "removed" : "saved"} <Time at={Date.parse(created_at)} now={c.now} />
              {!c.visitor.portal && ` by ${key_name ?? key_id ?? "the command line"}`}
            </span>
            {version !== open && (
              <a class="button small" href={`${here}?changes=${version}#version-${version}`}>
                Changes<span class="sr">of version {version}</span>
              </a>
            )}
            {!isReadOnly && i > 0 && code !== null && (
              <a class="button small" href={`${here}?version=${version}`}>
                Restore…<span class="sr">version {version}</span>
              </a>
            )}
          </div>
          {version === open && <Changes before={versions[i + 1]?.code ?? ""} after={code ?? ""} />}
        </div>
      ))}
    </Card>
  );
}

function Changes({ before, after }: { before: string; after: string }): Html {
  const lines = changesOf(before, after).map((text) => `${text}\n`).map((line) =>
    line[0] === "+" ? <ins>{line}</ins> : line[0] === "-" ? <del>{line}</del> : line
  );
  return <Code id="changes" label="Changes" text={lines.length > 0 ? lines : "The code is the same."} />;
}
