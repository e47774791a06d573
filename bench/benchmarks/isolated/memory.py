# Prints the resident MB of a process whose isolated brokers each have 100 records and a group (Linux).
import re
import sys
from pathlib import Path

from samsa import Samsa

with Samsa() as host:
    for _ in range(int(sys.argv[1])):
        broker = host.isolated()
        broker.produce("orders", *["a" * 100] * 100)
        broker.seed({"groups": {"billing": {"offsets": {"orders": 100}}}})
    status = Path(f"/proc/{host._process.pid}/status").read_text()
    print([int(re.search(r"VmRSS:\s+(\d+)", status)[1]) * 1024 / 1e6])
