struct XMLRPCCall: Equatable {
    var method: String
    var arguments: [XMLRPCValue]

    init(_ document: [UInt8]) throws(MalformedXML) {
        let root = try XMLElement.parse(document)
        guard root.name == "methodCall" else {
            throw MalformedXML(description: "a methodCall is expected, and not \(root.name)")
        }
        guard let name = root.children.first(where: { $0.name == "methodName" })?.text else {
            throw MalformedXML(description: "the methodCall has no methodName")
        }
        method = name
        arguments = []
        for parameter in root.children.first(where: { $0.name == "params" })?.children ?? [] {
            guard parameter.name == "param", parameter.children.count == 1, let value = parameter.children.first else {
                throw MalformedXML(description: "params consist of param, each with one value")
            }
            arguments.append(try XMLRPCValue(value))
        }
    }
}

enum XMLRPCResponse: Equatable {
    case value(XMLRPCValue)
    case fault(code: Int64, String)

    var document: String {
        var text = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<methodResponse>"
        switch self {
        case .value(let value):
            text += "<params><param>"
            value.write(to: &text)
            text += "</param></params>"
        case .fault(let code, let sentence):
            text += "<fault>"
            let members = [
                XMLRPCValue.Member(name: "faultCode", value: .int(code)),
                XMLRPCValue.Member(name: "faultString", value: .string(sentence)),
            ]
            XMLRPCValue.structure(members).write(to: &text)
            text += "</fault>"
        }
        return text + "</methodResponse>\n"
    }
}
