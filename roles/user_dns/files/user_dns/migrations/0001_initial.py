"""Version 1 of the tables."""

from django.conf import settings
from django.db import migrations, models
from django.utils import timezone


class Migration(migrations.Migration):
    """Creates the tables."""

    initial = True
    dependencies = (
        ("main", "0016_alter_domain_comment_alter_host_api_auth_result_msg_and_more"),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    )
    operations = (
        migrations.CreateModel(
            name="Entry",
            fields=[
                ("host", models.OneToOneField("main.Host", primary_key=True, serialize=False, on_delete=models.CASCADE)),
                ("shape", models.CharField(max_length=63, db_index=True)),
                ("wildcard", models.BooleanField(default=False)),
                ("ipv4", models.CharField(max_length=15, default="")),
                ("ipv6", models.CharField(max_length=45, default="")),
                ("challenges", models.JSONField(default=dict)),
                ("certificate", models.TextField(default="")),
                ("used", models.DateTimeField(default=timezone.now)),
            ],
        ),
        migrations.CreateModel(
            name="Order",
            fields=[
                ("id", models.AutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("user", models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.CASCADE)),
                ("created", models.DateTimeField(default=timezone.now)),
            ],
        ),
    )
