/** The keys that the clients of a simulated group write and read. */
export const KEYS = ['a', 'b', 'c'];
