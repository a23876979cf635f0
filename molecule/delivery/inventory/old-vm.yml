# Debian 11 has Python 3.9 and systemd 247. It stands for EGI's images of Ubuntu 22.04 and AlmaLinux 9.
# Only this scenario has it, so no other lab builds its image.
clients:
  hosts:
    vm-old:
      lab_address: 42
      lab_release: bullseye
      lab_time_zone: Etc/UTC
