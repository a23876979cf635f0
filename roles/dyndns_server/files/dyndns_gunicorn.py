"""Configuration of gunicorn. It only gets complete requests from nginx, so a few processes and threads are enough."""

bind = "unix:/run/dyndns/gunicorn.sock"
workers = 2
threads = 8
timeout = 30
worker_tmp_dir = "/run/dyndns"
control_socket_disable = True  # its default path is in the home directory, and this user has none
accesslog = errorlog = "-"
# It is safe to log the full request line, because the URLs contain no secrets.
access_log_format = '%({x-real-ip}i)s "%(r)s" %(s)s %(b)s %(M)sms "%(a)s"'
