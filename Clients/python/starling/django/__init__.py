"""A backend for Django's tasks, and the command `starling_worker` that runs them. See docs/programming/django.md."""
