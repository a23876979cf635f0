lab_address: 23
lab_release: bookworm
