// Loads every entry point with `require` and with `import`, and runs the v1a cases of the environment.
const assert = require("node:assert/strict");
const { runInNewContext } = require("node:vm");
const required = require("pylota");

async function main() {
  for (const name of ["pylota", "pylota/durable-object", "pylota/express", "pylota/fetch"]) {
    assert.match(require.resolve(name), /cjs/);
    assert.deepEqual(Object.keys(require(name)).sort(), Object.keys(await import(name)));
  }

  const imported = await import("pylota");
  assert.notEqual(imported.PylotaError, required.PylotaError, "two copies are loaded");
  for (const [thrower, catcher] of [[required, imported], [imported, required]]) {
    const hooks = new thrower.Pylota(process.env.PYLOTA_KEY, { url: process.env.PYLOTA_URL });
    const refused = await hooks.send("customer_42", "no.such_type", { text: "\ud83d" }).catch((error) =>
      error
    );
    assert.equal(refused.status, 400, refused.stack);
    const unverified = await thrower.verify("", {}, "").catch((error) => error);
    class Subclass extends catcher.PylotaError {}
    const classes = [Error, catcher.PylotaError, catcher.VerificationError, Subclass];
    const kinds = (value) => classes.map((type) => value instanceof type);
    assert.deepEqual(kinds(refused), [true, true, false, false]);
    assert.deepEqual(kinds(unverified), [true, false, true, false]);
    assert.deepEqual(kinds(new Subclass({})), [true, true, false, true]);
    assert.deepEqual(kinds(null), [false, false, false, false]);
  }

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
