lab_address: 40
lab_release: bookworm
lab_time_zone: Etc/UTC  # like cloud images
