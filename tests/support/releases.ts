/** The project's releases, for what is measured or tested against one. */

/**
 * Each release with its last commit, before work on the next one began. 0.2.0 was named long before that, but
 * its rows had not all their forms yet.
 */
export const RELEASES: Record<string, string> = {
  "0.2.0": "a0ff384fea0c58c7b82074b92b8bd0ade00c7384",
  "0.3.0": "fce466abaac7ca1d3264eb0dbe4f2059fa545494",
  "0.4.0": "3ef2f7e5ad5dd7a71de6e89e074ba4efba4e0972",
  "0.5.0": "311cfa51292b47814dba2d27d55041b7e8cad4d9",
  "0.6.0": "ae3017ee50f9d9403dfa73833a063784c38f2977",
  "0.7.0": "bdf930c533627deda85ae09350cee8d785876809",
  "0.8.0": "037c6c383548bf7587a9b37a17807bf0128489a4",
  "0.9.0": "2cb6e228745904b635b6f1e7fa4cd2b9c8b0e1f0",
  "0.10.0": "07a0dd426a75dde02a3c91a4395c9055908476ba",
  "0.11.0": "ccf39fb0e6e339a4b253fc0fbd02ec7229542199",
  "0.12.0": "16aad0588665dc88bb06420e0a2d950e3be0da99",
  "0.13.0": "edec9e2384b38695faa0fc47600085501f7be624",
  "0.14.0": "b543b89794a5d4369572b93af18ec025fccf33de",
  "0.15.0": "2a48f591650ba4738cd071e14f3db463fe096326",
};

/** The newest of the releases and of the tags such as `v1.2.3`, as a name that git knows. A tag wins a tie. */
export function lastRelease(tags: readonly string[], releases: Record<string, string> = RELEASES): string {
  const tagged = tags.filter((tag) => /^v\d+\.\d+\.\d+$/.test(tag)).map((tag) => [tag.slice(1), tag]);
  const all = [...Object.entries(releases), ...tagged];
  return all.sort(([a], [b]) => a!.localeCompare(b!, "en", { numeric: true })).at(-1)![1]!;
}
