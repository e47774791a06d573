"""Fault injection."""

from typing import Any

from ._control import path_segment
from ._waits import Waits

__tracebackhide__ = True


class FaultOperations(Waits):
    def fault(self, kind: str, **spec: Any) -> Fault:
        """Injects a fault, which stays active until it is stopped or has fired ``times`` times::

        samsa.fault("error", api="Produce", error="NOT_LEADER_OR_FOLLOWER", times=2)
        """
        return Fault(self, self._request("POST", "/faults", body={"kind": kind, **spec})["id"])

    def fence_producer(self, transactional_id: str) -> None:
        """Fences a transactional producer, as a second producer with the same id would."""
        self.call("POST", f"/transactions/{path_segment(transactional_id)}/fence")

    def rebalance(self, group_id: str) -> int:
        """Starts a rebalance of a group. Returns the number of members."""
        return int(self.call("POST", f"/groups/{path_segment(group_id)}/rebalance")["members"])

    def evict(self, group_id: str, **members: Any) -> int:
        """Removes members as a session timeout would, and returns their number."""
        return int(self._request("POST", f"/groups/{path_segment(group_id)}/evict", body=members)["members"])

    def redeliver(self, group_id: str, **records: Any) -> int:
        """Makes a group consume records again, and returns the number of partitions."""
        return int(self._request("POST", f"/groups/{path_segment(group_id)}/redeliver", body=records)["partitions"])

    def expire_locks(self, group_id: str, **records: Any) -> int:
        """Expires a share group's acquisition locks."""
        return int(
            self._request("POST", f"/share-groups/{path_segment(group_id)}/expire-locks", body=records)["expired"]
        )

    def restart(self) -> None:
        """Restarts the broker on the same port, keeping its data."""
        self.call("POST", "/restart")

    def advance_clock(self, duration: str) -> None:
        """Advances the virtual clock by a duration such as ``"45s"`` or ``"2m"``."""
        self.call("POST", "/clock", {"advance": duration})


class Fault:
    """An injected fault. As a context manager, it stops at the end of the block."""

    def __init__(self, samsa: Waits, id: int):
        self._samsa = samsa
        self._id = id

    @property
    def hits(self) -> int:
        """How many times the fault has fired. Also works after :meth:`stop`."""
        return int(self._samsa.call("GET", f"/faults/{self._id}")["hits"])

    def wait(self, hits: int = 1, **options: Any) -> None:
        """Waits until the fault has fired ``hits`` times."""
        self._samsa._wait("fault", {"id": self._id, "hits": hits, **options})

    def resume(self) -> None:
        """Lets the requests at a breakpoint proceed, without stopping the fault."""
        self._samsa.call("POST", f"/faults/{self._id}/resume")

    def stop(self) -> None:
        self._samsa.call("DELETE", f"/faults/{self._id}")

    def __enter__(self) -> Fault:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()
