import { StarlingError } from "../errors.js";

// Computes when a schedule is due, from the five fields of cron and a time zone. Like the servers, it must pass Tests/Clients/cron.json.

const SHORT = new Map([
    ["@hourly", "0 * * * *"],
    ["@daily", "0 0 * * *"],
    ["@midnight", "0 0 * * *"],
    ["@weekly", "0 0 * * 0"],
    ["@monthly", "0 0 1 * *"],
    ["@yearly", "0 0 1 1 *"],
    ["@annually", "0 0 1 1 *"],
]);
const OFFSET = /^(?:UTC|GMT)?([+-])(\d\d?)(?::?([0-5]\d))?$/i;
/** The names of three letters in the tz database. `Intl` knows more, such as IST, but they are ambiguous, and Python does not know them. */
const ABBREVIATIONS = "CET EET EST GMT HST MET MST PRC ROC ROK UCT UTC WET".split(" ");
/** @type {{ name: string, least: number, most: number, words?: string }[]} */
const FIELDS = [
    { name: "minute", least: 0, most: 59 },
    { name: "hour", least: 0, most: 23 },
    { name: "day of the month", least: 1, most: 31 },
    { name: "month", least: 1, most: 12, words: "jan feb mar apr may jun jul aug sep oct nov dec" },
    { name: "day of the week", least: 0, most: 7, words: "sun mon tue wed thu fri sat" },
];
const DAY = 86_400_000;
/** The days within which 29 February falls on each day of the week. */
const HORIZON = 41 * 366;

/** @param {string} problem */
const malformed = (problem) => new StarlingError("malformed", problem);

export class Cron {
    #minutes;
    #hours;
    #days;
    #months;
    #weekdays;
    #isEither;
    #zone;

    /**
     * @param {string} text
     * @param {string} zone such as `Europe/Berlin`
     * @throws {StarlingError} `malformed` if the schedule is invalid, or is never due
     */
    constructor(text, zone = "UTC") {
        const fields = (SHORT.get(String(text).trim().toLowerCase()) ?? String(text)).trim().split(/\s+/);
        if (fields.length !== FIELDS.length) {
            throw malformed(`"${text}" is not a schedule: write minute, hour, day of the month, month and day of the week, or ${[...SHORT.keys()].join(", ")}`);
        }
        const matched = fields.map((field, index) => numbers(field, FIELDS[index]));
        [this.#minutes, this.#hours, this.#days, this.#months, this.#weekdays] = matched;
        if (matched[4].has(7)) matched[4].add(0);
        // If both day fields are restricted, a day matches if one of them does.
        this.#isEither = !fields[2].startsWith("*") && !fields[4].startsWith("*");
        this.#zone = new Zone(zone);
        if (this.#dates(Date.UTC(2000, 0, 1)).next().done) throw malformed(`"${text}" never occurs: none of its months has that day`);
    }

    /**
     * @param {number} after ms since 1970
     * @returns {number} the first due time after `after`
     */
    next(after) {
        const local = after + this.#zone.offset(after);
        const minute = local - (local % 60_000);
        for (const day of this.#dates(local - (local % DAY))) {
            for (const hour of [...this.#hours].sort(ascending)) {
                for (const minutes of [...this.#minutes].sort(ascending)) {
                    const wall = day + hour * 3_600_000 + minutes * 60_000;
                    // A time that occurs twice when the clock is set back is due only the first time.
                    const due = wall < minute ? 0 : this.#zone.instant(wall);
                    if (due > after) return due;
                }
            }
        }
        throw malformed("no due time is left");
    }

    /**
     * Yields all matching days.
     * @param {number} first the first day, in local time as if it were UTC
     */
    *#dates(first) {
        for (let day = first; day < first + HORIZON * DAY; day += DAY) {
            const date = new Date(day);
            if (!this.#months.has(date.getUTCMonth() + 1)) continue;
            const [isDay, isWeekday] = [this.#days.has(date.getUTCDate()), this.#weekdays.has(date.getUTCDay())];
            if (this.#isEither ? isDay || isWeekday : isDay && isWeekday) yield day;
        }
    }
}

/**
 * @param {number} one
 * @param {number} other
 */
const ascending = (one, other) => one - other;

/**
 * Returns the numbers that a field matches.
 * @param {string} field
 * @param {typeof FIELDS[number]} kind
 */
function numbers(field, { name, least, most, words }) {
    const names = words?.split(" ") ?? [];
    /** @param {string} word */
    const number = (word) => {
        const place = names.indexOf(word.toLowerCase());
        const found = place >= 0 ? place + least : /^\d+$/.test(word) ? Number(word) : -1;
        if (found < least || found > most) throw malformed(`the ${name} must be ${least} to ${most}${words ? ` or a name such as ${names[1]}` : ""}, not "${word}"`);
        return found;
    };
    const matched = /** @type {Set<number>} */ (new Set());
    for (const part of field.split(",")) {
        // A step needs a range, because implementations of cron disagree on what 5/10 means.
        const [, all, from, to, step = "1"] = /^(?:(\*)|(\w+)(?:-(\w+))?)(?:\/(\d+))?$/.exec(part) ?? [];
        if ((!all && !from) || (from && !to && part.includes("/")) || Number(step) === 0) {
            throw malformed(`the ${name} must be a number, a range such as 1-5, or either with a step such as */15 or 1-9/2, not "${part}"`);
        }
        const first = all ? least : number(from);
        let last = all ? most : number(to ?? from);
        // Sunday can also end a range, as in fri-sun.
        if (most === 7 && last === 0 && first > 0) last = 7;
        if (first > last) throw malformed(`the ${name} "${part}" ends before it begins`);
        for (let each = first; each <= last; each += Number(step)) matched.add(each);
    }
    return matched;
}

/** A time zone. Local times are represented as ms since 1970, as if they were in UTC. */
class Zone {
    #format;
    /** The offset in milliseconds, for a zone that has no format. */
    #fixed = 0;

    /** @param {string} name a name of the tz database in any case, or a fixed offset such as +05:30 or UTC-3 */
    constructor(name) {
        const [, sign, hours, minutes = "0"] = OFFSET.exec(name) ?? [];
        if (sign && Number(hours) <= 14) {
            this.#fixed = (sign === "-" ? -60_000 : 60_000) * (60 * Number(hours) + Number(minutes));
            return;
        }
        try {
            if (!name || sign || (name.length === 3 && !ABBREVIATIONS.includes(name.toUpperCase()))) throw new RangeError("not in the tz database");
            const parts = /** @type {const} */ ({ year: "numeric", month: "numeric", day: "numeric", hour: "numeric", minute: "numeric", second: "numeric" });
            this.#format = new Intl.DateTimeFormat("en-US", { ...parts, timeZone: name, hourCycle: "h23" });
        } catch (cause) {
            throw new StarlingError("malformed", `the time zone "${name}" is not known here: write one such as Europe/Berlin`, { cause });
        }
    }

    /**
     * Returns the offset from UTC at this time, in milliseconds.
     * @param {number} time
     */
    offset(time) {
        if (!this.#format) return this.#fixed;
        const shown = Object.fromEntries(this.#format.formatToParts(time).map(({ type, value }) => [type, Number(value)]));
        return Date.UTC(shown.year, shown.month - 1, shown.day, shown.hour, shown.minute, shown.second) - (time - (time % 1000));
    }

    /**
     * Returns the first instant with this local time. If daylight saving skips the time, returns the instant after the gap.
     * @param {number} wall
     */
    instant(wall) {
        // Any change of the offset lies between a day before and a day after.
        let [before, behind] = [wall - DAY, wall + DAY];
        const offsets = [this.offset(before), this.offset(behind)];
        const shown = offsets.map((offset) => wall - offset).filter((time) => time + this.offset(time) === wall);
        if (shown.length) return Math.min(...shown);
        while (behind - before > 1000) {
            const middle = Math.floor((before + behind) / 2000) * 1000;
            if (this.offset(middle) === offsets[0]) before = middle;
            else behind = middle;
        }
        return behind;
    }
}
