"""Compare the clocks of the nodes with the controller's."""

import time
from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import measure_clocks


class ActionModule(Operation[ClusterOptions]):
    """The manual names this action, so plugins/modules/clocks.py documents it."""

    @override
    def operate(self, options: ClusterOptions) -> dict[str, Any]:
        # A tolerance of 0 s forces a precise measurement, instead of stopping at the first rough estimate.
        _, offsets = measure_clocks(options.connect(), 0.0, now=time.time)
        clocks = {name: [round(offset.middle, 3), round(offset.uncertainty, 3)] for name, offset in offsets.items()}
        return {"changed": False, "clocks": clocks}
