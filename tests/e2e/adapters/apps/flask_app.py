from flask import Flask, Response, abort
from flask.views import MethodView

from handlers import ROUTES, Handled, handler, serve
from pylota.flask import webhook

app, handle = Flask("receiver"), handler(Response, lambda: abort(404))
app.register_error_handler(Handled, lambda _: {})


async def async_function(event):
    return handle(event)


for route, options in ROUTES.items():
    decorate = webhook(**options)

    @decorate
    class Hook(MethodView):
        def post(self, event):
            return handle(event)

    views = {"function": decorate(handle), "async": decorate(async_function), "class": Hook.as_view("hook")}
    for form, view in views.items():
        app.post(f"/{form}/{route}", endpoint=f"{form}_{route}")(view)
serve(app, "wsgi")
