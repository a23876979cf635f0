# For ansible-builder. The paths start at the top of the collection.
dependencies:
  python: meta/requirements.txt
  system: meta/bindep.txt
