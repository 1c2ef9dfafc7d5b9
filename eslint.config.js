import tseslint from 'typescript-eslint';

export default tseslint.config(tseslint.configs.recommended, {
  ignores: ['**/dist/**', '**/dist-*/**', 'site/**', 'coverage/**', 'spec/clauses.ts'],
}, {
  // As for the compiler: a name that begins with "_" may stay unused.
  rules: { '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }] },
}, {
  // A call takes some ten thousand arguments, and these lists grow with the data of users.
  files: ['src/**/*.ts', 'conformance/{shared/faults,rehearse,cli/node}/**/*.ts'],
  rules: { 'no-restricted-syntax': ['error', { selector: ':matches(CallExpression, NewExpression) > SpreadElement', message: 'Hand the list over as one argument, or go through it in a loop.' }] },
});
