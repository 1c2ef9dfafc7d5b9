/** TLC ends a configuration at the first lexical error, silently. No command may take that for a pass. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import fc from 'fast-check';
import { earlyEndOf } from '../../conformance/models/tlc/config-file.js';
import { lexConfig } from '../../conformance/models/tlc/config-lexer.js';
import { checkedIn, readConfig } from '../../conformance/models/tlc/config.js';
import { runDistributed } from '../../conformance/models/tlc/distributed.js';
import { findJar } from '../../conformance/models/tlc/jar.js';
import { runTlc } from '../../conformance/models/tlc/run.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { withTlc, write } from '../support/with-tlc.js';

const COUNT = `---- MODULE Count ----
EXTENDS Naturals
CONSTANT Name
VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 3
Ok == x < 3
Small == x < 2
====
`;
const BASE = 'CONSTANT Name = "a"\nINIT Init\nNEXT Next';

function run(cwd: string, program: string, ...args: string[]) {
  const path = fileURLToPath(new URL(`../../conformance/${program}.js`, import.meta.url));
  const env = { ...process.env, GITHUB_ACTIONS: '' };
  return spawnSync(process.execPath, [path, ...args], { cwd, encoding: 'utf8', env });
}

test('an early end is named with its line, its column and the first lost word', (t) => {
  const cases = [
    ['NEXT Next;\nINVARIANT Small', /line 1, column 10: .* the character ";", and ignores "INVARIANT"/],
    ['INVARIANTS\r\n\u00a0\u00a0Small', /line 2, column 1: .* special space \(U\+00A0\), and ignores "Small"/],
    ['INIT Init\r (* a (* b *)\rINVARIANT Small', /line 2, column 2: .* comment that is not closed/],
    ['CONSTANT Dir = "C:\\data"', /line 1, column 16: .* unknown escape/],
    ['INVARIANT Größe', /line 1, column 13: .* U\+00F6, and ignores "öße"/],
    [Buffer.from('\ufeffINIT Init', 'utf16le').toString(), /save the file as UTF-8/],
  ] as const;
  for (const [text, message] of cases) {
    t.regex(earlyEndOf('M.cfg', text)?.message ?? '', message);
    t.true(earlyEndOf('M.cfg', text)?.losesWords);
  }
  const texts = ['INVARIANT Small;', 'INVARIANT Small; \\* done\n', 'INVARIANT Small\n\x1a', 'INVARIANT Small (*'];
  for (const text of texts) {
    t.false(earlyEndOf('M.cfg', text)?.losesWords, text);
  }
  const module = '---- MODULE M ----\n====\nWhy? Because.\n---- CONFIG M ----\nINIT Init\n====\n';
  t.is(earlyEndOf('M.tla', module), null);
  t.regex(earlyEndOf('M.tla', module.replace('INIT', ';INIT'))?.message ?? '', /line 5, column 1/);
});

test('directives are found wherever TLC finds them', (t) => {
  const text = '(* \\* *) INVARIANT A (* " *) B (* " *)\\* C\rCONSTANT S = {a}PROPERTY D';
  t.deepEqual(checkedIn(readConfig(text)), ['A', 'B', 'D']);
});

/** Reads one text per line, in base64. Prints whether TLC's lexer reaches its end, and how often it saw `Word`. */
const LEXER = `import java.io.*;
import tla2sany.parser.*;
class Lexer {
  public static void main(String[] args) throws IOException {
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null;) {
      var bytes = new ByteArrayInputStream(java.util.Base64.getDecoder().decode(line));
      var lexer = new TLAplusParserTokenManager(new SimpleCharStream(bytes, 1, 1), TLAplusParserConstants.SPEC);
      int words = 0;
      try {
        for (Token token; (token = lexer.getNextToken()).kind != 0;) if (token.image.equals("Word")) words++;
        System.out.println(words);
      } catch (TokenMgrError error) {
        System.out.println("error");
      }
    }
  }
}`;

withTlc('the lexer agrees with that of TLC on random texts, and on the files of the models', async (t, folder) => {
  write(folder, { 'Lexer.java': LEXER });
  const pieces = [
    '(*', '*)', '\\*', '"', '"', '`', "'", '\\', '/', '(', ')', '*', '.', '?', '\n', '\r', ' ',
    ' Word ', ' Word ', 'n', '1',
    '-', '=', '<', '>', '|', '{', '}', 'X', 'é', '\u00a0',
  ];
  const character = fc.string({ unit: 'binary-ascii', maxLength: 1 });
  const piece = fc.oneof({ arbitrary: fc.constantFrom(...pieces), weight: 9 }, character);
  const models = join(packageRoot(), 'tla');
  const texts = [
    ...fc.sample(fc.array(piece, { maxLength: 10 }), { numRuns: 20_000, seed: 1 }).map((parts) => parts.join('')),
    ...readdirSync(models).filter((name) => name.endsWith('.cfg'))
      .map((name) => readFileSync(join(models, name), 'utf8')),
  // TLC's lexer also fails in a line comment that the end of the file ends, where nothing is lost.
  ].map((text) => `${text}\n`);
  const input = texts.map((text) => `${Buffer.from(text).toString('base64')}\n`).join('');
  const args = ['-XX:TieredStopAtLevel=1', '-cp', (await findJar()).path, 'Lexer.java'];
  const answers = spawnSync('java', args, { cwd: folder, input, encoding: 'utf8' }).stdout.trim().split('\n');
  t.is(answers.length, texts.length);
  const answerTo = (text: string): string => {
    const { words, error } = lexConfig(text);
    return error === null ? `${words.filter((word) => word === 'Word').length}` : 'error';
  };
  t.deepEqual(texts.filter((text, at) => answerTo(text) !== answers[at]).slice(0, 10), []);
  t.true(answers.filter((answer) => answer === 'error').length > 1_000);
  t.true(answers.filter((answer) => answer === '1').length > 1_000);
});

withTlc('every way to run TLC is broken by a lost word, and only npx tlc keeps the pass', async (t, folder) => {
  write(folder, { 'Count.tla': COUNT, 'Count.cfg': `${BASE};\nINVARIANT Small\n`, 'events.ndjson': '{"x":1}\n' });
  const files = { module: join(folder, 'Count.tla'), config: join(folder, 'Count.cfg') };
  const place = /Count\.cfg: line 3, column 10: TLC stops reading/;
  for (const result of [await runTlc(files), await runDistributed({ ...files, hosts: ['localhost'] })]) {
    t.like(result, { verdict: 'broken', exitCode: null, checked: [] });
    t.regex(result.problem ?? '', place);
  }
  for (const args of [['check', 'Count.tla'], ['trace', 'verify', 'events.ndjson', '--module', 'Count.tla']]) {
    const { status, stdout, stderr } = run(folder, 'cli/main', ...args);
    t.is(status, 6);
    t.regex(stdout + stderr, place);
  }
  const plain = run(folder, 'models/tlc/bin/tlc', '-XX:TieredStopAtLevel=1', '-workers', '1', 'Count');
  t.is(plain.status, 0);
  t.regex(plain.stderr, place);
});

withTlc('a valid file passes, a stray last character warns, and the result names the checks', async (t, folder) => {
  const valid = '\ufeff(* größer; (* "why?" *) *)\r\nCONSTANT Name = "é;\\"(*`x\'"\tINIT Init NEXT Next'
    + '\r\nINVARIANTS Ok Small \\* end;';
  write(folder, { 'Count.tla': COUNT, 'valid.cfg': valid, 'Count.cfg': `${BASE}\nINVARIANT Ok;\n` });
  const result = await runTlc({ module: join(folder, 'Count.tla'), config: join(folder, 'valid.cfg'), small: true });
  t.like(result, { verdict: 'violated', violated: { name: 'Small' }, checked: ['Ok', 'Small'] });
  t.deepEqual(result.warnings, []);
  const { status, stdout } = run(folder, 'cli/main', 'check', 'Count.tla');
  t.is(status, 0);
  t.regex(stdout, /^warning: Count\.cfg: line 4, column 13: .*\nCount\.tla: holds .*\nchecked: Ok\nchecker: TLC .*\n$/);
});
