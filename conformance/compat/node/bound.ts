/** `cutcheck/node/bound` as released: an operation as it stands in the record, without its first parameter. */
export type Bound<F> = F extends (parts: never, ...args: infer A) => infer R ? (...args: A) => R : never;
