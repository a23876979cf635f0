"""The files that users really have are stored without an option, and read back with the same values.

They follow the public formats of their programs. All credentials are made up.
"""

import json
import os
import subprocess

import pytest
import yaml

CLOUDS = """\
# Save this file as ~/.config/openstack/clouds.yaml
clouds:
  openstack:
    auth:
      auth_url: https://keystone.example.org:5000/v3
      application_credential_id: "21dced0fd20347869b93710d2b98aae0"
      application_credential_secret: "made-up_Zm9yIHRoZSB0ZXN0"
      project_id: 0c4e939acacf4376bdcd1129f1a054ad
    region_name: "RegionOne"
    interface: "public"
    identity_api_version: 3
    auth_type: "v3applicationcredential"
    verify: False
    api_timeout: 1200
cache:
  expiration_time: 3600
"""
TOKEN = """\
{"access_token": "made.up.token", "expires_in": 3600, "refresh_expires_in": 34127999, "refresh_token": "made.up.too",
 "token_type": "Bearer", "not-before-policy": 0, "scope": "openid offline_access", "expires_at": 1798752253.607596}
"""
SERVICE_ACCOUNT = r"""{
  "type": "service_account",
  "project_id": "example-123456",
  "private_key_id": "0123456789abcdef0123456789abcdef01234567",
  "private_key": "-----BEGIN MADE-UP KEY-----\nbWFkZSB1cCBmb3IgdGhl\nIHRlc3Q=\n-----END MADE-UP KEY-----\n",
  "client_email": "job@example-123456.iam.example.org",
  "client_id": "104857600000000000001",
  "token_uri": "https://oauth2.example.org/token",
  "client_x509_cert_url": "https://www.example.org/robot/v1/metadata/x509/job%40example-123456.iam.example.org"
}
"""
KUBECONFIG = """\
apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: bWFkZSB1cCBmb3IgdGhlIHRlc3QsIGFuZCBub3QgYSBDQQ==
    server: https://192.0.2.10:6443
  name: default
contexts:
- context: {cluster: default, user: admin}
  name: admin@default
current-context: admin@default
kind: Config
preferences: {}
users:
- name: admin
  user:
    exec:
      apiVersion: client.authentication.k8s.io/v1beta1
      args:
      - oidc-login
      - --oidc-issuer-url=https://aai.example.org/realms/egi
      command: kubectl
      env: null
      provideClusterInfo: false
"""
LARAVEL = """\
APP_NAME="My Lab"
APP_KEY=base64:bWFkZSB1cCBmb3IgdGhlIHRlc3QsIDMyIGJ5dGVzISE=
APP_DEBUG=true

# DB_HOST=127.0.0.1
DB_PORT=3306
DB_PASSWORD=
REDIS_PASSWORD=null
MAIL_FROM_NAME="${APP_NAME}"
AWS_SECRET_ACCESS_KEY=
AWS_USE_PATH_STYLE_ENDPOINT=false
"""
DJANGO = """\
DEBUG=on
SECRET_KEY=django-insecure-m@de(up)#f0r=the$test!&*^%+_
ALLOWED_HOSTS=.localhost, 127.0.0.1
export DATABASE_URL=psql://ada:made%23up@127.0.0.1:5432/app
EMAIL_HOST_PASSWORD=   # ask the operators

# production
DEBUG=off
"""
SYMFONY = """\
###> symfony/framework-bundle ###
APP_ENV=dev
APP_SECRET=
TRUSTED_HOSTS='^(localhost|example\\.org)$'
###< symfony/framework-bundle ###

###> doctrine/doctrine-bundle ###
# DATABASE_URL="sqlite:///%kernel.project_dir%/var/data.db"
DATABASE_URL="postgresql://app:!MadeUp!@127.0.0.1:5432/app?serverVersion=16&charset=utf8"
MESSENGER_TRANSPORT_DSN=doctrine://default?auto_setup=0
###< doctrine/doctrine-bundle ###
"""
FILES = {
    "clouds.yaml": (CLOUDS, yaml.safe_load(CLOUDS)),
    "token.json": (TOKEN, json.loads(TOKEN)),
    "service-account.json": (SERVICE_ACCOUNT, json.loads(SERVICE_ACCOUNT)),
    "config": (KUBECONFIG, yaml.safe_load(KUBECONFIG)),
    "laravel.env": (
        LARAVEL,
        {
            "APP_NAME": "My Lab",
            "APP_KEY": "base64:bWFkZSB1cCBmb3IgdGhlIHRlc3QsIDMyIGJ5dGVzISE=",
            "APP_DEBUG": "true",
            "DB_PORT": "3306",
            "DB_PASSWORD": "",
            "REDIS_PASSWORD": "null",
            "MAIL_FROM_NAME": "My Lab",
            "AWS_SECRET_ACCESS_KEY": "",
            "AWS_USE_PATH_STYLE_ENDPOINT": "false",
        },
    ),
    "django.env": (
        DJANGO,
        {
            "DEBUG": "off",
            "SECRET_KEY": "django-insecure-m@de(up)#f0r=the$test!&*^%+_",
            "ALLOWED_HOSTS": ".localhost, 127.0.0.1",
            "DATABASE_URL": "psql://ada:made%23up@127.0.0.1:5432/app",
            "EMAIL_HOST_PASSWORD": "",
        },
    ),
    "symfony.env": (
        SYMFONY,
        {
            "APP_ENV": "dev",
            "APP_SECRET": "",
            "TRUSTED_HOSTS": r"^(localhost|example\.org)$",
            "DATABASE_URL": "postgresql://app:!MadeUp!@127.0.0.1:5432/app?serverVersion=16&charset=utf8",
            "MESSENGER_TRANSPORT_DSN": "doctrine://default?auto_setup=0",
        },
    ),
}


@pytest.mark.parametrize("name", FILES)
def test_file_is_stored_without_an_option(quick_user, name):
    text, expected = FILES[name]
    (quick_user.home / name).write_text(text)

    quick_user.runs("put", "app", f"@{name}")

    assert quick_user.values("app") == expected


def test_response_of_bao_is_refused_and_the_advice_works(quick_user):
    user = quick_user
    user.store("old", {"k": "v"})
    token = {"VAULT_TOKEN": user.service.login_with(user.variables["OIDC_ACCESS_TOKEN"])}

    def bao(*options):
        command = [
            os.environ["VAULT_TEST_BINARY"],
            "kv",
            "get",
            "-format=json",
            *options,
            f"secrets/users/{user.subject}/old",
        ]
        return subprocess.check_output(command, env=user.variables | token)

    assert ("-field=data" in user.tries("put", "new", "-", stdin=bao()).stderr, user.stored("new")) == (True, None)
    user.runs("put", "new", "-", stdin=bao("-field=data"))
    assert user.stored("new") == {"k": "v"}
