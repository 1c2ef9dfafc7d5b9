/** Text from outside, as a report file shows it. */
import { visible } from '../../spec/common/text.js';

/** Control characters and bidi controls become escapes. Line feeds and tabs stay: in HTML and XML they are blanks. */
export const reportText = (text: string): string => text.replace(/[^\n\t]+/g, (part) => visible(part))
  .replace(/\p{Bidi_Control}/gu, (mark) => `\\x${mark.charCodeAt(0).toString(16)}`);
