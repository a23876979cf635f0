monitoring_server_address: 127.0.0.1  # where the web pages listen; they have no login
monitoring_server_mail_to: ""  # recipient of the alerts
monitoring_server_mail_from: "secrets-monitoring@{{ ansible_host }}"
monitoring_server_smtp: localhost:25
monitoring_server_webhook: ""  # URL that gets the alerts, such as a chat or an incident system
monitoring_server_heartbeat_url: ""  # URL that Alertmanager calls each minute, so that its own failure is noticed
monitoring_server_heartbeat_proxy: ""  # HTTP proxy for that call, such as http://proxy.example.org:3128
monitoring_server_retention: 90d
monitoring_server_interval: 15  # seconds between two readings of the metrics
monitoring_server_rules_file: "{{ role_path | dirname | dirname }}/files/alerts/secrets.yml"  # on the controller
