import BlogModel

// Only tests may write times and spans as plain milliseconds.

extension WallTime: ExpressibleByIntegerLiteral {
    @usableFromInline package init(integerLiteral value: UInt64) { self.init(milliseconds: value) }
}

extension TimeSpan: ExpressibleByIntegerLiteral {
    @usableFromInline package init(integerLiteral value: UInt64) { self.init(milliseconds: value) }
}
