lab_address: 14  # last octet
lab_release: bookworm
