import TupleJSON
import TupleSpace

/// Reads templates from the first platform's configuration files. They are lists with the same elements as its clients' templates.
package enum NotifierFilter {
    package static func template(_ json: JSON) throws(JSONText.Invalid) -> Template {
        do throws(XMLRPCTuples.ConversionError) {
            return try XMLRPCTuples.template(value(json))
        } catch {
            throw JSONText.Invalid(description: error.description)
        }
    }

    private static func value(_ json: JSON) -> XMLRPCValue {
        switch json {
        case .null: .null
        case .bool(let value): .bool(value)
        case .int(let value): .int(value)
        case .double(let value): .double(value)
        case .string(let value): .string(value)
        case .array(let values): .array(values.map(value))
        case .object(let members): .structure(members.map { .init(name: $0.name, value: value($0.value)) })
        }
    }
}
