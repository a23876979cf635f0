"""Django settings. Values from the inventory are loaded by user_dns/config.py."""

import os
from pathlib import Path

from nsupdate.settings.base import *  # noqa: F403
from nsupdate.settings.base import INSTALLED_APPS as UPSTREAM_APPS
from user_dns.config import config

os.environ["REQUESTS_CA_BUNDLE"] = "/etc/ssl/certs/ca-certificates.crt"  # the host's CAs, not those of certifi

DEBUG = False
SECRET_KEY = Path("/etc/dyndns/secret-key").read_text(encoding="ascii").strip()
ALLOWED_HOSTS = [config().name]
CSRF_TRUSTED_ORIGINS = [config().url]
USE_X_FORWARDED_HOST = True  # nginx sets this header, including the port
TIME_ZONE = "UTC"
USE_I18N = False
APPEND_SLASH = False
# Connect through the Unix socket, where PostgreSQL uses peer authentication.
DATABASES = {
    "default": {"ENGINE": "django.db.backends.postgresql", "NAME": "dyndns", "CONN_MAX_AGE": 60, "CONN_HEALTH_CHECKS": True}
}
INSTALLED_APPS = ("user_dns", *UPSTREAM_APPS)
ROOT_URLCONF = "user_dns.urls"
MIDDLEWARE = (
    "user_dns.middleware.from_nginx",
    "django.middleware.security.SecurityMiddleware",
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.middleware.common.CommonMiddleware",
    "django.middleware.csrf.CsrfViewMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    "django.contrib.messages.middleware.MessageMiddleware",
    "user_dns.middleware.FailedSignIn",
    "django.middleware.clickjacking.XFrameOptionsMiddleware",
)
TEMPLATES = [
    {
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "APP_DIRS": True,
        "OPTIONS": {
            "context_processors": [
                "django.template.context_processors.request",
                "django.contrib.auth.context_processors.auth",
                "django.contrib.messages.context_processors.messages",
            ]
        },
    }
]
MESSAGE_TAGS: dict[int, str] = {}
MESSAGE_STORAGE = "django.contrib.messages.storage.session.SessionStorage"
CSRF_FAILURE_VIEW = "user_dns.pages.old_form"
LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "handlers": {"journal": {"class": "logging.StreamHandler"}},
    "root": {"handlers": ["journal"], "level": "ERROR"},
    "loggers": {"user_dns": {"level": "INFO"}, "django": {"level": "ERROR"}, "social": {"level": "WARNING"}},
}

# Users own host names in the same domain as this service. The __Host- prefix stops their servers from setting its cookies.
SESSION_COOKIE_NAME, CSRF_COOKIE_NAME = "__Host-session", "__Host-csrf"
SESSION_COOKIE_SECURE = CSRF_COOKIE_SECURE = True
SESSION_COOKIE_AGE = 3600  # seconds; short, because entitlements are read only at sign-in
SECURE_HSTS_SECONDS = 30 * 86400

AUTHENTICATION_BACKENDS = ("social_core.backends.egi_checkin.EGICheckinOpenIdConnect",)
LOGIN_URL = LOGIN_REDIRECT_URL = SOCIAL_AUTH_LOGIN_ERROR_URL = "/"
SOCIAL_AUTH_EGI_CHECKIN_OIDC_ENDPOINT = config().issuer
SOCIAL_AUTH_EGI_CHECKIN_KEY = config().web_client_id
SOCIAL_AUTH_EGI_CHECKIN_SECRET = config().web_client_secret
SOCIAL_AUTH_EGI_CHECKIN_USE_PKCE = True
SOCIAL_AUTH_EGI_CHECKIN_IGNORE_DEFAULT_SCOPE = True
SOCIAL_AUTH_EGI_CHECKIN_SCOPE = ["openid", config().claim]
SOCIAL_AUTH_REQUESTS_TIMEOUT = 5
# This pipeline omits the default steps that store tokens, names and email addresses.
SOCIAL_AUTH_PIPELINE = (
    "social_core.pipeline.social_auth.social_uid",
    "social_core.pipeline.social_auth.social_user",
    "user_dns.logins.signed_in",
    "social_core.pipeline.social_auth.associate_user",
)
