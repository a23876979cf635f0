# What others get on each route of the Dynamic DNS for users. {host} is ada's. tests/test_2_doors.py sends each request, and checks
# that no response shows her host, and that the host stays as it is. A route without a row fails the test.
#
# The statuses are those of:
#   stranger  no login
#   token     ben's access token
#   session   ben, signed in to the web UI
#   secret    the secret of ben's host
#   client    ada's own access token, but issued for another service
---
"":
  GET /: [200, 200, 200, 200, 200]
  POST / name=target&domain=vm.lab.test: [403, 403, 400, 403, 403]
style.css:
  GET /style.css: [200, 200, 200, 200, 200]
login/<str:backend>/:
  GET /login/egi-checkin/: [405, 405, 405, 405, 405]
  POST /login/github/: [403, 403, 404, 403, 403]
complete/<str:backend>/:
  GET /complete/egi-checkin/?code=guessed&state=guessed: [302, 302, 302, 302, 302]
logout:
  GET /logout: [405, 405, 405, 405, 405]
hosts/<str:fqdn>:
  GET /hosts/{host}: [302, 302, 404, 302, 302]
  POST /hosts/{host} ipv4=192.0.2.66: [403, 403, 404, 403, 403]
hosts/<str:fqdn>/secret:
  GET /hosts/{host}/secret: [302, 302, 404, 302, 302]
  POST /hosts/{host}/secret: [403, 403, 404, 403, 403]
hosts/<str:fqdn>/delete:
  GET /hosts/{host}/delete: [302, 302, 404, 302, 302]
  POST /hosts/{host}/delete: [403, 403, 404, 403, 403]
myip:
  GET /myip: [200, 200, 200, 200, 200]
nic/update:
  GET /nic/update?hostname={host}&myip=192.0.2.66: [401, 404, 401, 200, 401]  # DynDNS2 says `nohost` with 200
  POST /nic/update?hostname={host} myip=192.0.2.66: [401, 404, 401, 200, 401]
nic/delete:
  GET /nic/delete?hostname={host}&myip=0.0.0.0: [401, 404, 401, 200, 401]
nic/domains:
  GET /nic/domains: [401, 200, 401, 401, 401]
nic/hosts:
  GET /nic/hosts: [401, 200, 401, 401, 401]
nic/register:
  GET /nic/register?fqdn={host}: [401, 400, 401, 401, 401]
nic/unregister:
  GET /nic/unregister?fqdn={host}: [401, 401, 401, 401, 401]
  POST /nic/unregister?fqdn={host}: [405, 405, 405, 405, 405]
nic/generate_secret:
  GET /nic/generate_secret?fqdn={host}: [401, 400, 401, 401, 401]
api/domains:
  GET /api/domains: [401, 200, 401, 401, 401]
api/domains/<str:name>:
  GET /api/domains/vm.lab.test: [401, 200, 401, 401, 401]
api/hosts:
  GET /api/hosts?search=target: [401, 200, 401, 401, 401]
api/hosts/<str:fqdn>:
  GET /api/hosts/{host}: [401, 404, 401, 401, 401]
api/hosts/<str:fqdn>/certificate:
  GET /api/hosts/{host}/certificate: [401, 404, 401, 401, 401]
  POST /api/hosts/{host}/certificate {csr}: [401, 404, 401, 401, 401]
  POST /api/hosts/second.vm.lab.test/certificate {csr}: [401, 400, 401, 401, 401]  # ben's host, with a request for ada's
present:
  POST /present {challenge}: [401, 401, 401, 403, 401]
cleanup:
  POST /cleanup {challenge}: [401, 401, 401, 403, 401]
status:
  GET /status: [403, 403, 403, 403, 403]
