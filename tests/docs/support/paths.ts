/** The pages of /docs, as their navigation lists them. */
export async function docsPaths(
  api: { call(method: string, path: string): Promise<{ text: string }> },
): Promise<string[]> {
  const { text } = await api.call("GET", "/docs");
  const navigation = /<nav [^]*<\/nav>/.exec(text)![0];
  return [...navigation.matchAll(/href="([^"]+)"/g)].map((match) => match[1]!);
}
