"""A service that responds as a test tells it to, and records the requests."""

import json
import socket
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

SENT = {"tenant_id": "ten_1", "event": {"id": "evt_1"}, "duplicate": False}


def refusal(code, retry_after=None):
    error = {"code": code, "message": f"Cannot: {code}.", "fix": "Do so.", "request_id": "req_1", "details": {"a": 1}}
    return json.dumps({"error": error}).encode(), {} if retry_after is None else {"Retry-After": retry_after}


class Service:
    """Answers each request with the next of `answers`: a status and a code, or a function of the handler."""

    def __init__(self, *answers, tls=None):
        self.answers, self.seen, self.connections = list(answers), [], set()
        self.over = threading.Event()
        service = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True

            def handle_one_request(self):
                try:
                    super().handle_one_request()
                except OSError:
                    self.close_connection = True

            def answer(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                service.connections.add(self.client_address)
                service.seen.append((self.command, self.path, dict(self.headers), body.decode()))
                told = service.answers.pop(0) if service.answers else (201, None)
                if callable(told):
                    return told(self)
                status, code = told[:2]
                success = {"data": [SENT]} if self.path.endswith("/batch") else SENT
                content, headers = refusal(code, *told[2:]) if code else (json.dumps(success).encode(), {})
                self.reply(status, content, headers)

            def reply(self, status, content, headers={}):
                self.send_response(status)
                for name, value in {"Content-Type": "application/json", "Request-Id": "req_1", **headers}.items():
                    self.send_header(name, value)
                self.send_header("Content-Length", str(len(content)))
                self.end_headers()
                self.wfile.write(content)

            do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = answer

            def log_message(self, *_):
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.socket.listen(256)
        if tls:
            self.server.socket = tls.wrap_socket(self.server.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server.server_port}"
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.over.set()
        self.server.shutdown()
        self.server.server_close()


def hang_up(handler):
    handler.close_connection = True
    handler.connection.shutdown(socket.SHUT_RDWR)
