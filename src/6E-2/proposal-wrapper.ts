/** What one run wraps its proposals with. */
export { ProposalWrapper } from './wrap-on-propose.js';
