/// A day of the proleptic Gregorian calendar.
///
/// The conversions count in years that begin on 1 March, so that a leap day is the last day of its year. An era of 400
/// such years always has the same number of days.
package struct CivilDate: Equatable, Sendable {
    package let year: Int
    /// From 1 to 12.
    package let month: Int
    /// From 1 to 31.
    package let day: Int

    private static var daysPerEra: Int { 146_097 }
    /// The days from 1 March of the year 0 to 1 January 1970.
    private static var daysBefore1970: Int { 719_468 }

    /// Does not check that the day exists: 30 February counts as a day in March.
    package init(year: Int, month: Int, day: Int) {
        self.year = year
        self.month = month
        self.day = day
    }

    /// - Parameter days: negative for days before 1970, back to the year 1.
    package init(daysSince1970 days: Int) {
        let (era, dayOfEra) = (days + Self.daysBefore1970).quotientAndRemainder(dividingBy: Self.daysPerEra)
        let yearOfEra = (dayOfEra - dayOfEra / 1_460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
        let monthsSinceMarch = (5 * dayOfYear + 2) / 153
        day = dayOfYear - (153 * monthsSinceMarch + 2) / 5 + 1
        month = (monthsSinceMarch + 2) % 12 + 1
        year = era * 400 + yearOfEra + (month <= 2 ? 1 : 0)
    }

    package var daysSince1970: Int {
        let years = month > 2 ? year : year - 1
        let dayOfYear = (153 * ((month + 9) % 12) + 2) / 5 + day - 1
        return years * 365 + years / 4 - years / 100 + years / 400 + dayOfYear - Self.daysBefore1970
    }

    /// The day of the week, from 0 for Sunday to 6. 1 January 1970 was a Thursday.
    package var weekday: Int { (daysSince1970 % 7 + 11) % 7 }
}
