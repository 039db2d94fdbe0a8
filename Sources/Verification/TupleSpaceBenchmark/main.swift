// Prints the charged and the measured nanoseconds of commands as one JSON object, for `script/bench prices`. Each command is a batch
// of its own. A tuple file goes to the folder.
//
//     tuplespace-benchmark prices FOLDER LEVEL

import Glibc

let arguments = Array(CommandLine.arguments.dropFirst())
if arguments.count == 3, arguments[0] == "prices", let level = UInt32(arguments[2]) {
    try PriceComparison(folder: arguments[1], level: level).report().print()
} else {
    print("tuplespace-benchmark prices FOLDER LEVEL")
    exit(2)
}
