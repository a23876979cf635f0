"""Version 2 of the tables."""

from django.db import migrations, models


class Migration(migrations.Migration):
    """Adds the domain of an order. The database has the default, so an earlier release can still add orders."""

    dependencies = (("user_dns", "0001_initial"),)
    operations = (migrations.AddField("order", "domain", models.CharField(max_length=253, db_default="")),)
