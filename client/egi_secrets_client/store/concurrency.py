"""Handles several secrets at the same time, so that a distant user does not wait for one round trip after another."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Future, wait
from typing import TypeVar

from ..base.messages import inform

AT_ONCE = 12  # threads and connections: enough to reach REQUESTS_PER_SECOND with a round trip of 50 ms
REQUESTS_PER_SECOND = 150  # for all threads together. The default rate limit is 200
NOTICE_SECONDS = 1  # say why the command has not stopped after this time

Item = TypeVar("Item")
Result = TypeVar("Result")


def map_concurrently(
    function: Callable[[Item], Result],
    items: Sequence[Item],
    progress: Callable[[Sequence[Future[Result]]], Iterator[Future[Result]]],
) -> list[Result]:
    """Call a function for each item, and return the results in the order of the items.

    After an error or Ctrl-C, no further call starts. The running calls are completed, so that the caller knows their
    results, and does not revoke their token. Then the error of the earliest item is raised.
    """
    futures: list[Future[Result]] = [Future() for _ in items]
    jobs, stop = iter(list(zip(futures, items))), threading.Event()

    def work() -> None:
        while not stop.is_set() and (job := next(jobs, None)):
            future, item = job
            if future.set_running_or_notify_cancel():
                try:
                    future.set_result(function(item))
                except BaseException as error:
                    stop.set()
                    future.set_exception(error)

    try:
        # A ThreadPoolExecutor would keep the process alive after a second Ctrl-C, until its requests have timed out.
        for _ in items[:AT_ONCE]:
            threading.Thread(target=work, daemon=True).start()
        return [future.result() for future in progress(futures)]
    except BaseException:
        stop.set()
        running = [future for future in futures if not future.cancel()]
        if wait(running, NOTICE_SECONDS).not_done:
            inform("Waiting for the requests that have begun. To stop at once, press Ctrl-C")
            wait(running)
        raise
