lab_address: 13  # last octet
lab_release: trixie
lab_time_zone: America/Sao_Paulo  # west of UTC
