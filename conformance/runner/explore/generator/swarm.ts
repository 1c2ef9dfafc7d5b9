/**
 * The random choices of one history. It uses only a random subset of the events and features (swarm testing), so that
 * those few occur often enough to combine.
 */
import { Draws } from '../../../shared/faults/draws.js';

export class Swarm extends Draws {
  /** While this is set, `sometimes` is false: callers do not pause, and nothing fails. */
  isCalm = true;
  readonly #features = new Map<string, boolean>();

  /** Is a feature switched on in this history? */
  has(feature: string, percentOfHistories = 50): boolean {
    const isOn = this.#features.get(feature) ?? this.percent(percentOfHistories);
    this.#features.set(feature, isOn);
    return isOn;
  }

  /** True with this probability, in the histories that have the feature. */
  sometimes(feature: string, percent: number): boolean {
    return this.has(feature) && !this.isCalm && this.percent(percent);
  }

  /** Switches some items off and others up. Each remaining one is repeated by its weight, ready for `pick`. */
  subsetOf<Item>(weighted: readonly (readonly [weight: number, item: Item])[]): Item[] {
    const kept = weighted.flatMap(([weight, item]) => Array<Item>(weight * this.pick([0, 0, 1, 1, 3])).fill(item));
    return kept.length > 0 ? kept : this.subsetOf(weighted);
  }

  /** A Pareto distribution: the result reaches k with the probability k to the power of -shape. */
  heavyTail(shape: number, most: number): number {
    return Math.min(most, Math.floor((2 ** 20 / this.between(1, 2 ** 20)) ** (1 / shape)));
  }

  /** A number just above a power of two, where a fixed buffer or page would end. */
  aboveAPowerOfTwo(exponents: readonly number[]): number {
    return 2 ** this.pick(exponents) + this.between(1, 8);
  }

  shuffled<Item>(items: readonly Item[]): Item[] {
    const left = [...items];
    return items.flatMap(() => left.splice(this.below(left.length), 1));
  }
}
