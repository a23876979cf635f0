from ansible_collections.egi.secrets.plugins.module_utils.node.takeover_record import Position, Record
from testkit.unit.simulated_nodes import LAST, NOW

CASES = {"KeyRotationMissed": {"node": LAST, "takeover": {"record": Record({LAST: Position(40, 2)}).text(), "time": NOW}}}
