# All nodes of the lab share its processors, and each check starts Python twice. The scenario `budgets` has a short interval.
storage_limits_interval: 120
