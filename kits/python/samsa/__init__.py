"""An in-memory Kafka broker for tests."""

from ._async_waits import AsyncWaits
from ._broker import Samsa
from ._errors import SamsaError, SamsaWarning
from ._faults import Fault

__all__ = ["AsyncWaits", "Fault", "Samsa", "SamsaError", "SamsaWarning"]
