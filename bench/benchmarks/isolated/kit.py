# Like TestKit in ../test/suite_test.go.
import sys
from time import perf_counter

from samsa import Samsa

with Samsa() as host:
    for _ in range(int(sys.argv[1])):
        started = perf_counter()
        with host.isolated() as broker:
            start = perf_counter() - started
            broker.produce("orders", "a")
            started = perf_counter()
            with broker.test_scope("keep-topics"):
                pass
            print([start * 1000, (perf_counter() - started) * 1000])
