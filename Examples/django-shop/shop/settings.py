"""Settings for trying the shop on one machine. Mail goes to the worker's output."""

import secrets

import django

SECRET_KEY = secrets.token_hex()
ALLOWED_HOSTS = ["localhost", "127.0.0.1"]
ROOT_URLCONF = "shop.urls"
EMAIL_BACKEND = "django.core.mail.backends.console.EmailBackend"

# Before Django 6, tasks are a package of their own.
INSTALLED_APPS = ["starling.django"] + ["django_tasks"] * (django.VERSION < (6,))
TASKS = {"default": {"BACKEND": "starling.django.backend.StarlingBackend", "OPTIONS": {"attempts": 3, "backoff": [1, 60], "limit": 30}}}
