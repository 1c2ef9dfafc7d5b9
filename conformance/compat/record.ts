/**
 * A released program passes one record that has formats, decisions and helpers side by side. It may pass a copy with
 * replacements, `{ ...ops, writeValue }`, or only the members that a function needs. The reference reads formats from
 * `design.formats` alone, so such a record is completed on its way in.
 */
import { specFormats, type Formats } from '../../src/base/formats.js';

type Members = Readonly<Record<string, unknown>>;

/** A record that `composeOperations` has returned, and how to compose it again with more replacements. */
interface Origin { readonly record: object; readonly recompose: (replaced: Members) => object }

/** By their `formats`, which every copy shares with its origin. */
const origins = new WeakMap<object, Origin>();
const completed = new WeakMap<object, object>();

/** The formats that a record has as members of its own. They are looked up at each use, like its decisions. */
export function formatsIn(record: object): Formats {
  const formats = { ...specFormats };
  for (const [name, ofSpec] of Object.entries(specFormats)) {
    Object.defineProperty(formats, name, { get: () => (record as Members)[name] ?? ofSpec });
  }
  return formats;
}

export function noteOrigin(record: { readonly formats: Formats }, recompose: Origin['recompose']): void {
  origins.set(record.formats, { record, recompose });
}

function complete(record: Members): object {
  const { formats } = record;
  const origin = origins.get(formats as object);
  if (origin === undefined) {
    const isFlat = Object.keys(specFormats).some((name) => name in record);
    const isDesign = formats !== undefined && (formats !== specFormats || !isFlat);
    return isDesign ? record : Object.create(record, { formats: { value: formatsIn(record) } }) as object;
  }
  const replaced = Object.keys(origin.record).filter((name) => name in record)
    .filter((name) => record[name] !== (origin.record as Members)[name]);
  if (replaced.length === 0) return record;
  // Members that were bound to the origin are bound anew. The others stay those of the copy, which may still change.
  const rebound = Object.entries(origin.recompose(Object.fromEntries(replaced.map((name) => [name, record[name]]))))
    .filter(([name, member]) => member !== record[name]);
  return Object.setPrototypeOf(Object.fromEntries(rebound), record) as object;
}

function withCompleteRecord([record, ...rest]: readonly unknown[]): unknown[] {
  if (typeof record !== 'object' || record === null) return [record, ...rest];
  if (!completed.has(record)) completed.set(record, complete(record as Members));
  return [completed.get(record), ...rest];
}

type Callable = ((...args: unknown[]) => unknown) & (new (...args: unknown[]) => object);

const TRAPS: ProxyHandler<Callable> = {
  apply: (target, self, args) => Reflect.apply(target, self, withCompleteRecord(args)),
  construct: (target, args, subclass) => Reflect.construct(target, withCompleteRecord(args), subclass) as object,
  get: (target, name) => {
    const member: unknown = Reflect.get(target, name);
    return name === 'open' && typeof member === 'function' ? takingRecord(member as Callable) : member;
  },
};
const proxies = new WeakMap<Callable, Callable>();

/** The same function or class. A call, a construction and the static `open` get a complete record. */
export function takingRecord(callable: Callable): Callable {
  const proxy = proxies.get(callable) ?? new Proxy(callable, TRAPS);
  proxies.set(callable, proxy);
  return proxy;
}
