/** Several mistakes in one input, reported together. */
import { InputError } from '../../spec/common/errors.js';

/** Each sentence is printed on a line of its own. */
export class InputErrors extends InputError {
  readonly sentences: readonly string[];

  constructor(sentences: readonly string[]) {
    super(sentences.join('\n'));
    this.sentences = sentences;
  }
}
