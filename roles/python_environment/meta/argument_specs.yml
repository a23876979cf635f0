---
argument_specs:
  main:
    short_description: Installs pinned Python packages into a separate environment on a host
    description:
      - Downloads and verifies the packages on the controller, so that the host needs neither a package index nor a compiler. A file
        named C(complete) marks a fully installed environment. Other roles include this role.
      - It sets the variables C(python_environment_home), C(python_environment_python), C(python_environment_others) and
        C(python_environment_check).
    options:
      python_environment_dir:
        type: path
        required: true
        description: Directory on the host that holds one environment for each combination of package versions and Python version.
      python_environment_requirements:
        type: path
        required: true
        description: Requirements file on the controller, with hashes. It must contain pip.
      python_environment_older_requirements:
        type: path
        default: ""
        description: Requirements file for hosts with Python 3.9 or 3.10. If empty, the role fails on such a host.
      python_environment_cache_dir:
        type: path
        required: true
        description: Directory on the controller in which the archives of verified packages are cached.
      python_environment_source_packages:
        type: list
        elements: str
        default: []
        description: Packages that are published only as source. They are built on the controller.
