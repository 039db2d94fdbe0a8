"""Work that the shop does in the background."""

from django.core.mail import send_mail

from starling import PermanentError

try:
    from django.tasks import task
except ImportError:
    from django_tasks import task


@task  # type: ignore[untyped-decorator]
def send_receipt(address: str, item: str) -> None:
    """If the mail server is away, this raises, and is retried."""
    if "@" not in address:
        raise PermanentError(f"{address!r} is not an address")
    send_mail("Your receipt", f"Thank you for buying {item}.", "shop@example.com", [address])
