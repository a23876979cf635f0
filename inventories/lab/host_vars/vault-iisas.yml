lab_address: 11  # last octet
lab_release: bookworm
