"""`POST /orders` places an order, and `GET /orders/ID` says whether its receipt was sent."""

from django.http import HttpRequest, JsonResponse
from django.urls import path
from django.views.decorators.http import require_POST

from .tasks import send_receipt

try:
    from django.tasks.exceptions import TaskResultDoesNotExist
except ImportError:
    from django_tasks.exceptions import TaskResultDoesNotExist


def place(request: HttpRequest) -> JsonResponse:
    result = send_receipt.enqueue(request.POST.get("address", ""), request.POST.get("item", ""))
    return JsonResponse({"id": result.id}, status=202)


def show(_: HttpRequest, id: str) -> JsonResponse:
    try:
        result = send_receipt.get_result(id)
    except TaskResultDoesNotExist:
        return JsonResponse({"status": "unknown"}, status=404)
    return JsonResponse({"status": result.status, "attempts": result.attempts})


urlpatterns = [path("orders", require_POST(place)), path("orders/<str:id>", show)]
