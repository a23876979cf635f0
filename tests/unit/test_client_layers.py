"""Imports in the client package respect the layers that its __init__.py lists."""

from graphlib import TopologicalSorter

import grimp

PACKAGE = "egi_secrets_client"
ROWS = [{"fedcloud", "secrets_for_vm"}, "commands", {"formats", "store", "vm"}, "base"]


def test_no_import_is_cyclic_or_from_a_higher_layer():
    graph = grimp.build_graph(PACKAGE, cache_dir=None)
    order = TopologicalSorter({module: graph.find_modules_directly_imported_by(module) for module in graph.modules})

    assert graph.find_illegal_dependencies_for_layers(ROWS, containers={PACKAGE}) == set()
    assert set(order.static_order()) == graph.modules  # a cycle raises CycleError
