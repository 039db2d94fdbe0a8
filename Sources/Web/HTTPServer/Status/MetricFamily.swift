/// All values of one metric, as defined by Prometheus.
package struct MetricFamily: Sendable, Equatable {
    package enum Kind: String, Sendable {
        case counter, gauge, histogram
    }

    /// The name matches `[a-zA-Z_:][a-zA-Z0-9_:]*`. Other characters are written as `_`.
    package var name: String
    package var help: String
    package var kind: Kind
    package var series: [Series]

    package init(name: String, help: String, kind: Kind, series: [Series]) {
        self.name = name
        self.help = help
        self.kind = kind
        self.series = series
    }

    package struct Label: Sendable, Equatable {
        package var name: String
        package var value: String

        package init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    package struct Series: Sendable, Equatable {
        package var labels: [Label]
        package var value: Value

        package init(labels: [Label] = [], value: Value) {
            self.labels = labels
            self.value = value
        }
    }

    package enum Value: Sendable, Equatable {
        case number(Double)
        case histogram(Histogram)
    }

    /// Counts of readings by upper bound. They are not cumulative: `counts[i]` covers readings above `bounds[i - 1]` and up to `bounds[i]`. The last
    /// count covers the readings above all bounds.
    package struct Histogram: Sendable, Equatable {
        package var bounds: [Double]
        package var counts: [UInt64]
        package var sum: Double

        package init(bounds: [Double], counts: [UInt64], sum: Double) {
            self.bounds = bounds
            self.counts = counts
            self.sum = sum
        }

        package init(bounds: [Double]) {
            self.init(bounds: bounds, counts: Array(repeating: 0, count: bounds.count + 1), sum: 0)
        }

        package mutating func record(_ value: Double) {
            counts[bounds.firstIndex { value <= $0 } ?? bounds.count] += 1
            sum += value
        }
    }

    /// A metric of one value without labels.
    package static func gauge(_ name: String, _ help: String, _ value: Double) -> MetricFamily {
        MetricFamily(name: name, help: help, kind: .gauge, series: [Series(value: .number(value))])
    }

    package static func counter(_ name: String, _ help: String, _ value: Double) -> MetricFamily {
        MetricFamily(name: name, help: help, kind: .counter, series: [Series(value: .number(value))])
    }
}
