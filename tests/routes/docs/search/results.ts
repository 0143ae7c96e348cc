import type { Api } from "../../api/support.ts";

/** The links on the page of search results, in their order. */
export async function resultsOf(api: Api, query: string, half = "build"): Promise<string[]> {
  const { text } = await api.call("GET", `/docs/search?${new URLSearchParams({ q: query, half })}`);
  return Array.from(/<main [^]*<\/main>/.exec(text)![0].matchAll(/href="([^"]+)"/g), ([, href]) => href!);
}
