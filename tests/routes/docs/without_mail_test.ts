/** The documentation of a platform without mail: a shop reads of mail only if it opens that group. */
import assert from "node:assert/strict";
import { withDocs } from "./with_docs.ts";
import { mailWordsOutsideGroup } from "../../support/mail_words.ts";
import { docsPaths } from "../../docs/support/paths.ts";

const GROUP = /<details[^>]* data-mail[^]*?<\/details>/;

Deno.test(
  "docs: without mail, no page outside the closed group shows a mail type or route",
  withDocs(async (api) => {
    const read = async (path: string) => (await api.call("GET", path)).text;
    const home = await read("/docs");
    const inGroup = [...GROUP.exec(home)![0].matchAll(/href="([^"]+)"/g)].map((match) => match[1]!);
    assert.ok(inGroup.includes("/docs/reference/mail"));
    const searches = ["received", "domain", "identities"].map((word) => `/docs/search?q=${word}`);
    for (const path of [...await docsPaths(api), ...searches]) {
      if (!inGroup.includes(path)) assert.deepEqual(mailWordsOutsideGroup(await read(path)), [], path);
    }
    assert.ok((await read("/openapi.json")).includes('"message.received"'), "that one is whole");

    const tenant = await api.tenant((await api.key()).secret, "mailer");
    const key = (await api.key()).secret, body = { display_name: "Ada", address: "ada@shop.dev" };
    assert.equal((await api.call("POST", `/v1/tenants/${tenant}/identities`, { key, body })).status, 201);
    assert.match(await read("/docs/api"), /<details open data-mail/, "the platform has mail now");
  }),
);
