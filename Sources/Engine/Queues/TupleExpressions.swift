import TupleSpace

extension Transaction.TupleExpression {
    package init(_ tuple: Tuple) { self.init(tuple.fields.map { .value($0) }) }
}

extension Transaction.TemplateExpression {
    package init(values: Value...) { self.init(values.map { .plain(.literal($0)) }) }
}
