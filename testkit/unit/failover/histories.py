"""How many random histories the tests of the simulation run."""

import os

HISTORIES = int(os.environ.get("FAILOVER_HISTORIES", "50"))
CHUNKS = max(2, HISTORIES // 250)
