import TupleSpace

/// Converts tuples, templates, transactions and policies from and to the JSON of the HTTP API.
package enum JSONText {
    /// The reason why a text is not valid, and the place in it.
    package struct Invalid: Error, Equatable, CustomStringConvertible {
        package var description: String

        package init(description: String) { self.description = description }
    }

    package static func tuple(_ text: String) throws(Invalid) -> Tuple {
        let json = try parse(text)
        do throws(InvalidJSONValue) {
            return try TupleJSON.tuple(json)
        } catch {
            throw Invalid(description: error.description)
        }
    }

    package static func template(_ text: String) throws(Invalid) -> Template {
        let json = try parse(text)
        do throws(InvalidJSONValue) {
            return try TemplateJSON.template(json)
        } catch {
            throw Invalid(description: error.description)
        }
    }

    /// - Parameter text: the array of alternatives.
    package static func statement(_ text: String, timeout: Timeout) throws(Invalid) -> Transaction {
        let json = try parse(text)
        do throws(InvalidJSONValue) {
            return try TransactionJSON.statement(json, timeout: timeout)
        } catch {
            throw Invalid(description: error.description)
        }
    }

    package static func policy(_ text: String) throws(Invalid) -> Policy {
        let json = try parse(text)
        do throws(InvalidJSONValue) {
            return try PolicyJSON.policy(json)
        } catch {
            throw Invalid(description: error.description)
        }
    }

    package static func json(_ policy: Policy) -> JSON { PolicyJSON.json(policy) }

    package static func json(ofTransaction alternative: Int, _ results: [Reply]) -> JSON {
        TransactionJSON.json(alternative, results)
    }

    package static func json(_ tuple: Tuple) -> JSON { TupleJSON.json(tuple) }

    package static func json(_ value: Value) -> JSON { TupleJSON.json(value) }

    package static func parse(_ text: String) throws(Invalid) -> JSON {
        do throws(MalformedJSON) {
            return try JSONParser.parse(Array(text.utf8))
        } catch {
            throw Invalid(description: error.description)
        }
    }
}

extension JSON {
    package var text: String { String(decoding: bytes, as: UTF8.self) }
}
