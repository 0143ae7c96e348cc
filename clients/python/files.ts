/** The files of the Python package `pylota`, as text, and its description. */
import license from "../../LICENSE" with { type: "text" };
import readme from "./README.md" with { type: "text" };
import client from "./pylota/_client.py" with { type: "text" };
import core from "./pylota/_core.py" with { type: "text" };
import errors from "./pylota/_errors.py" with { type: "text" };
import http from "./pylota/_http.py" with { type: "text" };
import json from "./pylota/_json.py" with { type: "text" };
import routes from "./pylota/_routes.py" with { type: "text" };
import signatures from "./pylota/_signatures.py" with { type: "text" };
import verify from "./pylota/_verify.py" with { type: "text" };
import django from "./pylota/django.py" with { type: "text" };
import fastapi from "./pylota/fastapi.py" with { type: "text" };
import flask from "./pylota/flask.py" with { type: "text" };
import init from "./pylota/__init__.py" with { type: "text" };

export const about = {
  name: "pylota",
  summary: "Sends events to a Pylota webhook service, and verifies the webhooks that it sends.",
  python: ">=3.9",
  extras: { ed25519: "cryptography>=3.4" },
  readme,
};

export const files: Record<string, string> = {
  "pylota/LICENSE": license,
  "pylota/__init__.py": init,
  "pylota/_client.py": client,
  "pylota/_core.py": core,
  "pylota/_errors.py": errors,
  "pylota/_http.py": http,
  "pylota/_json.py": json,
  "pylota/_routes.py": routes,
  "pylota/_signatures.py": signatures,
  "pylota/_verify.py": verify,
  "pylota/django.py": django,
  "pylota/fastapi.py": fastapi,
  "pylota/flask.py": flask,
  // Tells type checkers that the package has types (PEP 561).
  "pylota/py.typed": "",
};
