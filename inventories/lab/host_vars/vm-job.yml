lab_address: 41
lab_release: trixie
lab_time_zone: Etc/UTC  # like cloud images
