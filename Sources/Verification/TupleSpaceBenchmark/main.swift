// Measures the state machine in this process, and prints one JSON object. Values are nanoseconds unless their name says otherwise. Each
// command is a batch of its own, as in a single session, which acknowledges all replies.
//
//     tuplespace-benchmark [RESIDENT]             all measurements, with this number of resident tuples (1000000)
//     tuplespace-benchmark pairs RESIDENT PAIRS   writes and takes a tuple over and over, to compare it with other tuplespaces
//     tuplespace-benchmark waiters COUNT WRITES   writes with and without takes that wait for something else, alternately
//     tuplespace-benchmark memory RESIDENT        bytes per resident tuple
//     tuplespace-benchmark prices FOLDER LEVEL    the charged and the measured time of commands; a tuple file goes to the folder

#if canImport(Glibc)
import Glibc
#endif

let arguments = Array(CommandLine.arguments.dropFirst())
let numbers = arguments.compactMap { Int($0) }.filter { $0 >= 0 }
var measurements = Measurements()
switch (arguments.first, numbers.count) {
case (nil, _): measurements.measureAll(resident: 1_000_000)
case ("pairs", 2): measurements.measureRate(resident: numbers[0], pairs: numbers[1])
case ("waiters", 2): measurements.compareWaiters(numbers[0], writes: numbers[1])
case ("memory", 1): measurements.measureGrowth(to: numbers[0])
case ("prices", 1) where arguments.count == 3:
    measurements.report = try PriceComparison(folder: arguments[1], level: UInt32(clamping: numbers[0])).report()
case (_, 1) where arguments.count == 1: measurements.measureAll(resident: numbers[0])
default:
    print(
        "tuplespace-benchmark [RESIDENT] | pairs RESIDENT PAIRS | waiters COUNT WRITES | memory RESIDENT | prices FOLDER LEVEL"
    )
    exit(2)
}
measurements.report.print()
