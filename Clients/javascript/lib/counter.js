import { any, bind, bound } from "./templates.js";

const SPACE = "counters";

/** A counter that many clients can change at the same time. It is stored as `["counter", name, number]` in the space `counters`. */
export class Counter {
    #client;
    #name;

    /**
     * @param {import("./client.js").Tuplespace} client
     * @param {string} name
     */
    constructor(client, name) {
        this.#client = client;
        this.#name = name;
    }

    /**
     * Atomically adds an integer.
     * @param {number} number
     * @returns {Promise<number>} the new value
     */
    async add(number = 1) {
        const read = { space: SPACE, template: ["counter", this.#name, bind("sum", BigInt)] };
        const replace = { step: 0, tuple: ["counter", this.#name, bound("sum", { plus: number })] };
        const done = await this.#client.run([{ guard: { read }, steps: [{ replace }] }, { steps: [{ write: { space: SPACE, tuple: ["counter", this.#name, number] } }] }]);
        const before = done?.results[0];
        return before ? Number(BigInt(before.fields[2]) + BigInt(number)) : number;
    }

    /** @returns {Promise<number>} 0 if nothing was added yet */
    async value() {
        return (await this.#client.space(SPACE).read(["counter", this.#name, any(Number)]))?.[2] ?? 0;
    }
}
