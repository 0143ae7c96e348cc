/** More origins of the one receiver, so that endpoints share no connections, as those of real customers do not. */

/** @param certificates a folder from `createCertificates`, for TLS. @returns the new origins */
export async function addOrigins(origin: string, count: number, certificates?: string): Promise<string[]> {
  const query = new URLSearchParams({ count: `${count}`, ...certificates && { certificates } });
  const ports: number[] = await (await fetch(`${origin}/listen?${query}`, { method: "POST" })).json();
  return ports.map((port) => `${certificates ? "https" : "http"}://127.0.0.1:${port}`);
}

/** Writes `ca.pem`, and `cert.pem` with `key.pem` for a subject alternative name, into `dir`. */
export async function createCertificates(dir: string, name: string = "IP:127.0.0.1"): Promise<void> {
  const create = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2";
  const commands = [
    `${create} -subj /CN=bench -keyout ca_key.pem -out ca.pem`,
    `${create} -subj /CN=receiver -keyout key.pem -out cert.pem -CA ca.pem -CAkey ca_key.pem ` +
    `-addext subjectAltName=${name} -addext basicConstraints=CA:FALSE`,
  ];
  try {
    for (const command of commands) {
      const { success, stderr } = await new Deno.Command("openssl", { args: command.split(" "), cwd: dir })
        .output();
      if (!success) throw new Error(new TextDecoder().decode(stderr));
    }
  } catch (cause) {
    throw new Error(`Cannot measure over TLS: it needs OpenSSL 3. ${(cause as Error).message}`, { cause });
  }
}
