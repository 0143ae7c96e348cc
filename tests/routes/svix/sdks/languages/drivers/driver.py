"""Calls Svix's Python SDK as ../driver.ts describes. Its argument is the client's class: Svix or SvixAsync."""
import asyncio
import inspect
import json
import os
import sys

import svix.api
from svix.webhooks import Webhook


def member(owner, name):
    return next((getattr(owner, found) for found in dir(owner) if found.replace("_", "") == name), None)


async def call(client, resource, name, *args):
    if resource == "webhook":
        secret, body, headers = args
        return {"result": Webhook(secret).verify(body, headers)}
    method = member(member(client, resource), name)
    if method is None:
        return {"missing": True}
    types = [parameter.annotation for parameter in inspect.signature(method).parameters.values()]
    result = method(*[arg if type is str else type.model_validate(arg) for arg, type in zip(args, types)])
    if isinstance(client, svix.api.SvixAsync):
        result = await result
    return {"result": result and result.model_dump(mode="json", by_alias=True)}


async def main():
    options = svix.api.SvixOptions(server_url=os.environ["SVIX_SERVER_URL"])
    client = getattr(svix.api, sys.argv[1])(os.environ["SVIX_TOKEN"], options)
    for line in sys.stdin:
        try:
            reply = await call(client, *json.loads(line))
        except Exception as error:
            reply = {"error": repr(error), "status": getattr(error, "status_code", None)}
        print(json.dumps(reply), flush=True)


asyncio.run(main())
