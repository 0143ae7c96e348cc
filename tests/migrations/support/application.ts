/** An application on an earlier release's `mod.ts`. It appends the events of its input, and prints their results. */
const [root, store] = Deno.args, { makeOutbox, sharedFile } = await import(`file://${root}mod.ts`);
using kv: Deno.Kv = await Deno.openKv(store);
const shared: Deno.Kv = sharedFile(kv), outbox = makeOutbox(shared), results: unknown[] = [];
for (const event of await new Response(Deno.stdin.readable).json()) {
  for (let isCommitted = false; !isCommitted;) {
    const operation = shared.atomic(), result = await outbox.append(operation, event);
    isCommitted = (await operation.commit()).ok;
    if (isCommitted) results.push(result);
  }
}
console.log(JSON.stringify(results));
