"""The checks of the action validate, one module for each subject.

A task names the function `check_ports` of server.py as `server.ports`. A check reads the task's variables, including
those that the task sets with `vars`, and returns `Findings`.
"""
