/**
 * Code that receives an application's events, by framework. Each verifies the signature over the raw body,
 * refuses what is older than five minutes, acts on no test event, and answers 204. It is the shortest correct code: what only some receivers
 * need is a second sample (`exactIntegers`).
 *
 * JavaScript uses `standardwebhooks` from npm. The other languages have HMAC, so their code needs no package.
 * Without its secret none of them starts, or each request is refused: an empty key would let everybody sign.
 */
import { EVENT_TYPE_HEADER } from "../lib/events/bare_body.ts";

/** What an application's name and types fill in. */
export interface ReceiverFill {
  /** Of the environment's variable: `NORTHWIND_WEBHOOK_SECRET`. */
  secretName: string;
  /** A type that the application sends: `order.paid`. */
  type: string;
  /** A field of its data: `order_id`. Null: the whole data is printed. */
  field: string | null;
  /** The endpoint has `body: "data"`: the body is the data, and a header names the type. */
  bare?: boolean;
  /** The second sample of a framework that `roundsIntegers`. */
  exactIntegers?: boolean;
}

export interface Framework {
  id: string;
  title: string;
  /** As fences of Markdown name it. */
  language: "js" | "ts" | "python" | "go" | "ruby" | "php" | "java";
  /** A shell command. Null: there is nothing to install. */
  install: string | null;
  /** Its JSON parser rounds large integers. */
  roundsIntegers?: true;
  code(fill: ReceiverFill): string;
}

/** Introduces the second sample. */
export const EXACT_INTEGERS = {
  title: "If payloads have very large integers",
  text:
    "The JSON parsers of JavaScript and PHP round very large integers, such as 64-bit ids. This code reads them as strings.",
} as const;

/** `Northwind Ltd.` → `NORTHWIND_LTD_WEBHOOK_SECRET`. A name without Latin letters leaves `WEBHOOK_SECRET`. */
export function secretNameOf(application: string): string {
  const words = application.normalize("NFKD").replace(/\p{M}/gu, "").toUpperCase().match(/[A-Z0-9]+/g) ?? [];
  const name = [...words, "WEBHOOK_SECRET"].join("_");
  return /^\d/.test(name) ? `_${name}` : name;
}

/** The first field of an example that reads as a name in every language. */
export function fieldOf(example: unknown): string | null {
  if (typeof example !== "object" || example === null || Array.isArray(example)) return null;
  return Object.keys(example).find((name) => /^[a-zA-Z_]\w{0,63}$/.test(name)) ?? null;
}

const dotted = (field: string | null, bare = false): string =>
  `event${bare ? "" : ".data"}${field === null ? "" : `.${field}`}`;
const quoted = (field: string | null, bare = false): string =>
  `event${bare ? "" : '["data"]'}${field === null ? "" : `["${field}"]`}`;

const HEADER = `"${EVENT_TYPE_HEADER}"`;
const TEST_HEADER = '"webhook-test"';
const TEST_NOTE = "A test event holds example data.";
/** In JavaScript. @param header the function that reads a request's header */
const jsIsReal = (type: string, header: string, bare = false): string =>
  bare
    ? `${header}(${HEADER}) === "${type}" && !${header}(${TEST_HEADER})`
    : `event.type === "${type}" && !event.test`;
const pythonIsTest = (bare = false): string =>
  bare ? `request.headers.get(${TEST_HEADER})` : 'event.get("test")';
/** In Python and Ruby. */
const indexedType = (bare = false): string => bare ? `request.headers[${HEADER}]` : 'event["type"]';

/** A reviver would be shorter, but before Node 21 it does not get a number's source text. */
const parseExactly = (annotation = ""): string =>
  String.raw`
// JSON.parse rounds integers beyond 2^53, such as 64-bit ids. This reads them as strings.
function parse(text${annotation}) {
  const quote = (token${annotation}) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(+token) ? '"' + token + '"' : token;
  return JSON.parse(text.replace(/"(?:[^"\\]|\\.)*"|[\d.eE+-]+/g, quote));
}
`;

const parser = (exactIntegers = false): string => exactIntegers ? "parse" : "JSON.parse";

const express: Framework["code"] = ({ secretName, type, field, bare, exactIntegers }) =>
  `// receiver.mjs: node --env-file=.env receiver.mjs
import express from "express";
import { Webhook } from "standardwebhooks";

const webhook = new Webhook(process.env.${secretName});
const app = express();

// The signature is over the raw body, so no JSON parser may come before this.
app.post("/hook", express.raw({ type: "*/*", limit: "32mb" }), (req, res) => {
  try {
    webhook.verify(req.body, req.headers);
  } catch {
    return res.sendStatus(400);
  }
  const event = ${parser(exactIntegers)}(req.body.toString());
  // ${TEST_NOTE}
  if (${jsIsReal(type, "req.get", bare)}) console.log(${dotted(field, bare)});
  res.sendStatus(204);
});

app.listen(3000);
${exactIntegers ? parseExactly() : ""}`;

const next: Framework["code"] = ({ secretName, type, field, bare, exactIntegers }) =>
  `// app/hook/route.js
import { Webhook } from "standardwebhooks";

export async function POST(request) {
  const webhook = new Webhook(process.env.${secretName});
  const body = await request.text();
  try {
    webhook.verify(body, Object.fromEntries(request.headers));
  } catch {
    return new Response(null, { status: 400 });
  }
  const event = ${parser(exactIntegers)}(body);
  // ${TEST_NOTE}
  if (${jsIsReal(type, "request.headers.get", bare)}) console.log(${dotted(field, bare)});
  return new Response(null, { status: 204 });
}
${exactIntegers ? parseExactly() : ""}`;

const hono: Framework["code"] = ({ secretName, type, field, bare, exactIntegers }) =>
  `// receiver.ts: deno run --allow-env --allow-net receiver.ts
import { Hono } from "hono";
import { Webhook } from "standardwebhooks";

const webhook = new Webhook(Deno.env.get("${secretName}")!);
const app = new Hono();

app.post("/hook", async (c) => {
  const body = await c.req.text();
  try {
    webhook.verify(body, c.req.header());
  } catch {
    return c.body(null, 400);
  }
  const event = ${parser(exactIntegers)}(body);
  // ${TEST_NOTE}
  if (${jsIsReal(type, "c.req.header", bare)}) console.log(${dotted(field, bare)});
  return c.body(null, 204);
});

Deno.serve({ port: 3000 }, app.fetch);
${exactIntegers ? parseExactly(": string") : ""}`;

/** `headers` may be read by a name in any case, as all three frameworks let it. */
const pythonVerify = (secretName: string): string =>
  `SECRET = base64.b64decode(os.environ["${secretName}"].split("whsec_")[1])


def verify(headers: Any, body: bytes) -> Any:
    """The event. None: the signature does not fit, or is older than five minutes."""
    timestamp = headers.get("webhook-timestamp", "")
    if not timestamp.isdecimal() or abs(time.time() - int(timestamp)) > 300:
        return None
    signed = f"{headers.get('webhook-id')}.{timestamp}.".encode() + body
    wanted = b"v1," + base64.b64encode(hmac.digest(SECRET, signed, "sha256"))
    given = headers.get("webhook-signature", "").encode().split(b" ")
    if any(hmac.compare_digest(wanted, signature) for signature in given):
        return json.loads(body)
    return None
`;
const PYTHON_IMPORTS = `import base64
import hmac
import json
import os
import time
from typing import Any
`;

const fastapi: Framework["code"] = ({ secretName, type, field, bare }) =>
  `# receiver.py: uvicorn receiver:app --port 3000
${PYTHON_IMPORTS}
from fastapi import FastAPI, Request, Response

${pythonVerify(secretName)}

app = FastAPI()


@app.post("/hook")
async def hook(request: Request) -> Response:
    event = verify(request.headers, await request.body())
    if event is None:
        return Response(status_code=400)
    # ${TEST_NOTE}
    if ${indexedType(bare)} == "${type}" and not ${pythonIsTest(bare)}:
        print(${quoted(field, bare)})
    return Response(status_code=204)
`;

const django: Framework["code"] = ({ secretName, type, field, bare }) =>
  `# views.py, and in urls.py: path("hook", views.hook)
# settings.py, for large events: DATA_UPLOAD_MAX_MEMORY_SIZE = 32 * 1024 * 1024
${PYTHON_IMPORTS}
from django.http import HttpRequest, HttpResponse
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_POST

${pythonVerify(secretName)}

@csrf_exempt
@require_POST
def hook(request: HttpRequest) -> HttpResponse:
    event = verify(request.headers, request.body)
    if event is None:
        return HttpResponse(status=400)
    # ${TEST_NOTE}
    if ${indexedType(bare)} == "${type}" and not ${pythonIsTest(bare)}:
        print(${quoted(field, bare)})
    return HttpResponse(status=204)


setattr(hook, "login_required", False)  # as @login_not_required does since Django 5.1
`;

const flask: Framework["code"] = ({ secretName, type, field, bare }) =>
  `# receiver.py: flask --app receiver run --port 3000
${PYTHON_IMPORTS}
from flask import Flask, request

${pythonVerify(secretName)}

app = Flask(__name__)


@app.post("/hook")
def hook() -> tuple[str, int]:
    event = verify(request.headers, request.get_data())
    if event is None:
        return "", 400
    # ${TEST_NOTE}
    if ${indexedType(bare)} == "${type}" and not ${pythonIsTest(bare)}:
        print(${quoted(field, bare)})
    return "", 204
`;

/** The data stays raw JSON: the receiver decodes it into a struct of its own, and no number is rounded before. */
const goHandler = (type: string, bare = false): string =>
  bare
    ? `// ${TEST_NOTE}
		if r.Header.Get(${HEADER}) == "${type}" && r.Header.Get(${TEST_HEADER}) == "" {
			log.Print(string(body))
		}`
    : `var event struct {
			Type string
			Test bool // ${TEST_NOTE}
			Data json.RawMessage
		}
		if json.Unmarshal(body, &event) == nil && event.Type == "${type}" && !event.Test {
			log.Print(string(event.Data))
		}`;

const go: Framework["code"] = ({ secretName, type, bare }) =>
  `// main.go: go run main.go
package main

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"${bare ? "" : '\n\t"encoding/json"'}
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

var secret, _ = base64.StdEncoding.DecodeString(strings.Split(os.Getenv("${secretName}"), "whsec_")[1])

// verified tells whether the holder of the secret signed this body within the last five minutes.
func verified(header http.Header, body []byte) bool {
	timestamp := header.Get("webhook-timestamp")
	seconds, err := strconv.ParseInt(timestamp, 10, 64)
	if err != nil || time.Since(time.Unix(seconds, 0)).Abs() > 5*time.Minute {
		return false
	}
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte(header.Get("webhook-id") + "." + timestamp + "."))
	mac.Write(body)
	wanted := "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
	for _, given := range strings.Split(header.Get("webhook-signature"), " ") {
		if hmac.Equal([]byte(given), []byte(wanted)) {
			return true
		}
	}
	return false
}

func main() {
	http.HandleFunc("/hook", func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 32<<20))
		if err != nil || !verified(r.Header, body) {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		${goHandler(type, bare)}
		w.WriteHeader(http.StatusNoContent)
	})
	log.Fatal(http.ListenAndServe(":3000", nil))
}
`;

const rails: Framework["code"] = ({ secretName, type, field, bare }) =>
  `# app/controllers/hooks_controller.rb, and in config/routes.rb: post "/hook", to: "hooks#create"
class HooksController < ActionController::API
  SECRET = Base64.strict_decode64(ENV.fetch("${secretName}").split("whsec_")[1])

  def create
    return head :bad_request unless verified?

    event = JSON.parse(request.raw_post)
    test = ${bare ? `request.headers[${TEST_HEADER}]` : 'event["test"]'} # ${TEST_NOTE}
    puts ${quoted(field, bare)} if ${indexedType(bare)} == "${type}" && !test
    head :no_content
  end

  private

  # Whether the holder of the secret signed this body within the last five minutes.
  def verified?
    id, timestamp, signatures = %w[id timestamp signature].map { |name| request.headers["webhook-#{name}"].to_s }
    return false if (Time.now.to_i - timestamp.to_i).abs > 300

    mac = OpenSSL::HMAC.digest("SHA256", SECRET, "#{id}.#{timestamp}.#{request.raw_post}")
    wanted = "v1,#{Base64.strict_encode64(mac)}"
    signatures.split.any? { |given| ActiveSupport::SecurityUtils.secure_compare(given, wanted) }
  end
end
`;

function laravelData(field: string | null, bare = false): string {
  const path = [...bare ? [] : ["data"], ...field === null ? [] : [field]].join(".");
  return path === "" ? "$event" : `data_get($event, '${path}')`;
}

const laravel: Framework["code"] = ({ secretName, type, field, bare, exactIntegers }) =>
  `<?php
// routes/api.php, so the address ends in /api/hook
// config/services.php: 'webhooks' => ['secret' => env('${secretName}')],

use Illuminate\\Http\\Request;
use Illuminate\\Support\\Facades\\Route;

Route::post('/hook', function (Request $request) {
    $secret = base64_decode(explode('whsec_', config('services.webhooks.secret'))[1]);
    $timestamp = $request->header('webhook-timestamp');
    $signed = $request->header('webhook-id') . ".$timestamp." . $request->getContent();
    $wanted = 'v1,' . base64_encode(hash_hmac('sha256', $signed, $secret, true));
    $given = explode(' ', $request->header('webhook-signature', ''));
    $fits = array_filter($given, fn ($signature) => hash_equals($wanted, $signature));
    abort_unless($fits && abs(time() - (int) $timestamp) <= 300, 400);

    $event = json_decode($request->getContent(), true${
    exactIntegers ? ", flags: JSON_BIGINT_AS_STRING" : ""
  });
    $test = ${bare ? "$request->hasHeader('webhook-test')" : "$event['test'] ?? false"}; // ${TEST_NOTE}
    if (${bare ? `$request->header('${EVENT_TYPE_HEADER}')` : "$event['type']"} === '${type}' && !$test) {
        logger()->info('${type}', (array) ${laravelData(field, bare)});
    }
    return response()->noContent();
});
`;

function javaSample(type: string, field: string | null, bare = false): string {
  const data = `{${field === null ? "" : `"${field}":`}…}`;
  return bare ? `${data} when ${EVENT_TYPE_HEADER} is ${type}` : `{"type":"${type}","data":${data},…}`;
}

const java: Framework["code"] = ({ secretName, type, field, bare }) =>
  `// Receiver.java: java Receiver.java
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

public class Receiver {
    static final byte[] SECRET =
        Base64.getDecoder().decode(System.getenv("${secretName}").split("whsec_")[1]);

    /** Whether the holder of the secret signed this body within the last five minutes. */
    static boolean verified(String id, String timestamp, String signatures, byte[] body) {
        if (signatures == null || timestamp == null || !timestamp.matches("\\\\d{1,12}")) return false;
        if (Math.abs(System.currentTimeMillis() / 1000 - Long.parseLong(timestamp)) > 300) return false;
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(SECRET, "HmacSHA256"));
            mac.update((id + "." + timestamp + ".").getBytes(UTF_8));
            byte[] wanted = ("v1," + Base64.getEncoder().encodeToString(mac.doFinal(body))).getBytes(UTF_8);
            for (String given : signatures.split(" ")) {
                if (MessageDigest.isEqual(wanted, given.getBytes(UTF_8))) return true;
            }
            return false;
        } catch (GeneralSecurityException noSuchMac) {
            throw new IllegalStateException(noSuchMac);
        }
    }

    public static void main(String[] args) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(3000), 0);
        server.createContext("/hook", exchange -> {
            var headers = exchange.getRequestHeaders();
            byte[] body = exchange.getRequestBody().readAllBytes();
            boolean good = verified(headers.getFirst("webhook-id"), headers.getFirst("webhook-timestamp"),
                headers.getFirst("webhook-signature"), body);
            // JSON, for the library that you use: ${javaSample(type, field, bare)}
            boolean test = headers.containsKey(${TEST_HEADER}); // ${TEST_NOTE}
            if (good && !test) System.out.println(new String(body, UTF_8));
            exchange.sendResponseHeaders(good ? 204 : 400, -1);
            exchange.close();
        });
        server.start();
    }
}
`;

/** In the order in which they are offered. */
export const FRAMEWORKS: readonly Framework[] = [
  {
    id: "express",
    title: "Express",
    language: "js",
    install: "npm install express standardwebhooks",
    roundsIntegers: true,
    code: express,
  },
  {
    id: "next",
    title: "Next.js",
    language: "js",
    install: "npm install standardwebhooks",
    roundsIntegers: true,
    code: next,
  },
  {
    id: "hono",
    title: "Hono / Deno",
    language: "ts",
    install: "deno add npm:hono npm:standardwebhooks",
    roundsIntegers: true,
    code: hono,
  },
  {
    id: "fastapi",
    title: "FastAPI",
    language: "python",
    install: "pip install fastapi uvicorn",
    code: fastapi,
  },
  { id: "django", title: "Django", language: "python", install: null, code: django },
  { id: "flask", title: "Flask", language: "python", install: "pip install flask", code: flask },
  { id: "go", title: "Go", language: "go", install: null, code: go },
  { id: "rails", title: "Rails", language: "ruby", install: null, code: rails },
  { id: "laravel", title: "Laravel", language: "php", install: null, roundsIntegers: true, code: laravel },
  { id: "java", title: "Java", language: "java", install: null, code: java },
];
