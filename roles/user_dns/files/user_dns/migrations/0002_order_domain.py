"""Version 2 of the tables."""

from django.db import migrations, models


class Migration(migrations.Migration):
    """Adds `Order.domain`. The default is set in the database, so that earlier releases can still insert orders."""

    dependencies = (("user_dns", "0001_initial"),)
    operations = (migrations.AddField("order", "domain", models.CharField(max_length=253, db_default="")),)
