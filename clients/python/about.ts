/** The Python package's metadata, for the wheel that the service builds and for `pyproject.toml`. */

export const about = {
  name: "pylota",
  summary: "Sends events to a Pylota webhook service, and verifies the webhooks that it sends.",
  python: ">=3.11",
  extras: { ed25519: "cryptography>=3.4" },
};

/** The text of `pylota/_generated/version.py`. */
export const versionModule = (version: string): string => `VERSION = "${version}"\n`;
