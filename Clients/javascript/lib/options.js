import { StarlingError } from "./errors.js";

/**
 * Throws if there is an option that the method does not know. Otherwise a typing error, or the name that another library uses, would be ignored.
 * @param {string} method
 * @param {unknown} options
 * @param {readonly string[]} known
 */
export function checkOptions(method, options, known) {
    if (options === undefined) return;
    if (typeof options !== "object" || options === null) throw new StarlingError("malformed", `the options of ${method} must be an object, not ${String(options)}`);
    const [unknown] = Object.entries(options).find(([name, value]) => value !== undefined && !known.includes(name)) ?? [];
    if (unknown !== undefined) throw new StarlingError("malformed", `${method} has no option ${JSON.stringify(unknown)}; it knows ${known.join(", ")}`);
}
