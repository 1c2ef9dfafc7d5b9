/** Reads the usual spellings of a field alike: `keyId`, `KeyID`, `key_id` and `key-id` are one field. */
import { z } from 'zod';

const folded = (name: string): string => name.toLowerCase().replace(/[\s_-]/g, '');

/** The value of a field of parsed JSON; undefined if there is no such field. */
export const fieldOf = (value: unknown, field: string): unknown => typeof value !== 'object' || value === null ? undefined
  : Object.entries(value).find(([name]) => folded(name) === folded(field))?.[1];

const isEmpty = (value: unknown): boolean => value === undefined || value === null || value === '';

/** An object with these fields, in any spelling. Two spellings with different values are refused. */
export function inAnySpelling<Shape extends z.ZodRawShape>(shape: Shape): z.ZodType<z.infer<z.ZodObject<Shape>>> {
  const fields = new Map(Object.keys(shape).map((field) => [folded(field), field]));
  return z.preprocess((value, context) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    if (Object.keys(value).every((name) => Object.hasOwn(shape, name))) return value;
    const respelt: Record<string, unknown> = {};
    for (const [name, own] of Object.entries(value as Readonly<Record<string, unknown>>)) {
      const field = fields.get(folded(name));
      if (field === undefined) continue;
      if (isEmpty(respelt[field])) respelt[field] = own;
      else if (!isEmpty(own) && own !== respelt[field]) {
        context.addIssue({ code: 'custom', message: `expected "${field}" once, got it in two spellings with different values` });
      }
    }
    return respelt;
  }, z.object(shape));
}
