lab_address: 15  # last octet
lab_release: trixie
