"""Settings, mocks and invariants for the tests of the failover checker."""
