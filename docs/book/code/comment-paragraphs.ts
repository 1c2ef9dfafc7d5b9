/**
 * Joins the lines of a comment into paragraphs. The source wraps its comments at 120 columns and the panel is narrower,
 * so line by line they would break into long and short lines.
 */

/** A line of HTML that has only comment text: its indentation, its marker and its text. */
const COMMENT_LINE = /^<i class=c>( *)(\/\/|\*) (\S[^<]*)<\/i>$/;

/** A numbered step, an item of a list, or a tag. */
const BEGINS_PARAGRAPH = /^(\d+[a-z]?\. |- |@\w)/;

/** The further lines of an item or a tag are indented by two. Text that is indented more is preformatted. */
const HANGING_LINE = /^(<i class=c> *(?:\/\/|\*)) {3}(?=\S)/;

export interface PanelLine {
  /** Empty if its text has joined an earlier line. */
  readonly html: string;
  /** `paragraph`: it has the text of the `joined` lines after it. */
  readonly is: 'code' | 'paragraph' | 'joined';
}

/** The paragraph that the next line may join. `hangs`: it is an item or a tag. */
interface Paragraph { readonly at: number; readonly prefix: string; readonly hangs: boolean; text: string }

/** One line for each line of the highlighted source, so that the numbers of all lines stay. */
export function withParagraphs(lines: readonly string[]): PanelLine[] {
  const result: PanelLine[] = [];
  let open: Paragraph | undefined;
  for (const html of lines) {
    const unindented: string = open?.hangs === true ? html.replace(HANGING_LINE, '$1 ') : html;
    const [, indent, marker, text] = COMMENT_LINE.exec(unindented) ?? [];
    const prefix = `${indent}${marker} `;
    if (text === undefined) {
      open = undefined;
      result.push({ html, is: 'code' });
    } else if (open?.prefix === prefix && !BEGINS_PARAGRAPH.test(text)) {
      open.text += ` ${text}`;
      result[open.at] = { html: `<i class=c>${prefix}${open.text}</i>`, is: 'paragraph' };
      result.push({ html: '', is: 'joined' });
    } else {
      open = { at: result.length, prefix, hangs: BEGINS_PARAGRAPH.test(text), text };
      result.push({ html, is: 'paragraph' });
    }
  }
  return result;
}
