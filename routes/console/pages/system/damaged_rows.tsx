/** The dead letters of damaged rows: each row's key, what became of it, and a button that clears the report. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import type { DeadLetterShown } from "../../shapes.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { Card, CopyId, Table, Th, Time } from "../../ui/kit.ts";
import { Act } from "../endpoint/frame.tsx";

interface Props {
  c: ConsoleContext;
  letters: readonly DeadLetterShown[];
  footer: Html;
}

export function DamagedRows({ c, letters, footer }: Props): Html {
  const hint = "The store cannot read these rows. Check its disk.";
  return (
    <Card id="damaged-rows" title="Damaged rows" hint={hint} flush footer={footer}>
      <Table label="Damaged rows" head={["Row", "Since", null].map((text) => <Th>{text}</Th>)}>
        {letters.map(({ id, row, created_at }) => (
          <tr>
            <td class="break">
              <code>{row!.key}</code>
              <small>{row!.advice}</small>
            </td>
            <td>
              <Time at={Date.parse(created_at)} now={c.now} />
            </td>
            <td class="num">
              <CopyId id={id} />
              {holds(c.visitor.key, "platform:ops") && (
                <Act c={c} class="button small" action={`/console/dead-letters/${id}/redrive`}>
                  Clear<span class="sr">{` ${id}`}</span>
                </Act>
              )}
            </td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}
