"""Configuration of gunicorn. It has many threads, because they mostly wait for secondary DNS servers, Check-in or the CA."""

bind = "unix:/run/dyndns/gunicorn.sock"
workers = 2
threads = 16
timeout = 30
worker_tmp_dir = "/run/dyndns"
control_socket_disable = True  # its default path is in the home directory, and this user has none
accesslog = errorlog = "-"
# Omit the query string, which can contain the authorization code of a sign-in.
access_log_format = '%({x-real-ip}i)s "%(m)s %(U)s" %(s)s %(M)sms "%(a)s"'
