DOCUMENTATION:
  name: checker_report
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Extract the failover checker's report from a task result
  description:
    - The result is empty if the task has returned no report.
  options:
    _input:
      description: The registered result of C(endpoint-failover status --json).
      type: dict
      required: true

RETURN:
  _value:
    description: The report.
    type: dict
