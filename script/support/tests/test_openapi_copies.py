"""The lint against copies in the description of the HTTP API."""

import unittest

from openapi_copies import problems

GONE, REFERENCE = {"description": "It is gone."}, {"$ref": "#/components/responses/Gone"}


def found(get: object, put: object, **declared: object) -> list[str]:
    paths = {"/a": {"get": {"responses": {"410": get}}, "put": {"responses": {"410": put}}}}
    return [problem.partition(":")[0] for problem in problems({"paths": paths, "components": {"responses": declared}})]


class OpenAPICopies(unittest.TestCase):
    def test_references_may_repeat(self) -> None:
        self.assertEqual(found(REFERENCE, REFERENCE, Gone=GONE), [])

    def test_a_response_may_not_repeat_another_or_a_component(self) -> None:
        self.assertEqual(found(GONE, GONE), ["PUT /a /responses/410 repeats GET /a /responses/410"])
        self.assertEqual(found(REFERENCE, GONE, Gone=GONE), ["PUT /a /responses/410 repeats #/components/responses/Gone"])

    def test_a_parameter_may_not_repeat(self) -> None:
        operation = {"parameters": [{"name": "id", "in": "path"}]}
        (problem,) = problems({"paths": {"/a": {"get": operation, "put": operation}}, "components": {}})
        self.assertIn("PUT /a /parameters/0 repeats GET /a /parameters/0", problem)

    def test_a_renamed_component_is_unused_and_missing(self) -> None:
        missing = "GET /a /responses/410 refers to #/components/responses/Gone, which is missing"
        self.assertEqual(found(REFERENCE, {}, Lost=GONE), ["#/components/responses/Lost is not used", missing])
