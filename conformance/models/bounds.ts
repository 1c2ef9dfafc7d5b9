/** Compares the bounds of two searches. */
import { models, type BoundName, type Bounds, type ModelName } from './models.js';

type Bound = Bounds[BoundName] | undefined;
const atMost = (one: Bound, limit: Bound): boolean => typeof one === 'object'
  ? one.every((word) => typeof limit === 'object' && limit.includes(word))
  : Number(one ?? 1) <= Number(limit ?? 1);

/** The first bounds are nowhere wider than the second. Both fall back on the defaults of the model. */
export function withinBounds(model: ModelName, bounds: Partial<Bounds>, limits: Partial<Bounds>): boolean {
  const asked = { ...models[model].bounds, ...bounds };
  const allowed = { ...models[model].bounds, ...limits };
  return (Object.keys(asked) as BoundName[]).every((name) => atMost(asked[name], allowed[name]));
}
