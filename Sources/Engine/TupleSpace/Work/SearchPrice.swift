import ByteCoding

/// Compares one template with tuples, and charges for the parts whose time depends on sizes: lists, maps, long values and regular expressions.
struct SearchPrice {
    private let template: UnsafeRawBufferPointer
    /// The price of a byte for the template's slowest regular expression; 0 until one is needed.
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
        while isMatch, fields > 0, scan.remaining > 0 {
            let (start, tag) = (scan.offset, tuple[scan.offset])
            // One expression can take seconds for one text, so it is paid in advance.
            if template[pattern.offset] == FieldTag.regex, tag == ValueTag.string {
                guard allowance.spend(priceOfRegex(for: scan)) else { return nil }
            }
            isMatch = EncodedTemplate.matchField(&pattern, &scan) && !scan.failed
            if tag == ValueTag.list || tag == ValueTag.map { price &+= (scan.offset &- start) &* WorkPrices.nestedByte }
            fields &-= 1
        }
        return allowance.spendAfterwards(price) ? isMatch && fields == 0 : nil
    }

    /// - Parameter field: stands before a string.
    @inline(never)
    private mutating func priceOfRegex(for field: ByteScan) -> Int {
        var (text, compiling) = (field, 0)
        if regexByte == 0 {
            EncodedTemplate.forEachRegex(template) { expression in
                let price = WorkPrices.regex(RegexShape(of: expression))
                compiling += price.compiling
                regexByte = max(regexByte, price.byte)
            }
        }
        _ = text.byte()
        return compiling + WorkPrices.comparison + regexByte * text.prefixed().count
    }
}
