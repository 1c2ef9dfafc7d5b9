/**
 * The definitions of a page's links to lines of elastickv. A page writes `[words][kv/fsm.go:577-580]`, or a design
 * document's short name in place of the path, as in `[words][6E:70-75]`.
 */

const REPOSITORY = 'https://github.com/bootjp/elastickv/blob';
const DESIGN_COMMIT = 'dd0beb225dcc15443a31ce8a0306765daf82518a';
const CODE_COMMIT = 'd9a031d086291c54f9f53907773f829f5856df76';

const DOCUMENTS = new Map([
  ['6E', `${DESIGN_COMMIT}/docs/design/2026_05_31_proposed_6e_enable_raft_envelope.md`],
  ['parent', `${DESIGN_COMMIT}/docs/design/2026_04_29_partial_data_at_rest_encryption.md`],
  ['later', `${CODE_COMMIT}/docs/design/2026_05_31_implemented_6e_enable_raft_envelope.md`],
]);

/** One line for each label that the page uses. @throws Error for a label that names no lines of a file */
export function linkDefinitions(path: string, page: string): string[] {
  const labels = new Set([...page.matchAll(/\]\[([^\]]+)\]/g)].map(([, label = '']) => label));
  return [...labels].map((label) => {
    const [, name = '', from, to] = /^(\S+):(\d+)(?:-(\d+))?$/.exec(label) ?? [];
    const file = DOCUMENTS.get(name) ?? `${CODE_COMMIT}/${name}`;
    if (from === undefined || !/\.(go|md)$/.test(file)) {
      throw new Error(`${path}: expected a link label like "kv/fsm.go:577-580" or "6E:70-75", got "${label}"`);
    }
    // GitHub shows the lines of a Markdown file only in its plain view.
    const view = file.endsWith('.md') ? '?plain=1' : '';
    return `[${label}]: ${REPOSITORY}/${file}${view}#L${from}${to === undefined ? '' : `-L${to}`}`;
  });
}
