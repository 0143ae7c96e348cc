// Loads every entry point with `require` and with `import`, and runs the v1a cases of the environment.
const assert = require("node:assert/strict");
const { runInNewContext } = require("node:vm");
const required = require("pylota");

async function main() {
  for (
    const name of ["pylota", "pylota/durable-object", "pylota/express", "pylota/fetch", "pylota/testing"]
  ) {
    assert.equal(require(name), await import(name), "both load the same copy");
  }

  const hooks = new required.Pylota(process.env.PYLOTA_KEY, { url: process.env.PYLOTA_URL });
  await assert.rejects(hooks.send("customer_42", "no.such_type", { text: "\ud83d" }), { status: 400 });

  const cases = JSON.parse(process.env.CASES);
  for (const { why, key, headers, body, refusal, endpointId } of cases) {
    // Of another realm, as under Jest.
    const { buffer } = runInNewContext("Uint8Array").from(Buffer.from(body));
    const code = await required.verify(key, headers, buffer, { endpointId }).then(
      () => undefined,
      (error) => error.code ?? error,
    );
    assert.equal(code, refusal?.[0], why);
  }
  console.log(cases.length);
}

main();
