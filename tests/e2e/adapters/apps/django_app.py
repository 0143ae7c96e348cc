import django
from django.conf import settings
from django.core.asgi import get_asgi_application
from django.http import Http404, HttpResponse
from django.urls import path
from django.utils.decorators import method_decorator
from django.views import View
from django.views.decorators.csrf import csrf_exempt

import snippet
from handlers import ROUTES, handler, serve, throw
from pylota.django import webhook

settings.configure(
    ROOT_URLCONF=__name__,
    ALLOWED_HOSTS=["127.0.0.1"],
    SECRET_KEY="unused",
    INSTALLED_APPS=["django.contrib.contenttypes", "django.contrib.auth"],
    MIDDLEWARE=[
        "django.contrib.sessions.middleware.SessionMiddleware",
        "django.middleware.csrf.CsrfViewMiddleware",
        "django.contrib.auth.middleware.AuthenticationMiddleware",
        "django.contrib.auth.middleware.LoginRequiredMiddleware",
    ],
)
django.setup()


def views(decorate):
    from rest_framework import decorators, exceptions, response, views as rest  # reads the settings

    handle = handler(HttpResponse, lambda: throw(Http404()))
    handle_rest = handler(response.Response, lambda: throw(exceptions.NotFound()))

    async def async_function(event):
        return handle(event)

    async def async_post(self, event):
        return handle(event)

    def view_class(post=lambda self, event: handle(event), base=View):
        return type("Hook", (base,), {"post": post})

    return {
        "function": decorate(handle),
        "async": decorate(async_function),
        "class": decorate(view_class()).as_view(),
        "async_class": decorate(view_class(async_post)).as_view(),
        "dispatch": method_decorator(decorate, name="dispatch")(view_class()).as_view(),
        "rest_function": decorators.api_view(["POST"])(decorate(handle_rest)),
        "rest_class": decorate(view_class(lambda self, event: handle_rest(event), rest.APIView)).as_view(),
    }


urlpatterns = [path("snippet", snippet.hook), path("private", csrf_exempt(View.as_view()))]
for route, options in ROUTES.items():
    urlpatterns += [path(f"{form}/{route}", view) for form, view in views(webhook(**options)).items()]
serve(get_asgi_application())
