lab_address: 12  # last octet
lab_release: bookworm
lab_name_on_loopback: true
