import ByteCoding

/// Compares one template with tuples, and charges for the parts whose time depends on sizes: lists, maps, long values and regular expressions.
struct SearchPrice {
    private let template: UnsafeRawBufferPointer
    /// Those of the template's regular expressions that a comparison has reached. Nil is cheaper than an empty array.
    private var matchers: [RegexMatcher]?
    /// The estimated price of a byte for the template's slowest regular expression; 0 until one is needed.
    private var regexByte = 0

    init(_ template: UnsafeRawBufferPointer) { self.template = template }

    /// Like `EncodedTemplate.matches`.
    /// - Parameter base: the price of getting at the tuple.
    /// - Returns: nil if the allowance is not enough to find out.
    mutating func matches(_ tuple: UnsafeRawBufferPointer, base: Int, _ allowance: inout WorkAllowance) -> Bool? {
        var (pattern, scan) = (ByteScan(template), ByteScan(tuple))
        var fields = pattern.varint()
        var isMatch = fields == scan.varint()
        var price = base &+ min(template.count, tuple.count) / 8
        var regexes = 0
        while isMatch, fields > 0, scan.remaining > 0 {
            let tag = tuple[scan.offset]
            if template[pattern.offset] == FieldTag.regex, tag == ValueTag.string {
                _ = (pattern.byte(), scan.byte())
                guard let result = matches(pattern.prefixed(), number: regexes, scan.prefixed(), &allowance) else {
                    return nil
                }
                (isMatch, regexes) = (result, regexes &+ 1)
            } else if tag == ValueTag.list || tag == ValueTag.map {
                isMatch = Self.matchesNested(&pattern, &scan, allowance.tariff, &price)
            } else {
                isMatch = EncodedTemplate.matchField(&pattern, &scan) && !scan.failed
            }
            fields &-= 1
        }
        return allowance.spendAfterwards(price) ? isMatch && fields == 0 : nil
    }

    @inline(__always)
    private static func matchesNested(
        _ pattern: inout ByteScan, _ scan: inout ByteScan, _ tariff: WorkPrices.Tariff, _ price: inout Int
    ) -> Bool {
        let (start, kind) = (scan.offset, pattern.bytes[pattern.offset])
        guard tariff == .counted, kind == FieldTag.any || kind == FieldTag.type else {
            defer { price &+= (scan.offset &- start) &* WorkPrices.nestedByte }
            return EncodedTemplate.matchField(&pattern, &scan) && !scan.failed
        }
        price &+= EncodedValue.skip(&scan) &* WorkPrices.nestedValue
        return pattern.byte() == FieldTag.any
            || ValueType(rawValue: pattern.byte())?.includes(tag: scan.bytes[start]) == true
    }

    /// - Parameter number: how many expressions the template has before this one.
    @inline(never)
    private mutating func matches(
        _ expression: UnsafeRawBufferPointer, number: Int, _ text: UnsafeRawBufferPointer,
        _ allowance: inout WorkAllowance
    ) -> Bool? {
        guard allowance.tariff == .counted else {
            // RE2 can take seconds for one text, so it is paid in advance.
            return allowance.spend(estimate(textBytes: text.count)) ? RegexEngine.matches(expression, text) : nil
        }
        if matchers == nil { matchers = [] }
        if matchers?.count == number { matchers?.append(RegexMatcher(expression)) }
        return matchers?[number].matches(text, &allowance)
    }

    private mutating func estimate(textBytes: Int) -> Int {
        var compiling = 0
        if regexByte == 0 {
            EncodedTemplate.forEachRegex(template) { expression in
                let price = WorkPrices.regex(RegexShape(of: expression))
                compiling += price.compiling
                regexByte = max(regexByte, price.byte)
            }
        }
        return compiling + WorkPrices.comparison + regexByte * textBytes
    }
}
