/**
 * The words in which a row of the rule table says how the models show that rule: the model in which the design without it fails, the property that
 * breaks and the bounds of the search; or one of the reasons why no model shows it.
 */
import type { ModelEvidence, Property } from './rule-row.js';

/** With the forms of entries that the rule is about, beside those that every log has. */
export const dispatch = (property: Property, ...forms: readonly string[]): ModelEvidence => ({ model: 'dispatch', property, bound: { forms: ['plain', 'cutover', 'sealed', ...forms] } });
export const cutover = (property: Property, bound: ModelEvidence['bound'] = {}): ModelEvidence => ({ model: 'cutover', property, bound });
export const barrier = (property: ModelEvidence['property'], bound: ModelEvidence['bound'] = {}): ModelEvidence => ({ model: 'barrier', property, bound });

/** One thing alone: of a design without a rule of epochs, several break. */
export const keys = (property: ModelEvidence['property'], bound: NonNullable<ModelEvidence['bound']>): ModelEvidence => ({ model: 'keys', property, bound, alone: true });
/** Two loads of a node lead behind the cutover. */
export const LEADS_TWICE = { entries: 6, terms: 2, snapshots: false, forms: ['cutover'], lost: ['store', 'disk'] };
/** It never leads. */
export const FOLLOWS = { entries: 4, terms: 0, deaths: 2, forms: ['bootstrap', 'rotation', 'cutover', 'write'], lost: ['store'] };

/** Of a design without such a rule, a member halts or misreads an entry: one thing alone is asked. */
export const members = (property: Property): ModelEvidence => ({ model: 'members', property, alone: true });

export const ONE_LOG = 'in a model, the log and the sidecar of a node are never replaced by other copies';
export const NO_DAMAGE = 'in a model, no sidecar and no header of an entry is damaged';
export const ONE_START = 'a model restarts a node with its own files; this rule matters only after an operator has changed them';
export const OTHER_EPOCH = 'a model of keys has one KEK, no row of another node, and epochs enough';
export const NO_REQUEST = 'the models have no admin requests, so no entry has an invalid field';
export const ONE_CALL = 'in the model of members the first keys are there, and one call asks for the cutover';
export const OTHER_MODEL = 'these models have one Raft group; that of several has this rule as a constant, `cutcheck model groups/one-index-for-all`';
export const REFUSED_LATER = 'without it a proposal is refused later, at the append, which violates no property';
