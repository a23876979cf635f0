"""URL routes. nsupdate.info's own pages are not exposed. List each new route in molecule/user-dns/tests/routes.yml."""

from __future__ import annotations

from django.urls import include, path
from django.views.generic import TemplateView
from nsupdate.api.views import myip_view
from social_django import views as social

from . import answers, api, certificates, dns01, dyndns2, health, listings, pages

_sign_in = [
    path("login/<str:backend>/", pages.sign_in, name="begin"),
    path("complete/<str:backend>/", social.complete, name="complete"),
]
urlpatterns = [
    path("", pages.home),
    path("style.css", TemplateView.as_view(template_name="user_dns/style.css", content_type="text/css")),
    path("", include((_sign_in, "social"))),
    path("logout", pages.sign_out),
    path("hosts/<str:fqdn>", pages.host, name="host"),
    path("hosts/<str:fqdn>/secret", pages.secret),
    path("hosts/<str:fqdn>/delete", pages.delete),
    path("myip", answers.api_view("GET")(myip_view)),
    path("nic/update", dyndns2.change, {"action": "update"}),
    path("nic/delete", dyndns2.change, {"action": "delete"}),
    path("nic/domains", api.domains),
    path("nic/hosts", api.own_hosts),
    path("nic/register", api.register),
    path("nic/unregister", api.unregister),
    path("nic/generate_secret", api.generate_secret),
    path("api/domains", listings.domains),
    path("api/domains/<str:name>", listings.domains),
    path("api/hosts", listings.own_hosts),
    path("api/hosts/<str:fqdn>", listings.own_hosts),
    path("api/hosts/<str:fqdn>/certificate", certificates.certificate),
    path("present", dns01.change, {"present": True}),
    path("cleanup", dns01.change, {"present": False}),
    path("status", health.status),
]
handler400, handler404, handler500 = answers.unreadable, answers.not_found, answers.failed
