/**
 * What keeps TLC from running at all: no Java, no jar, a jar that is another. One sentence with its remedy, and an exit code that TLC
 * itself never uses, so that a caller does not take it for a verdict.
 */
export const EXIT = { USAGE: 2, NO_JAVA: 101, NO_JAR: 102, WRONG_JAR: 103 } as const;

export class SetUpError extends Error {
  override readonly name = 'SetUpError';
  readonly exitCode: number;
  constructor(why: keyof typeof EXIT, sentence: string) {
    super(sentence);
    this.exitCode = EXIT[why];
  }
}
