/** Remembers a store's rows. @returns a function that undoes all later commits, as an asynchronous failover does */
export async function restorePoint(kv: Deno.Kv): Promise<() => Promise<void>> {
  const read = async (): Promise<Map<string, Deno.KvEntry<unknown>>> =>
    new Map(await Array.fromAsync(kv.list({ prefix: [] }), (row) => [JSON.stringify(row.key), row] as const));
  const before = await read();
  return async () => {
    const now = await read(), undo = kv.atomic();
    for (const [name, { key }] of now) if (!before.has(name)) undo.delete(key);
    for (const [name, { key, value, versionstamp }] of before) {
      if (now.get(name)?.versionstamp !== versionstamp) undo.set(key, value);
    }
    await undo.commit();
  };
}
