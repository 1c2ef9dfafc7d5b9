/** Writes a scenario as a file. */
import type { ScenarioFile } from './schema.js';

const WIDTH = 150;

/** The text of a scenario as the others are written: what fits stands on one line. */
export const scenarioText = (file: ScenarioFile): string => `${broken(file, '')}\n`;

const membersOf = (value: object): [name: string, member: unknown][] =>
  Object.entries(value).filter(([, member]) => member !== undefined).map(([name, member]) => [`${JSON.stringify(name)}: `, member]);

function inOne(value: unknown): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(inOne).join(', ')}]`;
  const members = membersOf(value);
  return members.length === 0 ? '{}' : `{ ${members.map(([name, member]) => name + inOne(member)).join(', ')} }`;
}

function written(value: unknown, indent: string, before: number): string {
  const short = inOne(value);
  return typeof value !== 'object' || value === null || indent.length + before + short.length < WIDTH ? short : broken(value, indent);
}

function broken(value: object, indent: string): string {
  const deeper = `${indent}  `;
  if (Array.isArray(value)) return `[\n${value.map((item: unknown) => deeper + written(item, deeper, 0)).join(',\n')}\n${indent}]`;
  const lines: { text: string; plain: boolean }[] = [];
  for (const [name, member] of membersOf(value)) {
    const text = name + written(member, deeper, name.length);
    const plain = !text.includes('\n') && (typeof member !== 'object' || Array.isArray(member));
    const last = lines.at(-1);
    // Below the top, words and short lists share a line.
    if (indent !== '' && plain && last?.plain === true && deeper.length + last.text.length + text.length + 2 < WIDTH) last.text += `, ${text}`;
    else lines.push({ text, plain });
  }
  return `{\n${lines.map(({ text }) => deeper + text).join(',\n')}\n${indent}}`;
}
