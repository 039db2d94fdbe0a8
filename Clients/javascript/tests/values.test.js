import assert from "node:assert/strict";
import test from "node:test";

import { any, between, prefix, regex } from "../index.js";
import { encodeTemplate } from "../lib/templates.js";
import { decode, encodeTuple } from "../lib/values.js";

test("values come back as they went", () => {
    const bytes = Uint8Array.from({ length: 70_000 }, (_, index) => index);
    const tuple = [null, true, "ä\u0000\n", 5, -2.5, 1e300, 2n ** 63n - 1n, -(2n ** 63n), bytes, Symbol.for("s"), [1, ["x"]], { a: { __proto__: null, b: [null] } }, { map: 1 }];
    const back = decode(JSON.parse(encodeTuple(tuple)));
    assert.deepEqual(back, [...tuple.slice(0, 11), { a: { b: [null] } }, { map: 1 }]);
    assert.ok(Object.hasOwn(decode(JSON.parse('{"map":{"__proto__":1}}')), "__proto__"));
});

test("a number that no integer can hold is a double", () => {
    assert.equal(encodeTuple([1e20, -1e20, 2 ** 53, 9_007_199_254_740_991, 0.1]), "[1e+20,-1e+20,9.007199254740992e+15,9007199254740991,0.1]");
});

test("what is no value is refused at once, with its place", () => {
    const loop = [];
    loop.push(loop);
    const wrong = [
        [[1, undefined], "field 1: undefined is not a valid field"],
        [[{ a: [new Date(0)] }], "field 0.a[0]: a Date is not a valid field"],
        [[Number.NaN], "field 0: NaN is not finite"],
        [[2n ** 63n], "more than 64 bits"],
        [[Symbol("s")], "Symbol.for"],
        [[loop], "nest at most 32 deep"],
        ["jobs", "array of its fields"],
    ];
    for (const [tuple, problem] of wrong) assert.throws(() => encodeTuple(tuple), (error) => error.code === "invalid-tuple" && error.message.includes(problem));
});

test("templates are those of the tuplespace", () => {
    const template = ["job", any, null, any(null), any(String), between(1, 2n ** 60n), between("a", "b", { open: true }), prefix('"'), regex(/^a+\d/)];
    assert.deepEqual(JSON.parse(encodeTemplate(template)), [
        "job",
        null,
        null,
        { type: "nil" },
        { type: "string" },
        { range: [1, { int: "1152921504606846976" }] },
        { range: ["a", "b"], open: true },
        { prefix: '"' },
        { regex: "^a+\\d" },
    ]);
    for (const wrong of [() => any(Date), () => any(), () => between(1, "b"), () => regex(/a/i), () => encodeTemplate("job")]) {
        assert.throws(wrong, (error) => error.code === "invalid-template");
    }
});
