// Receives real deliveries with public keys in both adapters: the old key and the new one of a rotation.
const assert = require("node:assert/strict");
const { once } = require("node:events");
const express = require("express");
const { Pylota, verify } = require("pylota");
const { webhook } = require("pylota/express");
const { webhook: forFetch } = require("pylota/fetch");

async function main(port) {
  const hooks = new Pylota(process.env.PYLOTA_KEY, { url: process.env.PYLOTA_URL });
  await hooks.tenants.put("customer_43", { name: "Public keys" });
  const url = `http://127.0.0.1:${port}/hook`;
  const before = await hooks.webhooks.create("customer_43", {
    url,
    events: ["*"],
    signature_versions: ["v1", "v1a"],
  });
  const after = await hooks.webhooks.rotateSecret(before.id, {});
  assert.notEqual(after.public_key, before.public_key);

  const app = express(), server = app.listen(port, "127.0.0.1");
  await once(server, "listening");
  const received = new Promise((resolve) =>
    app.post(
      "/hook",
      express.raw({ type: "*/*" }),
      (request, response, next) =>
        webhook(before.public_key, () => resolve(request))(request, response, next),
    )
  );
  const { event } = await hooks.send("customer_43", "order.paid", { note: "Grüße" });
  const { headers, body } = await received;
  assert.match(headers["webhook-signature"], /^v1,\S+ v1,\S+ v1a,\S+ v1a,\S+$/);
  for (const key of [before.public_key, after.public_key, before.secret, after.secret]) {
    assert.equal((await verify(key, headers, body)).id, event.id);
    const response = await forFetch(key, () => {})(new Request(url, { method: "POST", headers, body }));
    assert.equal(response.status, 204);
  }
  server.close();
  server.closeAllConnections();
  console.log("verified");
}

main(Number(process.argv[2]));
