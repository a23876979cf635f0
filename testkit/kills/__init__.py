"""The kill tests: `walks` defines them, `plan` chooses the points, `runner` runs them with `killer`, `report` prints."""
