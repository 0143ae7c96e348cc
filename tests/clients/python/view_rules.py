"""Each form of view, async or not, gets a signed event, and neither a forged one nor a challenge."""

import asyncio
import base64
import hmac
import time
import unittest
from functools import wraps
from unittest import mock

import django.conf
import django.test
import flask.views
from django.urls import path
from django.utils.decorators import method_decorator
from django.views import View
from django.views.decorators.csrf import csrf_exempt

import pylota.django
import pylota.flask

KEY, BODY = b"k" * 32, b'{"type":"order.paid"}'
SECRET = "whsec_" + base64.b64encode(KEY).decode()
OTHER_SECRET = "whsec_" + base64.b64encode(b"another key").decode()
received = []


def signed(key):
    now = int(time.time())
    signature = base64.b64encode(hmac.digest(key, f"evt_1.{now}.".encode() + BODY, "sha256")).decode()
    return {"webhook-id": "evt_1", "webhook-timestamp": str(now), "webhook-signature": f"v1,{signature}"}


def function(event, shop):
    received.append((event["type"], shop))


async def async_function(event, shop):
    await asyncio.sleep(0)
    function(event, shop)


@wraps(async_function)
def behind_a_plain_decorator(*args, **kwargs):
    return async_function(*args, **kwargs)


def method(self, event, shop):
    function(event, shop)


async def async_method(self, event, shop):
    await async_function(event, shop)


FUNCTIONS, METHODS = (function, async_function, behind_a_plain_decorator), (method, async_method)


def subclass(base, **members):
    return type("Hook", (base,), members)


def descendants(adapter, base, dispatch, post):
    """Classes that inherit a decorator, or have several."""
    webhook, other = adapter.webhook(SECRET), adapter.webhook(OTHER_SECRET)
    parent = webhook(subclass(base, post=post, put=post))
    own_dispatch = {dispatch: getattr(base, dispatch)}
    return [
        parent,
        subclass(parent, post=post, http_method_names=["post", "put", "delete"], delete=post),
        subclass(parent, post=webhook(post)),
        subclass(parent, post=lambda self, event, shop: parent.post(self, dict(event), shop)),
        subclass(parent, post=post, **own_dispatch),
        subclass(webhook(subclass(base)), post=post),
        type("Mixed", (subclass(object, post=post), parent), {}),
        webhook(subclass(parent)),
        webhook(subclass(subclass(base, post=webhook(post)))),
        subclass(webhook(subclass(other(subclass(base, post=post)))), **own_dispatch),
    ]


class Views(unittest.TestCase):
    def check(self, views, post):
        for i in range(len(views)):
            with self.subTest(view=i):
                received.clear()
                url = f"/{i}/berlin"
                self.assertEqual(post(url, signed(b"another key")).status_code, 400)
                proof = post(url, {"webhook-challenge": "c"}).headers["webhook-challenge-response"]
                self.assertEqual(proof, pylota.challenge_response(SECRET, "c"))
                with mock.patch("hmac.compare_digest", wraps=hmac.compare_digest) as compare:
                    self.assertEqual(post(url, signed(KEY)).status_code, 204)
                compare.assert_called_once()
                self.assertEqual(received, [("order.paid", "berlin")])

    def test_django_under_wsgi_and_asgi(self):
        webhook = pylota.django.webhook(SECRET)
        views = [webhook(view) for view in FUNCTIONS]
        for post in METHODS:
            views += [
                webhook(subclass(View, post=post, delete=post)).as_view(),
                csrf_exempt(subclass(View, post=webhook(post)).as_view()),
                csrf_exempt(subclass(View, post=method_decorator(webhook)(post)).as_view()),
                webhook(subclass(View, post=method_decorator(webhook)(post))).as_view(),
                method_decorator(webhook, name="dispatch")(subclass(View, post=post, delete=post)).as_view(),
                method_decorator([webhook, csrf_exempt], name="dispatch")(subclass(View, post=post)).as_view(),
                subclass(View, post=post, dispatch=webhook(View.dispatch)).as_view(),
                *(cls.as_view() for cls in descendants(pylota.django, View, "dispatch", post)),
            ]
        django.conf.settings.configure(
            ROOT_URLCONF=(*(path(f"{i}/<shop>", view) for i, view in enumerate(views)), path("other", View.as_view())),
            ALLOWED_HOSTS=["testserver"],
            MIDDLEWARE=["django.middleware.csrf.CsrfViewMiddleware"],
            SECRET_KEY="test",
        )
        django.setup()
        wsgi, asgi = django.test.Client(enforce_csrf_checks=True), django.test.AsyncClient(enforce_csrf_checks=True)
        self.check(views, lambda url, headers: wsgi.post(url, BODY, "application/json", headers=headers))
        self.check(views, lambda url, headers: asyncio.run(asgi.post(url, BODY, "application/json", headers=headers)))
        self.assertEqual({wsgi.delete(f"/{i}/berlin").status_code for i in range(len(views))}, {405})
        self.assertEqual(wsgi.post("/other").status_code, 403, "other views keep their CSRF check")
        self.assertRaisesRegex(TypeError, "view's class", webhook, View.as_view())
        conflict = webhook(subclass(View, post=pylota.django.webhook(OTHER_SECRET)(method))).as_view()
        request = django.test.RequestFactory().post("/", BODY, "application/json", headers=signed(KEY))
        self.assertRaisesRegex(Exception, "TypeError: .*different secrets", conflict, request, shop="berlin")

    def test_flask(self):
        webhook, app = pylota.flask.webhook(SECRET), flask.Flask("receiver")
        views = [webhook(view) for view in FUNCTIONS]
        for post in METHODS:
            classes = descendants(pylota.flask, flask.views.MethodView, "dispatch_request", post)
            views += [
                *(cls.as_view("hook") for cls in classes),
                subclass(classes[0], decorators=[webhook], init_every_request=False).as_view("hook"),
                subclass(webhook(subclass(flask.views.View)), dispatch_request=post).as_view("hook"),
                webhook(subclass(flask.views.MethodView, post=post)).as_view("hook"),
                webhook(subclass(flask.views.View, dispatch_request=post)).as_view("hook"),
                subclass(flask.views.MethodView, post=webhook(post)).as_view("hook"),
                subclass(flask.views.MethodView, post=post, decorators=[webhook]).as_view("hook"),
            ]
        for i, view in enumerate(views):
            app.add_url_rule(f"/{i}/<shop>", str(i), view, methods=["POST"])
        app.add_url_rule("/put", view_func=subclass(classes[0], put=lambda self: "unsigned").as_view("put"))
        self.assertEqual(app.test_client().put("/put").status_code, 405)
        self.check(views, lambda url, headers: app.test_client().post(url, data=BODY, headers=headers))


if __name__ == "__main__":
    unittest.main()
