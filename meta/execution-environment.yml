# For ansible-builder. The paths start at the top of the collection.
version: 1
dependencies:
  python: meta/requirements.txt
  system: meta/bindep.txt
