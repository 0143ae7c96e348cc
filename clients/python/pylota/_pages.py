"""Lists that the API returns in pages. A page is requested only when it is needed."""

from __future__ import annotations

from typing import Any, AsyncIterator, Callable, Generic, Iterator, Mapping, Optional, Sequence, TypeVar

Item = TypeVar("Item")
Page = TypeVar("Page")

Call = Callable[..., Any]
"""Runs `Service.call`. In the async client it returns an awaitable."""


class _Listing:
    def __init__(self, call: Call, path: Sequence[object], query: Mapping[str, Any]) -> None:
        self._call, self._path, self._query = call, path, query

    def _read(self, cursor: Optional[str] = None) -> Any:
        return self._call("GET", self._path, query={**self._query, "cursor": cursor or self._query.get("cursor")})


class Pages(_Listing, Generic[Item, Page]):
    """A list. Iterate over it for every item of all pages, or take one page by `page()`."""

    def page(self) -> Page:
        """Returns `{"data": […], "next_cursor": …}`. The last page has None there."""
        page: Page = self._read()
        return page

    def __iter__(self) -> Iterator[Item]:
        cursor = None
        while True:
            page = self._read(cursor)
            yield from page["data"]
            if (cursor := page["next_cursor"]) is None:
                return


class AsyncPages(_Listing, Generic[Item, Page]):
    """A list. Use `async for` for every item of all pages, or take one page by `await ….page()`."""

    async def page(self) -> Page:
        """Returns `{"data": […], "next_cursor": …}`. The last page has None there."""
        page: Page = await self._read()
        return page

    async def __aiter__(self) -> AsyncIterator[Item]:
        cursor = None
        while True:
            page = await self._read(cursor)
            for item in page["data"]:
                yield item
            if (cursor := page["next_cursor"]) is None:
                return
