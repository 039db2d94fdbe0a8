"""Django's interface for tasks: that of the package django-tasks if the project has installed it, and otherwise that of Django 6."""

from importlib import import_module
from typing import Any

from django.conf import settings

PACKAGE = "django_tasks" if any(app.partition(".")[0] == "django_tasks" for app in settings.INSTALLED_APPS) else "django.tasks"

tasks: Any = import_module(PACKAGE)
base: Any = import_module(f"{PACKAGE}.base")
exceptions: Any = import_module(f"{PACKAGE}.exceptions")
signals: Any = import_module(f"{PACKAGE}.signals")
BaseTaskBackend: Any = import_module(f"{PACKAGE}.backends.base").BaseTaskBackend
normalize_json: Any = import_module("django_tasks.utils" if PACKAGE == "django_tasks" else "django.utils.json").normalize_json
