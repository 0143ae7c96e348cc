from fastapi import APIRouter, Depends, FastAPI, HTTPException, Response

from handlers import ROUTES, SECRET, Handled, handler, serve, throw
from pylota.fastapi import webhook

app, router = FastAPI(), APIRouter()
handle = handler(Response, lambda: throw(HTTPException(404)), "status_code")
app.add_exception_handler(Handled, lambda *_: Response())

for route, options in ROUTES.items():
    verified = Depends(webhook(**options))

    @app.post(f"/function/{route}", status_code=204)
    def function(response: Response, event=verified):
        return handle(event, response)

    @router.post(f"/{route}", status_code=204)
    @app.post(f"/async/{route}", status_code=204)
    async def async_function(response: Response, event=verified):
        return handle(event, response)

    class Hook:
        async def post(self, response: Response, event=verified):
            return handle(event, response)

    app.post(f"/method/{route}", status_code=204)(Hook().post)


@app.post("/{form}/generator")
async def generator(event=Depends(webhook(SECRET))):
    yield handle(event)


app.include_router(router, prefix="/router")
serve(app)
