"""Made by `deno task clients`."""
