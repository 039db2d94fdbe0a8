/// The dialect of regular expressions in templates: the part of RE2's whose meaning depends on no version and no locale. An expression matches
/// anywhere in a string, unless `^` and `$` anchor it.
///
///     characters · . · ^ $ \b \B · (…) (?:…) · a|b · * + ? {n} {n,} {n,m}, each perhaps with a ? behind it
///     [a-z] [^a-z] · \d \D \w \W \s \S (of ASCII) · \t \n \r · \ before any other ASCII punctuation
///
/// Servers refuse all other features (case folding, Unicode classes, back references, …) and expressions beyond the size limits in advance. So every
/// server can compile each expression, and matching takes linear time.
public enum RegexDialect {
    /// Why an expression is invalid, and where; nil if it is valid.
    public static func problem(in pattern: String) -> String? {
        var pattern = pattern
        return pattern.withUTF8 { problem(in: UnsafeRawBufferPointer($0)) }
    }

    /// - Parameter pattern: valid UTF-8.
    static func problem(in pattern: UnsafeRawBufferPointer) -> String? {
        do {
            _ = try RegexParser.parse(pattern)
            return nil
        } catch {
            return error.text
        }
    }

    static func isValid(_ pattern: UnsafeRawBufferPointer) -> Bool { problem(in: pattern) == nil }
}
